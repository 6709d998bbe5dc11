package io.canvass.raft.core;

import java.util.UUID;

/**
 * The settings of a {@link RaftCore}. All times are in nanoseconds.
 *
 * @param electionTimeoutNanos the election timeout T; a follower protects a silent leader for this long
 * @param heartbeatNanos the heartbeat interval; at most T / 2
 * @param commitDelayNanos how long the leader waits for an append to carry a new commit index before it sends the index
 *     separately; 0 to send it immediately. A peer that asked for a read index within T always gets it immediately
 * @param maxAppendBytes maximum size of the entries in one append; a single entry may be larger
 * @param maxInflightAppends maximum number of unacknowledged appends per peer
 * @param maxInflightBytes maximum size of unacknowledged appends per peer
 * @param maxUncommittedBytes size of uncommitted entries at which proposals get {@link Effect.Result.Overloaded}
 * @param maxPendingReads maximum number of reads waiting for confirmation
 * @param maxTailBytes size of the in-memory cache of the newest entries
 * @param preVote whether this replica asks for pre-votes and answers them
 * @param leaseReads whether to refuse votes for T after hearing from a leader, as lease reads require
 * @param leaseNanos how long the leader serves reads without confirmation, measured from when it sent the last request
 *     that a majority answered; 0 disables the lease. It must be below T and requires {@code leaseReads}
 */
public record RaftConfig(
        UUID clusterId,
        ReplicaKey self,
        long electionTimeoutNanos,
        long heartbeatNanos,
        long commitDelayNanos,
        int maxAppendBytes,
        int maxInflightAppends,
        int maxInflightBytes,
        int maxUncommittedBytes,
        int maxPendingReads,
        int maxTailBytes,
        boolean preVote,
        boolean leaseReads,
        long leaseNanos) {
    public RaftConfig {
        if (self.isNone() || self.directoryId().equals(ReplicaKey.UNASSIGNED)) {
            throw new IllegalArgumentException("A replica must have both a node id and a directory id, but got " + self);
        }
        if (electionTimeoutNanos <= 0 || heartbeatNanos <= 0 || heartbeatNanos > electionTimeoutNanos / 2) {
            throw new IllegalArgumentException("The heartbeat interval (" + heartbeatNanos + " ns) must be above zero and at most"
                    + " half the election timeout (" + electionTimeoutNanos + " ns)");
        }
        if (commitDelayNanos < 0) {
            throw new IllegalArgumentException("The commit delay must not be negative: " + commitDelayNanos + " ns");
        }
        if (maxAppendBytes <= 0
                || maxInflightAppends <= 0
                || maxInflightBytes <= 0
                || maxUncommittedBytes <= 0
                || maxPendingReads <= 0
                || maxTailBytes <= 0) {
            throw new IllegalArgumentException("maxAppendBytes, maxInflightAppends, maxInflightBytes, maxUncommittedBytes,"
                    + " maxPendingReads and maxTailBytes must all be above zero");
        }
        if (leaseNanos < 0 || leaseNanos >= electionTimeoutNanos || (leaseNanos > 0 && !leaseReads)) {
            throw new IllegalArgumentException("The lease (" + leaseNanos + " ns) must be at least 0 and below the"
                    + " election timeout (" + electionTimeoutNanos + " ns). It must be 0 unless lease reads are on");
        }
    }

    /** Returns settings with the default limits for production. */
    public static RaftConfig of(UUID clusterId, ReplicaKey self, long electionTimeoutNanos) {
        return new RaftConfig(
                clusterId,
                self,
                electionTimeoutNanos,
                electionTimeoutNanos / 10,
                0,
                1 << 20,
                64,
                16 << 20,
                64 << 20,
                10_000,
                8 << 20,
                true,
                false,
                0);
    }

    /** Returns a copy with lease reads enabled and the given lease duration. */
    public RaftConfig withLease(long nanos) {
        return new RaftConfig(
                clusterId,
                self,
                electionTimeoutNanos,
                heartbeatNanos,
                commitDelayNanos,
                maxAppendBytes,
                maxInflightAppends,
                maxInflightBytes,
                maxUncommittedBytes,
                maxPendingReads,
                maxTailBytes,
                preVote,
                true,
                nanos);
    }

    /** How long this replica promises not to vote after hearing from its leader; 0 if lease reads are off. */
    long promiseNanos() {
        return leaseReads ? electionTimeoutNanos : 0;
    }

    boolean capped() {
        return !preVote;
    }
}
