package io.canvass.kv.store.model;

/**
 * What the state store cannot measure about its disk.
 *
 * @param bytes the free space below which the node refuses writes
 * @param freeInodes the number of files that can still be created; {@link Long#MAX_VALUE} if unknown
 */
public record DiskReserve(long bytes, long freeInodes) {
    public static final DiskReserve NONE = new DiskReserve(0, Long.MAX_VALUE);
}
