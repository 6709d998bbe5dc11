package io.canvass.raft.bootstrap;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;

/**
 * The operator's bootstrap settings.
 *
 * @param initialVoters node IDs and addresses, without directory IDs. A node that is not listed never forms a cluster
 * @param clusterId the configured cluster ID; empty to generate one
 * @param reach which machines can reach this node's peer port
 * @param newCluster whether the operator confirmed that this node has no earlier cluster
 * @param listenNanos how long to listen for members of an earlier cluster before forming a new one
 */
public record BootstrapSettings(
        String nodeId,
        Configuration initialVoters,
        Optional<UUID> clusterId,
        Reach reach,
        boolean newCluster,
        long listenNanos) {
    /** Which machines can reach a peer port. */
    public enum Reach {
        /** Loopback only, so any members of an earlier cluster must be on this machine. */
        THIS_MACHINE,
        OTHER_MACHINES
    }

    public boolean isInitialVoter() {
        return initialVoters.isVoter(ReplicaKey.ofNode(nodeId));
    }

    /** The initial voters other than this node. */
    public List<Member> others() {
        return initialVoters.voters().stream()
                .filter(member -> !member.key().nodeId().equals(nodeId))
                .toList();
    }
}
