package io.canvass.kv.node.replication;

/** The timers of replication: one for each request, of which almost none is reached. */
interface Delays {
    /** Like {@link System#nanoTime}. */
    long nanoTime();

    /** Runs a task soon, on a thread that may call into gRPC. */
    void execute(Runnable task);

    /** Runs a short task after at least this delay, unless it is cancelled first. */
    Delayed after(long nanos, Runnable task);

    /** A scheduled task. */
    @FunctionalInterface
    interface Delayed {
        /** Has no effect once the task has started. */
        void cancel();

        Delayed NONE = () -> {};
    }
}
