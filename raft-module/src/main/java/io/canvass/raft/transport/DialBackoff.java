package io.canvass.raft.transport;

import java.util.random.RandomGenerator;

/**
 * Exponential backoff between connection attempts, with jitter so that peers do not reconnect together. The first retry
 * is immediate and the maximum is short, because an election may be waiting for the outcome. Not thread-safe.
 */
final class DialBackoff {
    static final long MIN_NANOS = 4_000_000;
    /** Half of this is longer than an election takes. */
    static final long UNHURRIED_NANOS = 256_000_000;

    static final long MAX_NANOS = 1_000_000_000;

    private final RandomGenerator random;
    private long boundNanos;

    DialBackoff(RandomGenerator random) {
        this.random = random;
    }

    long nextNanos() {
        long bound = boundNanos;
        boundNanos = Math.clamp(bound * 2, MIN_NANOS, MAX_NANOS);
        return bound / 2 + random.nextLong(bound / 2 + 1);
    }

    /** Skips the quick retries. Each attempt costs milliseconds of CPU, which an election that is under way needs more. */
    void slowDown() {
        boundNanos = Math.max(boundNanos, UNHURRIED_NANOS);
    }

    void reset() {
        boundNanos = 0;
    }
}
