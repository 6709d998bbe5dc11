package io.canvass.client;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The client's timer. Unlike the JDK's scheduler, it logs whatever a task throws, and keeps a periodic task running. */
final class GuardedTimer extends ScheduledThreadPoolExecutor {
    GuardedTimer() {
        super(1, task -> Calls.daemon("canvass-client-timer", task));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(guarded(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return super.scheduleWithFixedDelay(guarded(task), first, delay, unit);
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                report(e);
            }
        };
    }

    static void report(Throwable failure) {
        System.getLogger(GuardedTimer.class.getName()).log(System.Logger.Level.ERROR, "A background task of the client failed", failure);
    }
}
