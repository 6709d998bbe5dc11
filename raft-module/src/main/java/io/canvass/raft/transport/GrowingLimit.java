package io.canvass.raft.transport;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time limit of attempts that are repeated. With a fixed limit, a slow node would lose its work at each attempt and never
 * finish. The limit doubles after an attempt has run out of time, up to 10 s. It returns to its first value a minute after the
 * last such attempt. Thread-safe.
 */
public final class GrowingLimit {
    private static final long LONGEST_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long MEMORY_NANOS = Duration.ofMinutes(1).toNanos();

    private final long firstNanos;
    private final LongSupplier nanoTime;
    private long grownNanos;
    private long ranOutAtNanos;

    /** @param first the limit of the first attempt. One of 10 s or more does not grow */
    public GrowingLimit(Duration first, LongSupplier nanoTime) {
        this.firstNanos = first.toNanos();
        this.nanoTime = nanoTime;
        grownNanos = firstNanos;
    }

    /** The most that a limit with this first value can reach. */
    static long longestNanos(Duration first) {
        return Math.max(first.toNanos(), LONGEST_NANOS);
    }

    /** The limit of an attempt that begins now. */
    public synchronized long nanos() {
        return nanoTime.getAsLong() - ranOutAtNanos < MEMORY_NANOS ? grownNanos : firstNanos;
    }

    /** @param limitNanos the limit that the attempt had, so that attempts which run out together double it only once */
    public synchronized void ranOut(long limitNanos) {
        grownNanos = Math.max(nanos(), Math.min(2 * limitNanos, LONGEST_NANOS));
        ranOutAtNanos = nanoTime.getAsLong();
    }
}
