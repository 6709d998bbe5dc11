package io.canvass.kv.node.maintenance.backup;

/**
 * A snapshot is corrupt or malformed. The message is a phrase that says what is wrong and where. This is a checked
 * exception, so that callers must clean up what they have read.
 */
public final class InvalidSnapshotException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidSnapshotException(String message) {
        super(message);
    }

    InvalidSnapshotException(String message, Throwable cause) {
        super(message, cause);
    }

    /** A phrase that describes the problem. */
    public String what() {
        return String.valueOf(getMessage());
    }
}
