package io.canvass.kv.node.replication;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a refused write waits for the leader to recover or hand over. The time limits are shared by all writes of a
 * node, so a lasting shortage is reported at once. Any thread may call it; a race moves a limit only by a moment.
 */
final class LeaderPatience {
    /** A leader that has completed no forwarded write for this long is stalled, and not merely busy. */
    static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** The time for a handover, or for working off the writes that queued up during a stall. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Delays delays;
    private volatile long epoch;
    private volatile long recoveredNanos;
    private volatile OptionalLong waitingSinceNanos = OptionalLong.empty();
    private volatile OptionalLong shortSinceNanos = OptionalLong.empty();

    LeaderPatience(Delays delays) {
        this.delays = delays;
    }

    /** A write is about to go to the leader of this epoch. */
    void forwarding(long leaderEpoch) {
        if (leaderEpoch > epoch) {
            recoveredNanos = delays.nanoTime();
            shortSinceNanos = OptionalLong.empty();
            epoch = leaderEpoch;
        }
        if (waitingSinceNanos.isEmpty()) {
            waitingSinceNanos = OptionalLong.of(delays.nanoTime());
        }
    }

    /** A forwarded write was applied. */
    void applied() {
        if (isStalled()) {
            recoveredNanos = delays.nanoTime();
        }
        waitingSinceNanos = OptionalLong.empty();
    }

    /** The leader accepted a write that needs space. */
    void hasSpace() {
        shortSinceNanos = OptionalLong.empty();
    }

    /** Whether a stall or a failover explains a full queue. */
    boolean waitsForQueue() {
        return isStalled() || delays.nanoTime() - recoveredNanos < PATIENCE_NANOS;
    }

    /** Called when the leader reports that its own disk is low. Returns whether it may still hand over. */
    boolean waitsForSpace() {
        long now = delays.nanoTime();
        long since = shortSinceNanos.orElse(now);
        shortSinceNanos = OptionalLong.of(since);
        return now - since < PATIENCE_NANOS;
    }

    private boolean isStalled() {
        long now = delays.nanoTime();
        return now - waitingSinceNanos.orElse(now) >= STALL_NANOS;
    }
}
