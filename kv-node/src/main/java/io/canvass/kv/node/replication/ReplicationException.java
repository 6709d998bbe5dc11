package io.canvass.kv.node.replication;

/** Why a write or a linearizable read failed. */
public final class ReplicationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final String limit;

    public ReplicationException(Reason reason, String message) {
        this(reason, message, "");
    }

    ReplicationException(Reason reason, String message, String limit) {
        super(message, null, false, false);
        this.limit = limit;
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /** The setting whose limit was reached. Empty if there is none, or if the limit belongs to the leader's log. */
    public String limit() {
        return limit;
    }

    /** Each reason maps to an HTTP problem type. Except for {@link #OUTCOME_UNKNOWN}, the write was not applied. */
    public enum Reason {
        /** No leader could be reached within the timeout (503). */
        NO_QUORUM,
        /** A limit on pending work was reached (503). */
        OVERLOADED,
        /** The leader's disk is nearly full, and the write needs space (507). */
        QUOTA_EXCEEDED,
        /** Too few voters have free disk space to form a majority, and the write needs space (503). */
        READ_ONLY,
        /** This node's data cannot be trusted (503). */
        DAMAGED,
        /** The node is starting (503). */
        STARTING,
        /** The node is stopping (503). */
        DRAINING,
        /** The node was removed from its cluster (503). */
        REMOVED,
        /** Some members do not support this kind of write yet (501). */
        UNSUPPORTED,
        /** The write may or may not have been applied (504). */
        OUTCOME_UNKNOWN
    }
}
