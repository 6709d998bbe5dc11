package io.canvass.raft.transport;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The single thread that opens and closes connections and runs their timers. Its tasks must not block. */
final class DialLoop {
    private static final Logger LOG = LoggerFactory.getLogger(DialLoop.class);

    private final ScheduledThreadPoolExecutor executor;

    DialLoop(String threadName) {
        executor = new ScheduledThreadPoolExecutor(
                1, task -> Thread.ofPlatform().daemon().name(threadName).unstarted(task));
        executor.setRemoveOnCancelPolicy(true);
    }

    /** Does nothing after the loop is closed. */
    void execute(Runnable task) {
        try {
            executor.execute(() -> run(task));
        } catch (RejectedExecutionException e) {
            // The loop is closed, so there is nothing left to dial.
        }
    }

    /** Does nothing after the loop is closed. */
    Future<?> schedule(Runnable task, long delayNanos) {
        try {
            return executor.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return new FutureTask<>(task, Boolean.FALSE);
        }
    }

    /** Logs a task's exception, which the executor would otherwise swallow. */
    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("Internal transport error; the affected connection may stay down until the next configuration"
                    + " change", e);
        }
    }

    /** Runs a final task and then stops the thread. The timeout applies to each of the two steps. */
    void close(Runnable last, long timeoutNanos) {
        Future<?> done;
        try {
            done = executor.submit(() -> run(last));
        } catch (RejectedExecutionException e) {
            return;
        }
        try {
            done.get(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Connections to peers did not close in time; stopping their threads anyway", e);
        }
        executor.shutdownNow();
        try {
            executor.awaitTermination(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
