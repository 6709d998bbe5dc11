package io.canvass.kv.service;

import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.tasks.GuardedScheduler;
import org.springframework.stereotype.Component;

/** The thread that times waits. Its tasks must not block. Thread-safe. */
@Component
public final class Timers implements AutoCloseable {
    private final GuardedScheduler scheduler = new GuardedScheduler("kv-waits");

    Timers() {
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Runs the task once, unless it is cancelled or the node stops first. */
    public Future<?> after(long nanos, Runnable task) {
        return scheduler.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
