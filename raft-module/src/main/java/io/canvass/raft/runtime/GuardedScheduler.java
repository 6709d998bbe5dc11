package io.canvass.raft.runtime;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;

import org.jspecify.annotations.Nullable;

/** A scheduler with one thread. Unlike the JDK's, it passes what a task throws to that thread's handler of uncaught exceptions. */
final class GuardedScheduler extends ScheduledThreadPoolExecutor {
    GuardedScheduler(ThreadFactory threads) {
        super(1, threads);
        setRemoveOnCancelPolicy(true);
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
        if (task instanceof Future<?> result && result.state() == Future.State.FAILED) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), result.exceptionNow());
        }
    }
}
