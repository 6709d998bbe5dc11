package io.canvass.raft.runtime;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Input;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftCore;

/**
 * A node's one source of time, threads and chance. Production uses {@link #SYSTEM}. The simulator runs one thread at a
 * time in virtual time, so that a run can be repeated exactly.
 *
 * <p>Code that has a host may therefore wait for a limited time only through it. It may wait without a limit with
 * {@link LockSupport#park} or {@code java.util.concurrent}, but never while it holds a monitor that others need.
 */
public interface Host {
    Host SYSTEM = new Host() {
        // The JDK seeds its own generators from the clock, which nodes that start together may share.
        private final long salt = new SecureRandom().nextLong();
        private final RandomGenerator random = () -> ThreadLocalRandom.current().nextLong() ^ salt;

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Thread newThread(String name, Runnable task) {
            return Thread.ofPlatform().name(name).daemon(true).unstarted(task);
        }

        @Override
        public void parkNanos(long nanos) {
            LockSupport.parkNanos(nanos);
        }
    };

    /** Like {@link System#nanoTime}. */
    long nanoTime();

    /** Like {@link System#currentTimeMillis}. */
    long currentTimeMillis();

    /** A generator for any thread, but not for secrets. Nodes that start together get different sequences. */
    RandomGenerator random();

    /** Creates a daemon thread without starting it. */
    Thread newThread(String name, Runnable task);

    /** Runs the task on a new virtual thread. */
    default void execute(Runnable task) {
        Thread.startVirtualThread(task);
    }

    /** Creates an executor with one thread, whose delays follow this host's clock. */
    default ScheduledExecutorService newLoop(String name) {
        return new GuardedScheduler(task -> newThread(name, task));
    }

    /** Like {@link LockSupport#parkNanos(long)}. May return early. */
    void parkNanos(long nanos);

    /** Like {@link Thread#sleep(Duration)}. */
    default void sleep(Duration time) throws InterruptedException {
        long endNanos = nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = endNanos - nanoTime()) {
            parkNanos(left);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    /** Like {@link Semaphore#tryAcquire(int, long, TimeUnit)}. */
    default boolean tryAcquire(Semaphore from, int permits, long nanos) throws InterruptedException {
        return from.tryAcquire(permits, nanos, TimeUnit.NANOSECONDS);
    }

    /** Like {@link Future#get(long, TimeUnit)}. */
    default <T> T get(Future<T> future, long nanos) throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(nanos, TimeUnit.NANOSECONDS);
    }

    /** Starts the core. The simulator checks its invariants here and in {@link #step}. */
    default Outcome start(RaftCore core, long nowNanos) {
        return core.start(nowNanos);
    }

    default Outcome step(RaftCore core, Input input) {
        return core.step(input);
    }
}
