package io.canvass.raft.core;

import java.util.List;
import java.util.UUID;

/**
 * A message between replicas. Every request names the cluster and the recipient. Every response carries the responder's
 * epoch and the leader of that epoch, if the responder knows it.
 */
public sealed interface Message {
    /** The sender's epoch. */
    long epoch();

    sealed interface Request extends Message {
        UUID clusterId();

        /** The recipient. Its directory ID is unassigned if the sender does not know it. */
        ReplicaKey to();
    }

    sealed interface Response extends Message {
        /** The leader of {@link #epoch()} that the responder knows, or {@link ReplicaKey#NONE}. */
        ReplicaKey leader();
    }

    /**
     * Requests a vote or, with {@code preVote}, asks whether a vote would be granted.
     *
     * @param lastLog the last durable entry in the requester's log
     * @param transfer whether this election is part of a leadership transfer
     */
    record VoteRequest(
            UUID clusterId, ReplicaKey to, long epoch, LogPosition lastLog, boolean preVote, RoundId round, boolean transfer)
            implements Request {}

    record VoteResponse(
            long epoch,
            ReplicaKey leader,
            boolean granted,
            boolean preVote,
            RoundId round,
            VoteError error,
            VoteRefusal refusal)
            implements Response {}

    /**
     * Entries from a leader. A request without entries is a heartbeat or a probe.
     *
     * @param session the leader's session with this peer; a response from another session does not advance replication
     * @param prev the position just before {@code entries}
     * @param readSequence the response confirms reads registered up to this number
     * @param commitIndex the leader's commit index, capped at the last index that this request covers
     * @param sentAtNanos the send time on the leader's clock; the receiver only echoes it
     * @param leaderCommitIndex the leader's uncapped commit index, used only to measure the receiver's lag
     * @param syncedIndex an announcement, or 0: the leader has synced its log up to this index, and forms a majority
     *     with the receiver. It may be beyond the entries that this request covers
     */
    record AppendRequest(
            UUID clusterId,
            ReplicaKey to,
            long epoch,
            long session,
            LogPosition prev,
            List<Entry> entries,
            long commitIndex,
            long readSequence,
            long sentAtNanos,
            long leaderCommitIndex,
            long syncedIndex)
            implements Request {
        public AppendRequest {
            entries = List.copyOf(entries);
        }

        /** Creates a request without an announcement. */
        public AppendRequest(
                UUID clusterId,
                ReplicaKey to,
                long epoch,
                long session,
                LogPosition prev,
                List<Entry> entries,
                long commitIndex,
                long readSequence,
                long sentAtNanos,
                long leaderCommitIndex) {
            this(clusterId, to, epoch, session, prev, entries, commitIndex, readSequence, sentAtNanos,
                    leaderCommitIndex, 0);
        }

        /** Creates a request whose {@code leaderCommitIndex} equals {@code commitIndex}. */
        public AppendRequest(
                UUID clusterId,
                ReplicaKey to,
                long epoch,
                long session,
                LogPosition prev,
                List<Entry> entries,
                long commitIndex,
                long readSequence,
                long sentAtNanos) {
            this(clusterId, to, epoch, session, prev, entries, commitIndex, readSequence, sentAtNanos, commitIndex);
        }
    }

    /**
     * @param promiseNanos how long after receiving the request the responder refuses to vote for another replica, on
     *     its own clock; 0 if the response does not support a leader lease
     */
    record AppendResponse(
            long epoch,
            ReplicaKey leader,
            long session,
            long readSequence,
            long sentAtNanos,
            AppendResult result,
            long promiseNanos)
            implements Response {
        /** Creates a response that does not support a leader lease. */
        public AppendResponse(
                long epoch, ReplicaKey leader, long session, long readSequence, long sentAtNanos, AppendResult result) {
            this(epoch, leader, session, readSequence, sentAtNanos, result, 0);
        }
    }

    sealed interface AppendResult {
        /** The responder's log matches and is durable up to {@code index}, the last index that the request covered. */
        record Matched(long index) implements AppendResult {}

        /**
         * The log does not contain the request's {@code prev}. {@code hint} is the last position where the logs may
         * match.
         */
        record Mismatched(LogPosition hint) implements AppendResult {}

        /** The request's epoch is stale. */
        record Fenced() implements AppendResult {}

        /** The request is invalid or was meant for another replica or cluster. It had no effect. */
        record Refused() implements AppendResult {}
    }

    /**
     * One chunk of a snapshot. Like an append, it resets the receiver's election timer.
     *
     * @param data defined by the runtime and opaque to the core
     * @param session the leader's session with this peer
     * @param base the log position and configuration of the snapshot
     * @param last whether this chunk completes the snapshot and all checksums match
     * @param sentAtNanos the send time on the leader's clock; the receiver only echoes it
     */
    record SnapshotRequest(
            UUID clusterId, ReplicaKey to, long epoch, long session, LogBase base, Bytes data, boolean last, long sentAtNanos)
            implements Request {}

    /** @param received the number of snapshot bytes received so far; set by the runtime and ignored by the core */
    record SnapshotResponse(
            long epoch, ReplicaKey leader, long session, long sentAtNanos, SnapshotResult result, long received)
            implements Response {
        /** Creates a response without a byte count, which the core does not know. */
        public SnapshotResponse(
                long epoch, ReplicaKey leader, long session, long sentAtNanos, SnapshotResult result) {
            this(epoch, leader, session, sentAtNanos, result, 0);
        }

        public SnapshotResponse withReceived(long bytes) {
            return new SnapshotResponse(epoch, leader, session, sentAtNanos, result, bytes);
        }
    }

    /** The receiver's response to a snapshot chunk. */
    enum SnapshotResult {
        /** The chunk was accepted. */
        TAKEN,
        /** The snapshot is installed, or the receiver already had its entries. Appends may follow. */
        INSTALLED,
        /** Another snapshot is being installed. The sender must start again. */
        BUSY,
        /** The request's epoch is stale. */
        FENCED,
        /** The request is invalid or was meant for another replica or cluster. It had no effect. */
        REFUSED
    }

    /** Announces that the leader of this epoch resigns. Successors are listed in order of preference. */
    record ResigningRequest(UUID clusterId, ReplicaKey to, long epoch, List<ReplicaKey> successors) implements Request {
        public ResigningRequest {
            successors = List.copyOf(successors);
        }
    }

    record ResigningResponse(long epoch, ReplicaKey leader) implements Response {}

    /**
     * Asks the receiver to campaign immediately.
     *
     * @param lastIndex the index up to which the receiver's log must be durable
     */
    record TransferRequest(UUID clusterId, ReplicaKey to, long epoch, long lastIndex) implements Request {}

    record TransferResponse(long epoch, ReplicaKey leader, boolean accepted) implements Response {}

    /**
     * Asks the leader for the index that a linearizable read must wait for.
     *
     * @param readId an ID chosen by the requester
     */
    record ReadIndexRequest(UUID clusterId, ReplicaKey to, long epoch, long readId) implements Request {}

    /**
     * @param readIndex the committed index to wait for, or 0 unless {@code confirmed}
     * @param syncedIndex an announcement as in {@link AppendRequest}, or 0. The read must wait for this index too
     */
    record ReadIndexResponse(
            long epoch, ReplicaKey leader, long readId, boolean confirmed, long readIndex, long syncedIndex)
            implements Response {
        /** Creates a response without an announcement. */
        public ReadIndexResponse(long epoch, ReplicaKey leader, long readId, boolean confirmed, long readIndex) {
            this(epoch, leader, readId, confirmed, readIndex, 0);
        }
    }
}
