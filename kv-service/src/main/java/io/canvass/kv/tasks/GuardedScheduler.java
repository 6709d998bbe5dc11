package io.canvass.kv.tasks;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scheduler with one daemon thread, which logs whatever a {@link Runnable} throws and keeps a periodic task running. The JDK's
 * scheduler would store the exception in a future that nothing reads, and never run the task again.
 */
public final class GuardedScheduler extends ScheduledThreadPoolExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedScheduler.class);

    private final String name;

    public GuardedScheduler(String threadName) {
        super(1, Thread.ofPlatform().name(threadName).daemon().factory());
        name = threadName;
    }

    /** {@link #execute} also calls this method. */
    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(new Guarded(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return super.scheduleWithFixedDelay(new Guarded(task), first, delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        return super.scheduleAtFixedRate(new Guarded(task), first, period, unit);
    }

    private final class Guarded implements Runnable {
        private final Runnable task;
        private long failures;

        Guarded(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            try {
                task.run();
                failures = 0;
            } catch (RuntimeException | Error e) {
                // A task that fails on every run must not flood the log, so only failures 1, 2, 4, 8 and so on are logged.
                if (Long.bitCount(++failures) == 1) {
                    LOG.error("A background task on thread {} failed (failure {} in a row)", name, failures, e);
                }
            }
        }
    }
}
