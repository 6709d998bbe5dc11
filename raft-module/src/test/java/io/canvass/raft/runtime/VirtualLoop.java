package io.canvass.raft.runtime;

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
    private long made;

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
            long waitNanos = timers.isEmpty() ? TimeUnit.HOURS.toNanos(1) : timers.element().getDelay(TimeUnit.NANOSECONDS);
            if (waitNanos <= 0) {
                timers.remove().run();
            } else {
                wakeup.await(this::isShutdown, waitNanos);
            }
        }
    }

    /** The tasks and timers that wait. */
    public int waiting() {
        return tasks.size() + timers.size();
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wakeup.signal();
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return new Timer(task, 0).in(unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return new Timer(task, unit.toNanos(delay)).in(unit.toNanos(first));
    }

    @Override
    protected void terminated() {
        wakeup.signal();
    }

    private final class Timer extends FutureTask<Boolean> implements ScheduledFuture<Boolean> {
        private final long number = made++;
        private final long periodNanos;
        private long dueNanos;

        Timer(Runnable task, long periodNanos) {
            super(task, true);
            this.periodNanos = periodNanos;
        }

        Timer in(long nanos) {
            dueNanos = clock.getAsLong() + Math.min(nanos, Long.MAX_VALUE / 2);
            timers.add(this);
            if (this.equals(timers.peek())) {
                wakeup.signal();
            }
            return this;
        }

        @Override
        public void run() {
            if (periodNanos == 0) {
                super.run();
            } else if (runAndReset()) {
                var _ = in(periodNanos);
            }
        }

        @Override
        protected void done() {
            if (isCancelled()) {
                timers.remove(this);
            }
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - clock.getAsLong(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            Timer timer = (Timer) other;
            return dueNanos != timer.dueNanos ? Long.compare(dueNanos, timer.dueNanos) : Long.compare(number, timer.number);
        }
    }
}
