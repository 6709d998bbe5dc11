package io.canvass.raft.core;

/**
 * How often the leader sends to a follower that a majority does not need: once per interval, after a burst. See "Spare followers" in
 * {@code docs/design/architecture.md}.
 */
final class Pace {
    /** After a quiet time, this many turns come without a delay. */
    static final int BURST = 16;

    private static final int COMMIT_DELAYS_PER_INTERVAL = 5;
    private static final int INTERVALS_PER_HEARTBEAT = 4;

    private final long intervalNanos;
    private long turnNanos = Long.MIN_VALUE;
    private long liftedUntilNanos = Long.MIN_VALUE;

    Pace(RaftConfig config) {
        long longest = config.heartbeatNanos() / INTERVALS_PER_HEARTBEAT;
        this.intervalNanos = Math.min(longest / COMMIT_DELAYS_PER_INTERVAL, config.commitDelayNanos()) * COMMIT_DELAYS_PER_INTERVAL;
    }

    /** Takes the next turn if it has come. */
    boolean takeTurn(long now) {
        if (now < turnNanos) {
            return now < liftedUntilNanos;
        }
        // All turns are at multiples of the interval, so that one timer serves any number of followers.
        long begun = now - Math.floorMod(now, Math.max(1, intervalNanos));
        turnNanos = Math.max(turnNanos, begun - (BURST - 1) * intervalNanos) + intervalNanos;
        return true;
    }

    long turnNanos() {
        return turnNanos;
    }

    void liftUntil(long nanos) {
        liftedUntilNanos = nanos;
    }
}
