package io.canvass.raft.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** An event loop in virtual time. Like Netty's, it runs the queued tasks before it looks at its timers. One thread runs at a time. */
public final class VirtualLoop extends ScheduledThreadPoolExecutor {
    private final LongSupplier clock;
    private final Wakeup wakeup;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Timer> timers = new PriorityQueue<>();

    /** The superclass gets no tasks, and only records the shutdown. */
    public VirtualLoop(VirtualHost host, String name, LongSupplier clock) {
        super(0);
        this.clock = clock;
        this.wakeup = new Wakeup(host);
        host.newThread(name, this::run).start();
    }

    private void run() {
        while (!isShutdown()) {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
            timers.removeIf(Timer::isCancelled);
            long waitNanos = timers.isEmpty() ? TimeUnit.HOURS.toNanos(1) : timers.element().getDelay(TimeUnit.NANOSECONDS);
            if (waitNanos <= 0) {
                timers.remove().run();
            } else {
                wakeup.await(this::isShutdown, waitNanos);
            }
        }
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wakeup.signal();
    }

    /** Only for the loop's own thread. */
    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        Timer timer = new Timer(task, clock.getAsLong() + unit.toNanos(delay));
        timers.add(timer);
        return timer;
    }

    @Override
    protected void terminated() {
        wakeup.signal();
    }

    private final class Timer extends FutureTask<Boolean> implements ScheduledFuture<Boolean> {
        private final long dueNanos;

        Timer(Runnable task, long dueNanos) {
            super(task, true);
            this.dueNanos = dueNanos;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(Duration.ofNanos(dueNanos - clock.getAsLong()));
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(dueNanos, ((Timer) other).dueNanos);
        }
    }
}
