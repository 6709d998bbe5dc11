package io.canvass.raft.runtime;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Real threads, with a clock that can run ten times slower. Thread-safe. */
final class SlowableHost implements Host {
    private static final int SLOW = 10;
    /** A waiting thread notices a change of the speed within this time. */
    private static final long LONGEST_PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final long originMillis = SYSTEM.currentTimeMillis();
    private final long originNanos = SYSTEM.nanoTime();
    private long realNanos = originNanos;
    private long shownNanos = originNanos;
    private volatile int divisor = 1;

    synchronized void setSlow(boolean slow) {
        shownNanos = nanoTime();
        realNanos = SYSTEM.nanoTime();
        divisor = slow ? SLOW : 1;
    }

    @Override
    public synchronized long nanoTime() {
        return shownNanos + (SYSTEM.nanoTime() - realNanos) / divisor;
    }

    @Override
    public long currentTimeMillis() {
        return originMillis + TimeUnit.NANOSECONDS.toMillis(nanoTime() - originNanos);
    }

    @Override
    public RandomGenerator random() {
        return SYSTEM.random();
    }

    @Override
    public Thread newThread(String name, Runnable task) {
        return SYSTEM.newThread(name, task);
    }

    @Override
    public void parkNanos(long nanos) {
        SYSTEM.parkNanos(Math.min(Math.min(nanos, LONGEST_PARK_NANOS) * divisor, LONGEST_PARK_NANOS));
    }
}
