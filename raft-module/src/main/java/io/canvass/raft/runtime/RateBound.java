package io.canvass.raft.runtime;

/** A byte rate limiter. The caller supplies the time and does the waiting. Not thread-safe. */
public final class RateBound {
    private static final double NANOS_PER_SECOND = 1e9;

    private final long bytesPerSecond;
    private long freeAtNanos;
    private boolean begun;

    /**
     * @param bytesPerSecond 0 for no limit
     * @throws IllegalArgumentException if the rate is negative
     */
    public RateBound(long bytesPerSecond) {
        if (bytesPerSecond < 0) {
            throw new IllegalArgumentException("Invalid rate of " + bytesPerSecond + " bytes per second; use 0 for no limit");
        }
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Reserves the bytes and returns how long to wait before sending them. Idle time earns no credit, so there are no
     * bursts.
     */
    public long waitNanos(long nowNanos, long bytes) {
        if (bytesPerSecond == 0) {
            return 0;
        }
        long begin = begun ? Math.max(nowNanos, freeAtNanos) : nowNanos;
        begun = true;
        freeAtNanos = begin + (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        return begin - nowNanos;
    }
}
