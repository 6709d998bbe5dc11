package io.canvass.kv.node.maintenance.backup;

/** The request was rejected because this node is already creating or verifying a snapshot. */
public final class BackupRunningException extends Exception {
    private static final long serialVersionUID = 1L;

    BackupRunningException(String message) {
        super(message);
    }
}
