package io.canvass.kv.node.support.tasks;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.canvass.raft.system.ListeningClock;
import org.jspecify.annotations.Nullable;

/** The {@link ListeningClock} for a port's client timeouts. It follows real time until the port opens. Thread-safe. */
public class ClientClock {
    private volatile @Nullable ListeningClock listening;

    /**
     * From now on, time counts only while all these threads run tasks, or the port has no connection.
     *
     * @param hasConnections is called on the ticker's thread
     */
    public void follow(ScheduledExecutorService ticker, List<? extends Executor> readers, BooleanSupplier hasConnections) {
        listening = ListeningClock.of(ticker, readers, hasConnections);
    }

    /** Call this for each new connection, once it counts among the port's connections. */
    public void connected() {
        ListeningClock clock = listening;
        if (clock != null) {
            clock.resume();
        }
    }

    /** Compare the result only with others of this clock. */
    public long nanos() {
        return at(System.nanoTime());
    }

    /** Like {@link #nanos}, for a caller that has just read the real time. */
    public long at(long nowNanos) {
        ListeningClock clock = listening;
        return clock == null ? nowNanos : clock.at(nowNanos);
    }

    /** Runs the task on the loop when this clock has advanced by the delay, unless the result is cancelled first. */
    public Future<?> after(Duration delay, ScheduledExecutorService loop, Runnable task) {
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        runAt(nanos() + delay.toNanos(), loop, task, timer);
        return timer;
    }

    private void runAt(long dueNanos, ScheduledExecutorService loop, Runnable task, CompletableFuture<Boolean> timer) {
        // The minimum keeps the loop from spinning if the clock stops just before the due time.
        long waitNanos = Math.max(dueNanos - nanos(), ListeningClock.PERIOD_NANOS);
        Future<?> next = loop.schedule(() -> {
            if (nanos() - dueNanos < 0) {
                runAt(dueNanos, loop, task, timer);
            } else if (timer.complete(true)) {
                task.run();
            }
        }, waitNanos, TimeUnit.NANOSECONDS);
        Future<?> _ = timer.exceptionally(_ -> next.cancel(false));
    }
}
