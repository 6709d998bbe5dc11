package io.canvass.kv.store.model;

/**
 * Limits on the state store's memory and startup time.
 *
 * @param blockCacheBytes native memory for cached blocks, indexes and filters, shared by all column families
 * @param writeBufferBytes native memory for unflushed writes in all column families; usage can double during a flush
 * @param replayBytes size of applied log entries that forces a flush. This limits replay after a crash, even if the
 *     entries change little
 */
public record StoreLimits(long blockCacheBytes, long writeBufferBytes, long replayBytes) {
    public static final long DEFAULT_BLOCK_CACHE_BYTES = 64L << 20;
    public static final long DEFAULT_WRITE_BUFFER_BYTES = 64L << 20;
    public static final long DEFAULT_REPLAY_BYTES = 128L << 20;

    public static final StoreLimits DEFAULT =
            new StoreLimits(DEFAULT_BLOCK_CACHE_BYTES, DEFAULT_WRITE_BUFFER_BYTES, DEFAULT_REPLAY_BYTES);

    public StoreLimits {
        if (blockCacheBytes < 1 || writeBufferBytes < 1 || replayBytes < 1) {
            throw new IllegalArgumentException("The limits of the state store must be above zero: block cache "
                    + blockCacheBytes + " bytes, write buffer " + writeBufferBytes + " bytes, replay "
                    + replayBytes + " bytes");
        }
    }
}
