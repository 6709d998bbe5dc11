package io.canvass.kv.node.health;

import java.util.ArrayList;
import java.util.List;

import io.canvass.raft.runtime.ElectionStory;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Explains why no leader is known: the last voting round, the voters that refused and why, and the unreachable voters.
 */
final class NoLeader {
    /** A voting round older than this many election timeouts is no longer relevant. */
    private static final int ROUND_TIMEOUTS = 4;

    private NoLeader() {}

    static String explain(NodeStatus nodeStatus) {
        List<String> parts = new ArrayList<>();
        parts.add(campaign(nodeStatus));
        nodeStatus.status().preVote().lastRound()
                .filter(last -> explainsNow(last, nodeStatus))
                .ifPresent(last -> last.round().refusedBy()
                        .forEach((node, reason) -> parts.add(node + " refused: " + ElectionStory.describe(reason))));
        for (RaftStatus.Peer peer : nodeStatus.status().peers()) {
            if (peer.voter()) {
                reach(peer, nodeStatus.graceMillis(), parts);
            }
        }
        return String.join("; ", parts);
    }

    private static String campaign(NodeStatus nodeStatus) {
        RaftStatus status = nodeStatus.status();
        if (!status.voter()) {
            return "this node is not a voter and is waiting for a leader";
        }
        if (status.leader().isKnown()) {
            return status.leader().nodeId() + " was the last leader, " + heard(status.leaderContactAgeMillis());
        }
        return status.preVote().lastRound()
                .filter(last -> explainsNow(last, nodeStatus))
                .map(last -> ElectionStory.describe(last.round()))
                .orElse("no voting round has ended since the leader was lost, "
                        + heard(status.leaderContactAgeMillis()));
    }

    static boolean explainsNow(RaftStatus.LastRound last, NodeStatus nodeStatus) {
        return last.ageMillis() <= ROUND_TIMEOUTS * nodeStatus.electionTimeoutMillis();
    }

    private static String heard(long contactMillis) {
        return contactMillis < 0
                ? "no leader contact since startup"
                : "last contact " + NodeStatus.formatAge(contactMillis) + " ago";
    }

    private static void reach(RaftStatus.Peer peer, long graceMillis, List<String> parts) {
        String node = peer.key().nodeId();
        if (!peer.connected()) {
            String detail = peer.detail().isEmpty() ? "" : " (" + peer.detail() + ")";
            parts.add(node + " not reachable for " + NodeStatus.formatAge(peer.stableMillis()) + detail);
        } else if (peer.contactAgeMillis() > graceMillis) {
            parts.add(node + " connected but silent for " + NodeStatus.formatAge(peer.contactAgeMillis()));
        }
    }
}
