package io.canvass.raft.transport;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** Limits the steps with which callers open a connection or a stream. All callers share one {@link GrowingLimit}. Thread-safe. */
final class Deadlines {
    private final EventLoops loops;
    private final Duration first;
    private final GrowingLimit limit;
    private final BooleanSupplier crowded;

    /** @param crowded whether places are scarce. Callers then get no extra time, because silent ones would hold them longer */
    Deadlines(EventLoops loops, Duration first, BooleanSupplier crowded) {
        this.loops = loops;
        this.first = first;
        this.limit = new GrowingLimit(first, loops::listeningNanos);
        this.crowded = crowded;
    }

    /** Runs the task on that thread when the time is up. Cancel the result when the step has ended. */
    Future<?> start(Executor thread, Runnable expire) {
        long limitNanos = crowded.getAsBoolean() ? first.toNanos() : limit.nanos();
        return loops.afterListening(limitNanos, thread, () -> {
            limit.ranOut(limitNanos);
            expire.run();
        });
    }
}
