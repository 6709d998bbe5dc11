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
 * @param protocolVersion the highest protocol version to use, up to {@link #NEWEST_VERSION}; 0 disables Pre-Vote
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
        int protocolVersion,
        boolean leaseReads,
        long leaseNanos) {
    /** The protocol version that adds Pre-Vote. */
    public static final int PRE_VOTE_VERSION = 1;

    /**
     * The protocol version in which a follower commits what it and the leader have synced. A leader allows that only if
     * the configuration records this version for every member. Versions 8 to 12 do not change consensus.
     */
    public static final int FOLLOWER_COMMIT_VERSION = 13;

    /** The newest version that this library names. An application passes a later version of its own to the transport. */
    public static final int NEWEST_VERSION = FOLLOWER_COMMIT_VERSION;

    /** Creates settings without a leader lease. */
    public RaftConfig(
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
            int protocolVersion,
            boolean leaseReads) {
        this(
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
                protocolVersion,
                leaseReads,
                0);
    }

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
        if (protocolVersion < 0 || protocolVersion > NEWEST_VERSION) {
            throw new IllegalArgumentException("Unknown protocol version: " + protocolVersion);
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
                NEWEST_VERSION,
                false);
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
                protocolVersion,
                true,
                nanos);
    }

    /** How long this replica promises not to vote after hearing from its leader; 0 if lease reads are off. */
    long promiseNanos() {
        return leaseReads ? electionTimeoutNanos : 0;
    }

    boolean hasFollowerCommit() {
        return protocolVersion >= FOLLOWER_COMMIT_VERSION;
    }

    boolean capped() {
        return protocolVersion < PRE_VOTE_VERSION;
    }
}
