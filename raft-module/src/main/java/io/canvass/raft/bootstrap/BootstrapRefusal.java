package io.canvass.raft.bootstrap;

import java.util.Optional;
import java.util.UUID;

import io.canvass.raft.core.Configuration;

/** Why a node with an empty data directory neither forms a cluster nor joins one. */
public sealed interface BootstrapRefusal {
    /** @param theirs the initial voters configured on {@code nodeId}, which differ from this node's */
    record DifferentList(String nodeId, Configuration theirs) implements BootstrapRefusal {}

    /** @param theirs the conflicting cluster ID that {@code nodeId} reported; empty if it has none */
    record DifferentClusterId(String nodeId, Optional<UUID> theirs) implements BootstrapRefusal {}

    /** Two initial voters belong to different clusters. */
    record TwoClusters(String first, UUID firstCluster, String second, UUID secondCluster) implements BootstrapRefusal {}

    /** An initial voter belongs to a cluster other than the configured one. */
    record OtherCluster(String nodeId, UUID clusterId) implements BootstrapRefusal {}

    /** This node was the cluster's only voter, so no other voter can send it the log. */
    record OnlyVoterLost(UUID clusterId) implements BootstrapRefusal {}

    /** A member of an earlier cluster connected and addressed this node by an old directory ID. */
    record MemberOfOldCluster(Greeting heard) implements BootstrapRefusal {}

    /**
     * This node is the only initial voter and is reachable from other machines, but the operator has not confirmed that
     * the cluster is new.
     */
    record Unconfirmed() implements BootstrapRefusal {}
}
