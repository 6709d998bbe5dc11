package io.canvass.raft.runtime;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Decides when the {@link CoreLoop} makes its next pass on a thread that may also serve sockets: after an event, or at
 * a deadline.
 *
 * <p>Work for those sockets can delay a pass. That does not count against a peer, because the listening clock stands
 * still while this thread is late.
 */
final class PassScheduler {
    /** What a pass returns when it was the last. */
    static final long ENDED = Long.MIN_VALUE;

    /** A timer that is due within this time follows the deadline in both directions. */
    private static final long SOON_NANOS = 20_000_000;

    private final ScheduledExecutorService loop;
    private final Inbox inbox;
    private final LongSupplier pass;
    private final Host host;
    private final Wakeup ending;
    private volatile boolean ended;
    /** Whether a pass is queued, is running, or will be followed by {@link #rest}. */
    private final AtomicBoolean busy = new AtomicBoolean();

    // Only the loop uses these.
    private long deadlineNanos;
    private long timerNanos;
    private @Nullable Future<?> timer;

    /** @param pass handles the events in the inbox, and returns how long the next pass may wait for another one */
    PassScheduler(ScheduledExecutorService loop, Inbox inbox, Host host, LongSupplier pass) {
        this.loop = loop;
        this.inbox = inbox;
        this.host = host;
        this.ending = new Wakeup(host);
        this.pass = pass;
    }

    /** Returns after the last pass, after one that throws, or when the loop's thread has ended. */
    void run() {
        inbox.signalWith(this::wake);
        wake();
        // An executor does not report that it has dropped its tasks.
        while (!ended && !loop.isTerminated()) {
            ending.await(() -> ended, TimeUnit.SECONDS.toNanos(1));
        }
    }

    private void wake() {
        if (!busy.get() && busy.compareAndSet(false, true)) {
            try {
                loop.execute(this::pass);
            } catch (RejectedExecutionException _) {
                // The loop is ending, so run() returns.
            }
        }
    }

    private void pass() {
        long waitNanos = ENDED;
        try {
            waitNanos = pass.getAsLong();
        } finally {
            if (waitNanos == ENDED) {
                ended = true;
                ending.signal();
            } else {
                deadlineNanos = host.nanoTime() + waitNanos;
                // The loop serves its sockets first, so that a stream of local requests cannot keep the peers' messages out.
                Future<?> _ = loop.schedule(this::rest, 0, TimeUnit.NANOSECONDS);
            }
        }
    }

    private void rest() {
        busy.set(false);
        long waitNanos = deadlineNanos - host.nanoTime();
        if (waitNanos <= 0 || !inbox.isEmpty()) {
            wake();
        } else if (timer == null || deadlineNanos - timerNanos < 0 || timerNanos - host.nanoTime() < SOON_NANOS) {
            // A distant timer that is too early stays, because a rare empty pass costs less than a new timer after every pass.
            if (timer != null) {
                timer.cancel(false);
            }
            timerNanos = deadlineNanos;
            timer = loop.schedule(this::expire, waitNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void expire() {
        timer = null;
        wake();
    }
}
