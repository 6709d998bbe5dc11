package io.canvass.raft.transport;

import java.util.random.RandomGenerator;

/**
 * Exponential backoff between connection attempts, with jitter so that peers do not reconnect together. The maximum is
 * short, because an election may be waiting for the connection. Not thread-safe.
 */
final class DialBackoff {
    static final long MIN_NANOS = 50_000_000;
    static final long MAX_NANOS = 1_000_000_000;

    private final RandomGenerator random;
    private long boundNanos = MIN_NANOS;

    DialBackoff(RandomGenerator random) {
        this.random = random;
    }

    long nextNanos() {
        long bound = boundNanos;
        boundNanos = Math.min(MAX_NANOS, bound * 2);
        return bound / 2 + random.nextLong(bound / 2 + 1);
    }

    void reset() {
        boundNanos = MIN_NANOS;
    }
}
