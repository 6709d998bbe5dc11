package io.canvass.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Renews a lock or lease, and detects its loss. The TTL is measured from when the last successful renewal was sent, so the lock
 * or lease expires in the client before it expires in the store. Thread-safe.
 */
final class Renewal {
    private static final int RENEWALS_PER_TTL = 3;
    private static final int RETRIES_PER_TTL = 10;

    private final Calls calls;
    private final long ttlNanos;
    private final Function<Duration, CompletableFuture<Boolean>> renew;
    // Guarded by this.
    private long validUntilNanos;
    private boolean over;
    private boolean lost;
    private final List<Runnable> listeners = new ArrayList<>();

    /**
     * @param sentNanos when the granting request was sent
     * @param renew gets the remaining time, and returns false if the lock or lease is lost
     */
    Renewal(Calls calls, Duration ttl, long sentNanos, Function<Duration, CompletableFuture<Boolean>> renew) {
        this.calls = calls;
        this.ttlNanos = ttl.toNanos();
        this.renew = renew;
        this.validUntilNanos = sentNanos + ttlNanos;
    }

    Renewal start() {
        long untilNext = validUntilNanos - ttlNanos + ttlNanos / RENEWALS_PER_TTL - System.nanoTime();
        after(untilNext, this::renew);
        after(validUntilNanos - System.nanoTime(), this::checkTime);
        return this;
    }

    private void after(long nanos, Runnable task) {
        try {
            ScheduledFuture<?> unused = calls.timer().schedule(task, Math.max(0, nanos), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            end(true);
        }
    }

    synchronized boolean isValid() {
        return !over && validUntilNanos - System.nanoTime() > 0;
    }

    /** The listener is called once, immediately if the loss has already happened. */
    void onLost(Runnable listener) {
        synchronized (this) {
            if (!lost) {
                listeners.add(listener);
                return;
            }
        }
        calls.execute(listener);
    }

    /** Stops renewing without reporting a loss. */
    void stop() {
        end(false);
    }

    private void renew() {
        if (!isValid()) {
            return;
        }
        long sentNanos = System.nanoTime();
        CompletableFuture<?> unused = attempt().whenComplete((held, failure) -> {
            if (failure != null) {
                after(ttlNanos / RETRIES_PER_TTL, this::renew);
            } else if (held) {
                extend(sentNanos);
            } else {
                end(true);
            }
        });
    }

    /** An exception, such as one from the application's token supplier, must not end the renewals. */
    private CompletableFuture<Boolean> attempt() {
        try {
            return renew.apply(left());
        } catch (RuntimeException | Error e) {
            GuardedTimer.report(e);
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized Duration left() {
        return Duration.ofNanos(Math.max(1, validUntilNanos - System.nanoTime()));
    }

    private void extend(long sentNanos) {
        synchronized (this) {
            if (!isValid()) {
                // The application may already have seen the lock or lease expire, so a late renewal must not revive it.
                return;
            }
            validUntilNanos = sentNanos + ttlNanos;
        }
        after(sentNanos + ttlNanos / RENEWALS_PER_TTL - System.nanoTime(), this::renew);
    }

    private void checkTime() {
        synchronized (this) {
            if (over) {
                return;
            }
        }
        if (isValid()) {
            after(left().toNanos(), this::checkTime);
        } else {
            end(true);
        }
    }

    private void end(boolean byLoss) {
        List<Runnable> called;
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
            lost = byLoss;
            called = byLoss ? List.copyOf(listeners) : List.of();
        }
        called.forEach(calls::execute);
    }
}
