package io.canvass.kv.store;

/** A read was rejected because too many are in progress, most likely because the disk is not responding. */
public final class BusyStoreException extends StoreException {
    private static final long serialVersionUID = 1L;

    /** The number of reads that may be in progress. */
    public static final long LIMIT = StoreReads.MAX_READS;

    BusyStoreException(int reads) {
        super(reads + " reads of this node's state are in progress. Its disk may have stalled.");
    }
}
