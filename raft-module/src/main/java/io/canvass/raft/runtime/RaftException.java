package io.canvass.raft.runtime;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;

/**
 * The failure of a proposal, read, membership change or leadership transfer. {@link #outcome} says whether the request
 * may have taken effect anyway.
 */
public abstract sealed class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private RaftException(String message) {
        // No stack trace: these failures are expected, and frequent under load.
        super(message, null, false, false);
    }

    /** Whether the failed request may have been applied. */
    public abstract Outcome outcome();

    public enum Outcome {
        /** It was not applied and never will be. */
        NOT_APPLIED,
        /** It may have been applied, or may still be. */
        UNKNOWN
    }

    /** This replica is not the leader, or is transferring leadership. */
    public static final class NotLeader extends RaftException {
        private static final long serialVersionUID = 1L;
        private final transient ReplicaKey leader;
        private final long epoch;

        public NotLeader(ReplicaKey leader, long epoch) {
            super(leader.isNone()
                    ? "No leader is known in epoch " + epoch
                    : "The request must go to the leader; " + leader.nodeId() + " is the leader in epoch " + epoch);
            this.leader = leader;
            this.epoch = epoch;
        }

        /** The known leader, or {@link ReplicaKey#NONE}. */
        public ReplicaKey leader() {
            return leader;
        }

        public long epoch() {
            return epoch;
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_APPLIED;
        }
    }

    /** The limit named in the message was reached. Retry later. */
    public static sealed class Overloaded extends RaftException {
        private static final long serialVersionUID = 1L;

        public Overloaded(String bound) {
            super(bound);
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_APPLIED;
        }
    }

    /** The limit on the number of pending proposals was reached. */
    public static final class TooManyProposals extends Overloaded {
        private static final long serialVersionUID = 1L;

        public TooManyProposals(int limit) {
            super(limit + " commands are already pending");
        }
    }

    /** A membership change was refused and had no effect. */
    public static final class ChangeRefused extends RaftException {
        private static final long serialVersionUID = 1L;
        private final MemberChange.Refusal refusal;

        public ChangeRefused(MemberChange.Refusal refusal) {
            super("The membership change was refused: " + refusal);
            this.refusal = refusal;
        }

        public MemberChange.Refusal refusal() {
            return refusal;
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_APPLIED;
        }
    }

    /** A leadership transfer was refused, or this replica did not see it finish before the timeout. */
    public static final class TransferFailed extends RaftException {
        private static final long serialVersionUID = 1L;
        private final Effect.Result.TransferFailed.Why why;

        public TransferFailed(Effect.Result.TransferFailed.Why why) {
            super("The leadership transfer failed: " + why);
            this.why = why;
        }

        public Effect.Result.TransferFailed.Why why() {
            return why;
        }

        /** After a timeout the outcome is unknown, because the target may still take over. */
        @Override
        public Outcome outcome() {
            return why == Effect.Result.TransferFailed.Why.TIMED_OUT ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        }
    }

    /** Another leader's entry replaced this command in the log. */
    public static final class Superseded extends RaftException {
        private static final long serialVersionUID = 1L;

        public Superseded(long index, long epoch) {
            super("The entry at index " + index + " (epoch " + epoch + ") was replaced by an entry from another leader");
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_APPLIED;
        }
    }

    /** The command may be in the log, but this replica cannot tell whether it was or will be applied. */
    public static final class OutcomeUnknown extends RaftException {
        private static final long serialVersionUID = 1L;

        public OutcomeUnknown(String why) {
            super(why);
        }

        @Override
        public Outcome outcome() {
            return Outcome.UNKNOWN;
        }
    }

    /** The replica is stopping or has stopped. The request was not started. */
    public static final class Stopped extends RaftException {
        private static final long serialVersionUID = 1L;

        public Stopped(String why) {
            super(why);
        }

        @Override
        public Outcome outcome() {
            return Outcome.NOT_APPLIED;
        }
    }
}
