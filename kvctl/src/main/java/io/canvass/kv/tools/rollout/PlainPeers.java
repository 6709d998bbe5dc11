package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.node.config.HostNames;
import io.canvass.kv.tools.rollout.Preflight.Check;
import io.canvass.kv.tools.rollout.Preflight.Subject;
import io.canvass.kv.tools.rollout.Preflight.Verdict;
import tools.jackson.databind.JsonNode;

/** Finds the members that would not start on this release, because they have authentication and peers without TLS. */
final class PlainPeers {
    /** Whether kvctl has a certificate. A port that requires certificates reports its authentication as off. */
    enum Caller {
        WITH_CERTIFICATE,
        WITHOUT_CERTIFICATE
    }

    private static final String SECURITY = "/actuator/health/cluster/security";

    private PlainPeers() {}

    /** Empty if every member can start. */
    static List<Check> check(Preflight nodes, JsonNode cluster, Caller caller) throws InterruptedException {
        if (cluster.path("members").size() < 2 || Preflight.hasOnly(cluster, Preflight.STRICT_PROTOCOL)) {
            return List.of();
        }
        List<String> plain = new ArrayList<>();
        for (JsonNode member : cluster.path("members")) {
            if (wouldStop(nodes, member, caller)) {
                plain.add(member.path("id").asString(""));
            }
        }
        if (plain.isEmpty()) {
            return List.of();
        }
        return List.of(new Check(Verdict.FAILED, "peers", "with authentication, this release needs TLS between nodes"
                + " on loopback too, and it is off on " + String.join(", ", plain) + ". First turn it on in three"
                + " rolling restarts, with kv.peer.tls.mode=accept, then dial, then require (docs/operate/tls.md). If"
                + " you trust every user of the machine, you can instead add kv.peer.insecure=true as you upgrade each"
                + " node, and repeat this check with --insecure-peers", Subject.PLAN));
    }

    private static boolean wouldStop(Preflight nodes, JsonNode member, Caller caller) throws InterruptedException {
        String url = member.path("url").asString("");
        try {
            if (nodes.report(url, "/v1/certificates").has("peer")) {
                return false;
            }
            return (caller == Caller.WITH_CERTIFICATE
                    || nodes.report(url, "/v1/auth/whoami").path("authentication").asBoolean(false))
                    && trustsLoopback(nodes, member);
        } catch (IOException _) {
            // A member that does not answer fails its own checks.
            return false;
        }
    }

    /**
     * A member that reports its peer port as open has the setting that allows it. A member that only trusts loopback
     * reports it as closed.
     */
    private static boolean trustsLoopback(Preflight nodes, JsonNode member) throws InterruptedException {
        try {
            JsonNode security = nodes.report(member.path("url").asString(""), SECURITY);
            return !security.path("details").path("peerPort").asString("").equals("open");
        } catch (IOException _) {
            // Settings or a proxy can hide the actuator.
            return HostNames.isLoopback(member.path("address").asString("").replaceFirst(":\\d+$", ""));
        }
    }
}
