package io.canvass.kv.node.maintenance.backup;

/** A snapshot's header declares a size above the limit. */
public final class SnapshotTooLargeException extends Exception {
    private static final long serialVersionUID = 1L;

    private final long actualBytes;
    private final long limitBytes;

    SnapshotTooLargeException(long actualBytes, long limitBytes) {
        super("The snapshot is " + actualBytes + " bytes long; the limit is " + limitBytes);
        this.actualBytes = actualBytes;
        this.limitBytes = limitBytes;
    }

    public long actualBytes() {
        return actualBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }
}
