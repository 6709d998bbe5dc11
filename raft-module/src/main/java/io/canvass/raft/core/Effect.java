package io.canvass.raft.core;

import java.util.List;

import org.jspecify.annotations.Nullable;

/** An action that the core asks the runtime to perform. Effects must be performed in list order. */
public sealed interface Effect {
    /**
     * Write the hard state and the log change in one atomic, synced write, then report {@link Input.Persisted}.
     * Consecutive writes may be merged but not reordered.
     */
    record Persist(Token token, HardState state, LogWrite log) implements Effect {}

    /**
     * A change to the log, in three steps: delete from {@code truncateFrom} onwards (unless 0), append the entries, and
     * delete up to and including {@code base} (unless null). When a snapshot replaces the log, {@code truncateFrom} is
     * 1 and the log begins after the base.
     */
    record LogWrite(long truncateFrom, List<Entry> entries, @Nullable LogBase base) {
        public static final LogWrite NONE = new LogWrite(0, List.of());

        public LogWrite(long truncateFrom, List<Entry> entries) {
            this(truncateFrom, entries, null);
        }

        public LogWrite {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Send a message once the write {@code after} is durable. A message that cannot be sent is dropped.
     *
     * @param after the sequence of a {@link Token}, or 0 to send immediately
     */
    record Send(ReplicaKey to, Lane lane, long correlation, Message message, long after) implements Effect {}

    /**
     * Read the entries from {@code from} to {@code to} for a peer, as many as fit in {@code maxBytes} but at least one, and answer with
     * {@link Input.LogRead}.
     */
    record ReadLog(ReplicaKey peer, long session, long from, long to, int maxBytes) implements Effect {}

    /**
     * Apply the entries from {@code from} to {@code to}, which are committed and locally durable. Each index is
     * requested once, in order.
     */
    record Apply(long from, long to) implements Effect {}

    /**
     * Take a snapshot of the applied state and stream it to the peer on {@link Lane#SNAPSHOT}. Each chunk is a
     * {@link Message.SnapshotRequest} with this epoch and session. A newer snapshot for the same peer cancels the
     * transfer, as does losing leadership. Report a failed stream with {@link Input.PeerLost}.
     */
    record SendSnapshot(ReplicaKey peer, long epoch, long session) implements Effect {}

    /**
     * Atomically replace the state with the received snapshot, then report {@link Input.SnapshotInstalled}. First
     * record durably that the log will start after {@code base}. No entries are applied during the installation.
     */
    record InstallSnapshot(LogBase base) implements Effect {}

    /** Complete a request from a local client. */
    record Complete(long requestId, Result result) implements Effect {}

    sealed interface Result {
        /** The command was appended at this position. Its outcome is known when the index is applied. */
        record Appended(long index, long epoch) implements Result {}

        /**
         * The read is linearizable once this index is applied.
         *
         * @param byLease whether the leader lease confirmed the read, which is safe only within the clock drift limit
         */
        record ReadAt(long index, boolean byLease) implements Result {
            public ReadAt(long index) {
                this(index, false);
            }
        }

        /**
         * This replica is not the leader or is transferring leadership. The request had no effect.
         *
         * @param leader the current leader, if known
         */
        record NotLeader(ReplicaKey leader, long epoch) implements Result {}

        /** The membership change was refused and had no effect. */
        record ChangeRefused(MemberChange.Refusal why) implements Result {}

        /** The dry run found that the membership change would be accepted. */
        record ChangeAllowed() implements Result {}

        /** The leader keeps its leadership and accepts proposals again. */
        record TransferFailed(Why why) implements Result {
            public enum Why {
                /** The target is not one of the other voters. */
                NO_SUCH_VOTER,
                /** No target was given, and no other voter has responded recently. */
                NO_VOTER_ANSWERS,
                /** Another transfer or a membership change is in progress. */
                BUSY,
                REFUSED,
                TIMED_OUT
            }
        }

        /**
         * @param ordered whether the target had been asked to take over; if not, leadership ended for another reason
         */
        record LeadershipLeft(boolean ordered) implements Result {}

        /** A limit on pending work was reached. The request had no effect. */
        record Overloaded() implements Result {}
    }

    /**
     * The role, the epoch or the known leader changed.
     *
     * @param resigned why this replica resigned as leader in this step; null if it did not
     */
    record RoleChanged(RoleName role, long epoch, ReplicaKey leader, @Nullable ResignReason resigned) implements Effect {
        public RoleChanged(RoleName role, long epoch, ReplicaKey leader) {
            this(role, epoch, leader, null);
        }
    }

    /** A voting round ended. */
    record RoundEnded(RoundSummary round) implements Effect {}

    /** The core refused a message that a healthy peer of this cluster never sends. Count it and report it. */
    record Refused(ReplicaKey from, String what) implements Effect {}

    /** Stop this replica permanently, because continuing would be unsafe. */
    record Halt(String reason) implements Effect {}
}
