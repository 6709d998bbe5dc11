package io.canvass.raft.bootstrap;

import java.util.Optional;
import java.util.UUID;

import io.canvass.raft.core.Configuration;

/** The last known state of another initial voter. */
public sealed interface NodeReport {
    /** The node has not been asked yet. */
    record Unknown() implements NodeReport {}

    /** @param why a human-readable reason why the node gave no valid response */
    record Silent(String why) implements NodeReport {}

    /**
     * The node is an initial voter with an empty data directory.
     *
     * @param initialVoters its configured initial voters
     * @param clusterId its configured cluster ID, if any
     * @param directoryId the ID that its directory will get
     */
    record Empty(Configuration initialVoters, Optional<UUID> clusterId, UUID directoryId) implements NodeReport {}

    /**
     * The node's directory is formatted, and its log contains only the first configuration.
     *
     * @param clusterId the cluster ID in its directory
     * @param first the first configuration; without directory IDs in the oldest directories
     */
    record Formatted(UUID clusterId, Configuration first) implements NodeReport {}

    /**
     * The node belongs to a cluster that has had a leader.
     *
     * @param configuration its latest configuration
     * @param index the log index of that configuration
     */
    record Formed(UUID clusterId, Configuration configuration, long index) implements NodeReport {}

    /** The node is waiting to join a cluster and has not found one yet. */
    record Joining() implements NodeReport {}
}
