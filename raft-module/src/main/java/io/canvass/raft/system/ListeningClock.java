package io.canvass.raft.system;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/**
 * The clock for timeouts of peers and clients. Time in which this node could not read its input does not count.
 *
 * <p>The thread that reads the input ticks the clock. If a tick is late, because of a pause, a lack of CPU or a long
 * task, the clock stands still until the tick comes. Each tick still adds some time, so on a slow node every timeout
 * comes later, but does come.
 *
 * <p>A safety check needs real time instead, such as the age of a leader lease or a pre-vote grant. A timeout for the
 * ticking thread itself needs real time too, or a clock that another thread ticks. Thread-safe.
 */
public final class ListeningClock {
    /** The usual time between two ticks. */
    public static final long PERIOD_NANOS = 100_000_000;

    /** The clock waits at most this many ticks for an event loop. A loop that hangs must not prevent all timeouts. */
    private static final int MAX_SKIPPED_TICKS = 30;

    /** @param limitNanos the most time that counts until the next tick */
    private record Tick(long realNanos, long listenedNanos, long limitNanos) {}

    private final long maxGapNanos;
    private volatile Tick last;
    private volatile @Nullable Ticker ticker;

    /**
     * @param periodNanos the longest time between two ticks of a thread that is not late. A longer gap counts as at
     *     most one and a half periods
     * @param nowNanos the real time, at which this clock starts too
     */
    public ListeningClock(long periodNanos, long nowNanos) {
        maxGapNanos = periodNanos + periodNanos / 2;
        last = new Tick(nowNanos, nowNanos, maxGapNanos);
    }

    /**
     * A clock based on {@link System#nanoTime} that runs only while all these event loops do. It ticks until
     * {@code first} ends.
     */
    public static ListeningClock of(ScheduledExecutorService first, List<? extends Executor> others) {
        return of(first, others, () -> true);
    }

    /**
     * Like {@link #of(ScheduledExecutorService, List)}, but while no peer or client is connected, the clock is idle: it
     * follows real time, and wakes no loop. Call {@link #resume} after one has connected.
     *
     * @param hasParties whether any peer or client is connected; called on the first loop
     */
    public static ListeningClock of(ScheduledExecutorService first, List<? extends Executor> others, BooleanSupplier hasParties) {
        ListeningClock clock = new ListeningClock(PERIOD_NANOS, System.nanoTime());
        clock.ticker = clock.new Ticker(first, others, hasParties);
        clock.resume();
        return clock;
    }

    /** Starts ticking again, if the clock is idle. */
    public void resume() {
        Ticker own = ticker;
        if (own != null) {
            own.resume();
        }
    }

    /** Records that the node listens at this real time. Call it from one thread at a time. */
    public void tick(long nowNanos) {
        last = new Tick(nowNanos, at(nowNanos), maxGapNanos);
    }

    /** This clock's time at the given, current real time. Only differences between two results have a meaning. */
    public long at(long nowNanos) {
        Tick tick = last;
        return tick.listenedNanos() + Math.clamp(nowNanos - tick.realNanos(), 0, tick.limitNanos());
    }

    /** Ticks if the other loops have each run a task since the last tick. */
    private final class Ticker implements Runnable {
        private final ScheduledExecutorService first;
        private final List<Executor> loops;
        private final BooleanSupplier hasParties;
        private final AtomicInteger awaited = new AtomicInteger();
        private int skipped;
        /** Null while the clock is idle. Guarded by this. */
        private @Nullable Future<?> ticks;

        Ticker(ScheduledExecutorService first, List<? extends Executor> loops, BooleanSupplier hasParties) {
            this.first = first;
            this.loops = List.copyOf(loops);
            this.hasParties = hasParties;
        }

        synchronized void resume() {
            if (ticks == null) {
                try {
                    ticks = first.scheduleWithFixedDelay(this, PERIOD_NANOS, PERIOD_NANOS, TimeUnit.NANOSECONDS);
                    tick(System.nanoTime());
                } catch (RejectedExecutionException _) {
                    // The loop is shutting down, and its connections close with it.
                }
            }
        }

        /** Checks under the lock, so that a new connection is either seen here or resumes the clock. */
        private synchronized boolean rests() {
            if (ticks == null || hasParties.getAsBoolean()) {
                return false;
            }
            ticks.cancel(false);
            ticks = null;
            long nowNanos = System.nanoTime();
            last = new Tick(nowNanos, at(nowNanos), Long.MAX_VALUE);
            return true;
        }

        @Override
        public void run() {
            if (rests()) {
                return;
            }
            if (awaited.get() == 0) {
                skipped = 0;
                loops.forEach(this::await);
            } else if (skipped < MAX_SKIPPED_TICKS) {
                skipped++;
                return;
            }
            tick(System.nanoTime());
        }

        private void await(Executor loop) {
            awaited.incrementAndGet();
            try {
                loop.execute(awaited::decrementAndGet);
            } catch (RejectedExecutionException _) {
                awaited.decrementAndGet();
            }
        }
    }
}
