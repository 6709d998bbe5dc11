package io.canvass.client;

import java.util.concurrent.ForkJoinTask;

import org.jspecify.annotations.Nullable;

/** The thread of a blocking call. It would only wait, so it makes the first attempt itself, which saves two context switches. */
final class CallerThread {
    /** Accepts nothing. */
    static final CallerThread NONE = new CallerThread(null);

    private final @Nullable Thread thread;
    // Only that thread uses these.
    private Runnable attempt = () -> {};
    private boolean free = true;

    private CallerThread(@Nullable Thread thread) {
        this.thread = thread;
    }

    /** A fork-join pool replaces a thread that waits for a future, but not one that waits for a socket. */
    static CallerThread current() {
        return ForkJoinTask.inForkJoinPool() ? NONE : new CallerThread(Thread.currentThread());
    }

    /** Returns whether {@link #run} will run the task. */
    boolean accept(Runnable task) {
        if (!Thread.currentThread().equals(thread) || !free) {
            return false;
        }
        free = false;
        attempt = task;
        return true;
    }

    /** Call it once the call has started, and without holding the call's lock. */
    void run() {
        free = false;
        attempt.run();
    }
}
