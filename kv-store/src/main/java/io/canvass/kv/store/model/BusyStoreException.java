package io.canvass.kv.store.model;

/** A read was rejected because too many are in progress, most likely because the disk is not responding. */
public final class BusyStoreException extends StoreException {
    /** Reads normally take microseconds, so only a stalled disk reaches this limit. */
    public static final int LIMIT = 128;
    private static final long serialVersionUID = 1L;

    public BusyStoreException(int reads) {
        super(reads + " reads of this node's state are in progress. Its disk may have stalled.");
    }
}
