package io.canvass.kv.node.support.tasks;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

import io.canvass.raft.runtime.Host;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scheduler with one daemon thread, which logs whatever a {@link Runnable} throws and keeps a periodic task running. The JDK's
 * scheduler would store the exception in a future that nothing reads, and never run the task again.
 */
public final class GuardedScheduler extends AbstractExecutorService implements ScheduledExecutorService {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedScheduler.class);

    private final Host host;
    private final String name;
    private final ScheduledExecutorService loop;
    private final Map<Duration, List<Runnable>> ticks = new ConcurrentHashMap<>();

    /** For the APIs and the metrics, which the simulator does not run. */
    public GuardedScheduler(String threadName) {
        this(Host.SYSTEM, threadName);
    }

    public GuardedScheduler(Host host, String threadName) {
        this.host = host;
        this.name = threadName;
        this.loop = host.newLoop(threadName);
    }

    /** The source of this scheduler's time. */
    public Host host() {
        return host;
    }

    /** Runs the task once, unless it is cancelled or this scheduler stops first. */
    public Future<?> after(long nanos, Runnable task) {
        try {
            return schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            return new CompletableFuture<>();
        }
    }

    /** Repeats the task until this scheduler stops. Tasks with the same period share one wake-up, so none of them may block. */
    public void every(Duration period, Runnable task) {
        ticks.computeIfAbsent(period, _ -> {
            List<Runnable> tasks = new CopyOnWriteArrayList<>();
            var _ = loop.scheduleWithFixedDelay(
                    () -> tasks.forEach(Runnable::run), period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
            return tasks;
        }).add(new Guarded(task));
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(new Guarded(task));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return loop.schedule(new Guarded(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return loop.schedule(task, delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return loop.scheduleWithFixedDelay(new Guarded(task), first, delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        return loop.scheduleAtFixedRate(new Guarded(task), first, period, unit);
    }

    @Override
    public void shutdown() {
        loop.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return loop.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return loop.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return loop.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return loop.awaitTermination(timeout, unit);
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
