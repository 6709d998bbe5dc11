package io.canvass.kv.node.cluster.membership;

import java.util.Optional;
import java.util.UUID;

import io.canvass.raft.bootstrap.NodeReport;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;

/**
 * A node's description of itself.
 *
 * @param replica its key; the directory ID is unassigned until the directory is formatted
 * @param clusterId the cluster ID that its data directory has or would get; empty for a joining node that has not found its
 *     cluster
 * @param clusterIdIsExplicit whether an operator configured that ID
 * @param metadata its details for the configuration
 * @param formattedAtMillis when its data directory was formatted, on its own clock; 0 if unknown
 * @param processId a random ID that changes each time the node starts; empty during discovery
 * @param initialVersion the highest protocol version that all initial voters supported when they formed the cluster; 0
 *     if unknown
 */
record NodeInfo(
        ReplicaKey replica,
        Optional<UUID> clusterId,
        boolean clusterIdIsExplicit,
        State state,
        MemberMetadata metadata,
        long formattedAtMillis,
        Optional<UUID> processId,
        int initialVersion) {
    NodeInfo(ReplicaKey replica, Optional<UUID> clusterId, boolean clusterIdIsExplicit, State state, MemberMetadata metadata) {
        this(replica, clusterId, clusterIdIsExplicit, state, metadata, 0, Optional.empty(), 0);
    }

    sealed interface State {}

    /**
     * An initial voter whose log contains at most the bootstrap entry.
     *
     * @param voters the initial voters; once the directory is formatted, the first configuration in its log
     * @param nextDirectoryId the ID that its directory will get; unassigned if the directory is already formatted
     */
    record Unformed(Configuration voters, UUID nextDirectoryId) implements State {}

    /**
     * A node whose log extends past the bootstrap entry.
     *
     * @param configuration its latest configuration
     * @param committed whether that configuration is committed
     * @param leads whether the node is the leader; otherwise its configuration may be stale
     * @param founded whether its directory was formatted as an initial voter rather than to join
     */
    record Formed(Configuration configuration, long index, boolean committed, boolean leads, boolean founded)
            implements State {}

    /** A node that is not a member yet and has an empty log. */
    record Joining() implements State {}

    String nodeId() {
        return replica.nodeId();
    }

    /** The ID that the node's directory will get, or unassigned if it has not announced one. */
    UUID nextDirectoryId() {
        return state instanceof Unformed unformed ? unformed.nextDirectoryId() : ReplicaKey.UNASSIGNED;
    }

    /** Converts this description to the input of the bootstrap decision. */
    NodeReport report() {
        return switch (state) {
            case Unformed(Configuration voters, UUID next) ->
                replica.directoryId().equals(ReplicaKey.UNASSIGNED)
                        ? new NodeReport.Empty(voters, clusterId.filter(_ -> clusterIdIsExplicit), next)
                        : new NodeReport.Formatted(clusterId.orElseThrow(), voters);
            case Formed formed -> new NodeReport.Formed(clusterId.orElseThrow(), formed.configuration(), formed.index());
            case Joining _ -> new NodeReport.Joining();
        };
    }

    /** Whether this replica is an initial member that still has its original directory. */
    boolean isFounder() {
        return switch (state) {
            case Unformed _ -> true;
            case Formed formed -> formed.founded();
            case Joining _ -> false;
        };
    }
}
