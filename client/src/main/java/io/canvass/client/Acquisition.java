package io.canvass.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The requests that acquire one lock. No thread is blocked while they wait. */
// Every callback either completes the result or sends the next request.
@SuppressWarnings("FutureReturnValueIgnored")
final class Acquisition {
    /** The server's default limit on a wait ({@code kv.lock.max-wait}). */
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private final Calls calls;
    private final CanvassLock lock;
    private final long deadlineNanos;
    private final CompletableFuture<Optional<HeldLock>> result = new CompletableFuture<>();
    private final AtomicInteger brokenWaits = new AtomicInteger();
    private volatile CompletableFuture<?> waiting = new CompletableFuture<>();

    Acquisition(Calls calls, CanvassLock lock, Duration wait) {
        this.calls = calls;
        this.lock = lock;
        this.deadlineNanos = System.nanoTime() + Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
    }

    CompletableFuture<Optional<HeldLock>> start() {
        // A node removes a waiter from the queue when its connection closes.
        result.whenComplete((held, failure) -> waiting.cancel(true));
        attempt();
        return result;
    }

    private Duration nextWait() {
        return Duration.ofNanos(Math.max(0, Math.min(deadlineNanos - System.nanoTime(), MAX_WAIT.toNanos())));
    }

    private void attempt() {
        if (result.isDone()) {
            return;
        }
        CanvassLock claimant = lock.withOwner();
        Duration wait = nextWait();
        if (wait.toMillis() == 0) {
            claim(claimant);
            return;
        }
        Request request = claimant.claim();
        request.waiting(wait);
        CompletableFuture<Reply> sent = calls.send(request);
        waiting = sent;
        if (result.isDone()) {
            sent.cancel(true);
        }
        // The client cannot tell when during the wait the TTL started, so it renews the lock to get a known start time.
        then(sent, reply -> claim(claimant), failure -> claimFailed(claimant, failure));
    }

    private void claim(CanvassLock claimant) {
        long sentNanos = System.nanoTime();
        Consumer<Reply> granted = reply -> {
            HeldLock held = new HeldLock(calls, claimant, reply.json().number("token"), sentNanos).start();
            if (!result.complete(Optional.of(held))) {
                lock.abandon(held);
            }
        };
        then(calls.send(claimant.claim()), granted, failure -> claimFailed(claimant, failure));
    }

    private void claimFailed(CanvassLock claimant, CanvassException failure) {
        if (failure.type().equals(Call.WAIT_BROKEN)) {
            then(pauseIfAllBroke(), paused -> findPlace(claimant), result::completeExceptionally);
        } else if (!failure.type().equals("lock-held")) {
            result.completeExceptionally(failure);
        } else if (nextWait().isZero()) {
            result.complete(Optional.empty());
        } else {
            attempt();
        }
    }

    /** Pauses only when the wait has broken once for each node. */
    private CompletableFuture<Boolean> pauseIfAllBroke() {
        if (brokenWaits.incrementAndGet() % calls.nodes().size() != 0) {
            return CompletableFuture.completedFuture(false);
        }
        long millis = calls.pauseMillis(Call.FIRST_PAUSE_MILLIS);
        return CompletableFuture.supplyAsync(() -> true, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, calls::execute));
    }

    private void findPlace(CanvassLock claimant) {
        then(claimant.queuedToken(calls.timeout().plus(nextWait())), this::leaveQueue, result::completeExceptionally);
    }

    /**
     * Leaves the lock's queue after a waiting request failed, and queues again with a new token. The old token is unsafe: the
     * node that received the request may only be paused, and may release that token when it resumes, even if the lock has been
     * granted by then.
     */
    private void leaveQueue(Optional<Long> token) {
        if (token.isEmpty() || result.isDone()) {
            attempt();
            return;
        }
        then(calls.send(lock.release(token.get())), reply -> attempt(), failure -> {
            if (failure instanceof PreconditionFailedException) {
                // The node has already released the token.
                attempt();
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Runs a callback when the step ends. An exception in the callback fails the result. */
    private <T> void then(CompletableFuture<T> step, Consumer<T> succeeded, Consumer<CanvassException> failed) {
        step.whenComplete((value, failure) -> {
            try {
                if (failure == null) {
                    succeeded.accept(value);
                } else {
                    failed.accept(Results.reason(failure));
                }
            } catch (RuntimeException e) {
                result.completeExceptionally(Results.reason(e));
            }
        });
    }
}
