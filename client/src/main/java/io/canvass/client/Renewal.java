package io.canvass.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Renews a lock or lease, and reports its loss. The TTL is measured from when the last successful renewal was sent, and the loss
 * is reported when a fifth of it is left. The holder has that time to stop before the store lets another one begin. Thread-safe.
 */
final class Renewal {
    private static final int RENEWALS_PER_TTL = 4;
    private static final int RETRIES_PER_TTL = 10;
    private static final int NOTICES_PER_TTL = 5;

    private final Calls calls;
    private final long requestedTtlNanos;
    private final Function<Duration, CompletableFuture<Boolean>> renew;
    private final Supplier<CompletableFuture<?>> removal;
    // Guarded by this.
    /** Set by {@link #outlastOutages}. */
    private @Nullable Consumer<Boolean> outages;
    /** Set by {@link #suspendInOutages}. */
    private @Nullable Consumer<Boolean> suspensions;
    private boolean suspended;
    private boolean toldSuspended;
    /** The calls of {@link #suspensions}, which run one after the other. */
    private CompletableFuture<?> told = CompletableFuture.completedFuture(true);
    private long renewedNanos;
    /** The TTL that counts from {@link #renewedNanos}, and that of the renewal in flight. */
    private volatile long ttlNanos;
    private long nextTtlNanos;
    /** Whether the renewals have ended. */
    private boolean over;
    /** Whether the holder must stop. While the client closes, the renewals go on for some time after that. */
    private boolean lost;
    private final List<Runnable> listeners = new ArrayList<>();
    private boolean listenerCalled;
    private int runningListeners;
    private @Nullable Thread holder;
    private Future<?> nextRenewal = CompletableFuture.completedFuture(true);
    private Future<?> nextCheck = nextRenewal;
    private long dueNanos;
    private boolean inFlight;
    /** Whether the next renewal is due as soon as the one in flight has ended. */
    private boolean hurried;

    /**
     * @param sentNanos when the granting request was sent
     * @param renew gets the remaining time, and returns false if the lock or lease is lost
     * @param removal ends the lock or lease in the store
     */
    Renewal(Calls calls, Duration ttl, long sentNanos, Function<Duration, CompletableFuture<Boolean>> renew,
            Supplier<CompletableFuture<?>> removal) {
        this.removal = removal;
        this.calls = calls;
        this.requestedTtlNanos = ttl.toNanos();
        this.ttlNanos = requestedTtlNanos;
        this.nextTtlNanos = requestedTtlNanos;
        this.renew = renew;
        this.renewedNanos = sentNanos;
    }

    synchronized Renewal start() {
        calls.heartbeat().add(this);
        renewAt(renewedNanos + ttlNanos / RENEWALS_PER_TTL);
        if (outages == null) {
            checkTime();
        }
        return this;
    }

    /**
     * Renews until the store refuses, for a lease that guards no work. The store may keep it through an outage, and a
     * renewal costs far less than a new lease. Call it before {@link #start}.
     *
     * @param listener learns after each renewal whether the lease is valid
     */
    synchronized void outlastOutages(Consumer<Boolean> listener) {
        outages = listener;
    }

    synchronized boolean outlastsOutages() {
        return outages != null;
    }

    /**
     * Keeps renewing when the time is up, so that the holder can go on if the store has kept the lock. It has no effect
     * once the time is up, because the holder may have seen a loss.
     *
     * @param listener gets true when the work must stop, and false when it may go on
     */
    synchronized void suspendInOutages(Consumer<Boolean> listener) {
        if (suspensions != null) {
            throw new IllegalStateException("The lock already has listeners for a suspension");
        }
        if (isCurrent()) {
            suspensions = listener;
        }
    }

    private synchronized boolean endsWithItsTime() {
        return outages == null && suspensions == null;
    }

    synchronized boolean isRenewing() {
        return endsWithItsTime() ? isCurrent() : !over;
    }

    private synchronized void setSuspended(boolean now) {
        Consumer<Boolean> listener = suspensions;
        if (listener != null && suspended != now && !lost && !over) {
            suspended = now;
            runningListeners++;
            told = told.thenRunAsync(() -> run(() -> {
                if (isNews(now)) {
                    listener.accept(now);
                }
            }), calls::execute);
        }
    }

    /** The lock may have ended, or been suspended again, while the previous listener ran. */
    private synchronized boolean isNews(boolean suspension) {
        boolean news = toldSuspended != suspension && (suspension || isValid());
        toldSuspended = news ? suspension : toldSuspended;
        return news;
    }

    private synchronized void renewAt(long nanos) {
        inFlight = false;
        if (!over) {
            dueNanos = hurried ? System.nanoTime() : nanos;
            hurried = false;
            nextRenewal.cancel(false);
            nextRenewal = after(dueNanos - System.nanoTime(), calls.heartbeat()::wake);
        }
    }

    /** Makes the next renewal due now. */
    synchronized void hurry() {
        hurried = true;
        if (!inFlight) {
            renewAt(System.nanoTime());
        }
    }

    private synchronized void checkTime() {
        if (isCurrent()) {
            nextCheck = after(leftNanos(), this::checkTime);
        } else if (suspensions != null) {
            setSuspended(true);
        } else if (!over) {
            lose();
            // The holder has the rest of the TTL to stop.
            calls.leftovers().removeAfter(renewedNanos + ttlNanos - System.nanoTime(), removal);
        }
    }

    private Future<?> after(long nanos, Runnable task) {
        try {
            return calls.timer().schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            lose();
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized long leftNanos() {
        return renewedNanos + (ttlNanos - ttlNanos / NOTICES_PER_TTL) - System.nanoTime();
    }

    private synchronized boolean isCurrent() {
        return !over && leftNanos() > 0;
    }

    synchronized boolean isValid() {
        return !lost && isCurrent();
    }

    /** Begins the next renewal if half of the time until then has passed. Only the {@link Heartbeat} calls it. */
    void renewIfNear() {
        Consumer<Boolean> listener;
        synchronized (this) {
            if (inFlight || !isRenewing() || dueNanos - System.nanoTime() > ttlNanos / RENEWALS_PER_TTL / 2) {
                return;
            }
            inFlight = true;
            nextRenewal.cancel(false);
            listener = outages;
        }
        long sentNanos = System.nanoTime();
        CompletableFuture<?> unused = attempt().whenComplete((held, failure) -> {
            if (failure == null && held) {
                renewed(sentNanos);
            } else if (failure != null && (isCurrent() || Results.reason(failure) instanceof UnavailableException)) {
                renewAt(System.nanoTime() + Backoff.withJitter(ttlNanos / RETRIES_PER_TTL));
            } else {
                lose();
            }
            if (listener != null && isRenewing()) {
                listener.accept(isCurrent());
            }
        });
    }

    /**
     * The timeout of a renewal. One that outlasts outages may also use the last fifth of the TTL, in which a holder
     * would stop.
     */
    private synchronized long timeoutNanos() {
        if (endsWithItsTime()) {
            return Math.max(1, leftNanos());
        }
        return isCurrent() ? Math.max(0, leftNanos()) + ttlNanos / NOTICES_PER_TTL : calls.timeout().toNanos();
    }

    /** An exception must not end these renewals, or those that share their heartbeat. */
    private CompletableFuture<Boolean> attempt() {
        try {
            return renew.apply(Duration.ofNanos(timeoutNanos()));
        } catch (RuntimeException | Error e) {
            GuardedTimer.report(e);
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Takes the TTL from the answer to the renewal in flight. Any caller with the right to a lock can shorten it. */
    synchronized void renewedFor(Duration ttl) {
        nextTtlNanos = Math.min(requestedTtlNanos, ttl.toNanos());
    }

    private synchronized void renewed(long sentNanos) {
        // The application may already have seen the lock or lease expire, so a late renewal must not revive it.
        if (!isRenewing()) {
            return;
        }
        if (!isCurrent()) {
            // The timer may be late, and the holder may already have seen that the lock was not held.
            setSuspended(true);
        }
        boolean shortened = nextTtlNanos < ttlNanos;
        renewedNanos = sentNanos;
        ttlNanos = nextTtlNanos;
        renewAt(sentNanos + ttlNanos / RENEWALS_PER_TTL);
        boolean resumed = suspended && isCurrent();
        if (resumed) {
            setSuspended(false);
        }
        if (resumed || shortened) {
            nextCheck.cancel(false);
            checkTime();
        }
    }

    /** The listener is called once, immediately if the loss has already happened. */
    synchronized void onLost(Runnable listener) {
        if (lost) {
            call(listener);
        } else if (!over) {
            listeners.add(listener);
        }
    }

    private synchronized void call(Runnable listener) {
        listenerCalled = true;
        runningListeners++;
        // A listener that resumes the work must not overtake this one.
        CompletableFuture<?> unused = told.thenRunAsync(() -> run(listener), calls::execute);
    }

    private void run(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException | Error e) {
            System.getLogger(Renewal.class.getName()).log(System.Logger.Level.ERROR, "A holder's listener failed", e);
        } finally {
            synchronized (this) {
                runningListeners--;
            }
        }
    }

    /** Tells the holder to stop, and keeps renewing. */
    synchronized void revoke() {
        if (!over && !lost) {
            lost = true;
            listeners.forEach(this::call);
            listeners.clear();
        }
    }

    synchronized void lose() {
        revoke();
        stop();
    }

    /** Stops renewing without reporting a loss. Returns whether the holder could rely on the lock or lease until now. */
    synchronized boolean stop() {
        boolean reliable = isCurrent() && !listenerCalled;
        over = true;
        listeners.clear();
        holder = null;
        nextRenewal.cancel(false);
        nextCheck.cancel(false);
        calls.heartbeat().remove(this);
        calls.holdings().remove(this);
        return reliable;
    }

    /** Records the thread that works under the lock, if it is known. */
    synchronized void handTo(@Nullable Thread thread) {
        holder = thread;
    }

    synchronized boolean hasLiveHolderBesides(Thread thread) {
        return holder != null && holder != thread && holder.isAlive();
    }

    synchronized boolean hasCalledListener() {
        return listenerCalled;
    }

    synchronized boolean hasRunningListener() {
        return runningListeners > 0;
    }
}
