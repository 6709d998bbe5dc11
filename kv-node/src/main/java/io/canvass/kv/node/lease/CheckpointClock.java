package io.canvass.kv.node.lease;

import java.util.concurrent.TimeUnit;

import io.canvass.kv.store.CheckpointTime;

/**
 * Converts between this node's monotonic clock and the lease time, which passes from leader to leader in checkpoints.
 *
 * <p>A new leader continues from the last checkpoint, plus the time since it applied that checkpoint. The checkpoint
 * was proposed before that, so the lease time never gains on an earlier leader's clock, and no recorded deadline comes
 * early. A change of leader loses only the time that one entry took to arrive. A node that has just started can also
 * lose the time since the last checkpoint, so a leader checkpoints the more often, the shorter it has led.
 *
 * <p>Not thread-safe.
 */
final class CheckpointClock {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int INTERVALS_PER_EPOCH = 24;
    /** After a longer silence there is no leader, or it is stalled. The lease time then stops. */
    private static final long MAX_SILENCE_NANOS = MAX_INTERVAL_NANOS + TimeUnit.SECONDS.toNanos(1);

    private CheckpointTime stored = new CheckpointTime(0, 0);
    private long storedNanos;
    private long ledMillis;
    private long ledNanos;
    /** When the last checkpoint was proposed or applied. */
    private long lastNanos;

    /** Records the time of a checkpoint that was just applied or loaded. */
    void reached(CheckpointTime time, long nowNanos) {
        stored = time;
        storedNanos = nowNanos;
        lastNanos = nowNanos;
    }

    /** Fixes the conversion for an epoch. Call it after all checkpoints of earlier epochs. */
    void lead(long nowNanos) {
        long silenceNanos = Math.clamp(nowNanos - storedNanos, 0, MAX_SILENCE_NANOS);
        ledMillis = stored.millis() + TimeUnit.NANOSECONDS.toMillis(silenceNanos);
        ledNanos = nowNanos;
        lastNanos = nowNanos - silenceNanos;
    }

    boolean isValid(long deadlineMillis) {
        return deadlineMillis > stored.voidUntilMillis();
    }

    boolean isDue(long nowNanos) {
        long intervalNanos = (nowNanos - ledNanos) / INTERVALS_PER_EPOCH;
        return nowNanos - lastNanos >= Math.clamp(intervalNanos, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
    }

    void proposed(long nowNanos) {
        lastNanos = nowNanos;
    }

    /** Rounds down, but not below the start of the epoch. */
    long millis(long nanos) {
        return ledMillis + TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos - ledNanos));
    }

    long nanos(long millis) {
        return ledNanos + TimeUnit.MILLISECONDS.toNanos(millis - ledMillis);
    }
}
