package io.canvass.raft.runtime;

import java.time.Duration;
import java.util.Map;

import io.canvass.raft.core.RaftConfig;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link RaftNode}.
 *
 * @param raft the protocol settings
 * @param diskStallLimit how long a write may take before the leader resigns, so that a hung disk cannot block the
 *     cluster; positive
 * @param maxPendingProposals maximum number of commands waiting for their outcome; positive
 * @param log the compaction policy, or null to disable both compaction and snapshots
 * @param addresses the {@code host:port}, by node ID, of members whose address differs from the one in the log
 */
public record RaftNodeConfig(
        RaftConfig raft,
        Duration diskStallLimit,
        int maxPendingProposals,
        Map<String, String> addresses,
        @Nullable LogPolicy log) {
    /** The default limit on pending commands. Clients that wait for their responses stay far below it. */
    public static final int MAX_PENDING_PROPOSALS = 20_000;

    public RaftNodeConfig {
        addresses = Map.copyOf(addresses);
        if (diskStallLimit.isNegative() || diskStallLimit.isZero() || maxPendingProposals <= 0) {
            throw new IllegalArgumentException("The disk stall limit and the limit of pending proposals must be above zero");
        }
    }

    /**
     * Returns the defaults: a disk stall limit of two election timeouts, {@link #MAX_PENDING_PROPOSALS}, no address
     * overrides and no log compaction.
     */
    public static RaftNodeConfig of(RaftConfig raft) {
        return new RaftNodeConfig(raft, Duration.ofNanos(2 * raft.electionTimeoutNanos()), MAX_PENDING_PROPOSALS, Map.of(), null);
    }

    public RaftNodeConfig with(LogPolicy policy) {
        return new RaftNodeConfig(raft, diskStallLimit, maxPendingProposals, addresses, policy);
    }
}
