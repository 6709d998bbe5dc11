package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.node.config.HostNames;
import io.canvass.kv.tools.rollout.Preflight.Check;
import io.canvass.kv.tools.rollout.Preflight.Subject;
import io.canvass.kv.tools.rollout.Preflight.Verdict;
import tools.jackson.databind.JsonNode;

/** Finds the members that would not start on this release, because other machines reach their peer port without TLS. */
final class PlainPeers {
    /** A member with this version has passed that check at its start. */
    private static final int CHECKED_AT_START = 15;
    private static final String SECURITY = "/actuator/health/cluster/security";

    private PlainPeers() {}

    /** Empty if every member can start. */
    static List<Check> check(Preflight nodes, JsonNode cluster) throws InterruptedException {
        List<String> plain = new ArrayList<>();
        for (JsonNode member : cluster.path("members")) {
            String url = member.path("url").asString("");
            if (mayBeRefused(member) && lacksPeerTls(nodes, url) && !isAllowed(nodes, url)) {
                plain.add(member.path("id").asString(""));
            }
        }
        if (plain.isEmpty()) {
            return List.of();
        }
        return List.of(new Check(Verdict.FAILED, "peers", "this release does not start without TLS between nodes,"
                + " which is off on " + String.join(", ", plain) + ". First turn it on in three rolling restarts,"
                + " with kv.peer.tls.mode=accept, then dial, then require (docs/operate/tls.md). If only members can"
                + " reach the peer port, you can instead add kv.peer.insecure=true as you upgrade each node, and"
                + " repeat this check with --insecure-peers", Subject.PLAN));
    }

    private static boolean mayBeRefused(JsonNode member) {
        String host = member.path("address").asString("").replaceFirst(":\\d+$", "");
        return !host.isEmpty() && !HostNames.isLoopback(host)
                && member.path("peerProtocol").path("max").asInt(0) < CHECKED_AT_START;
    }

    private static boolean lacksPeerTls(Preflight nodes, String url) throws InterruptedException {
        try {
            return !nodes.report(url, "/v1/certificates").has("peer");
        } catch (IOException _) {
            // A member that does not answer fails its own checks.
            return false;
        }
    }

    /** The warning shows kv.security.insecure. Only a node that has passed the check reports its peer port. */
    private static boolean isAllowed(Preflight nodes, String url) throws InterruptedException {
        try {
            JsonNode details = nodes.report(url, SECURITY).path("details");
            return details.has("warning") || details.has("peerPort");
        } catch (IOException _) {
            return false;
        }
    }
}
