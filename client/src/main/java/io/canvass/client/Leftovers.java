package io.canvass.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Removes the locks, places and leases that this client gave up while the store was away. The store keeps them for a
 * minute after an outage, and they would block other clients for that long. One removal is in flight at a time, so that
 * renewals do not wait behind them. Thread-safe.
 */
final class Leftovers {
    /** Further removals are dropped. Their locks and leases expire in the store. */
    static final int MAX_WAITING = 10_000;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Calls calls;
    /** Guarded by this. The first is in flight, or waits for its next attempt. */
    private final Deque<Supplier<CompletableFuture<?>>> removals = new ArrayDeque<>();

    Leftovers(Calls calls) {
        this.calls = calls;
    }

    /** Sends the removal after this time, and again until the store answers or the client closes. */
    void removeAfter(long delayNanos, Supplier<CompletableFuture<?>> removal) {
        after(delayNanos, () -> add(removal));
    }

    /** Returns the first attempt. */
    <T> CompletableFuture<T> repeatIfUnanswered(CompletableFuture<T> first, Supplier<CompletableFuture<?>> removal) {
        CompletableFuture<?> unused = first.whenComplete((reply, failure) -> {
            if (isUnanswered(failure)) {
                removeAfter(Backoff.withJitter(PAUSE_NANOS), removal);
            }
        });
        return first;
    }

    static boolean isUnanswered(@Nullable Throwable failure) {
        return failure != null && Results.reason(failure) instanceof UnavailableException;
    }

    private synchronized void add(Supplier<CompletableFuture<?>> removal) {
        if (removals.size() < MAX_WAITING) {
            removals.add(removal);
            if (removals.size() == 1) {
                after(0, () -> send(removal));
            }
        }
    }

    /** An exception, such as one from the application's token supplier, ends only this removal. */
    private void send(Supplier<CompletableFuture<?>> removal) {
        CompletableFuture<?> unused = CompletableFuture.completedFuture(true)
                .thenCompose(begun -> removal.get().thenApply(reply -> true))
                .whenComplete((reply, failure) -> {
                    if (isUnanswered(failure)) {
                        after(Backoff.withJitter(PAUSE_NANOS), () -> send(removal));
                    } else {
                        sendNext();
                    }
                });
    }

    private synchronized void sendNext() {
        removals.remove();
        if (!removals.isEmpty()) {
            Supplier<CompletableFuture<?>> next = removals.element();
            after(0, () -> send(next));
        }
    }

    private void after(long nanos, Runnable task) {
        try {
            Future<?> unused = calls.timer().schedule(() -> calls.execute(task), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The client is closed, so the store ends what is left.
        }
    }
}
