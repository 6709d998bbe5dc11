package io.canvass.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The requests that acquire one lock, with one place in the store's queue. No thread is blocked while they wait. A lock
 * that is granted just as the wait is cancelled is released.
 */
// Every callback either completes the result or sends the next request.
@SuppressWarnings("FutureReturnValueIgnored")
final class Acquisition implements Open {
    /** How long after the end of a wait its answer may arrive. Without it, a very short wait could not get a free lock. */
    private static final Duration OVERRUN = Duration.ofSeconds(1);

    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int MAX_STALE_GRANTS = 3;

    private final Calls calls;
    private final Claimant lock;
    private final boolean waits;
    private final long waitEndNanos;
    private final long endNanos;
    private final CompletableFuture<Optional<HeldLock>> result = new CompletableFuture<>();
    private final AtomicInteger staleGrants = new AtomicInteger();
    /** The claimant whose turn has come. */
    private volatile Optional<Claimant> grantedTo = Optional.empty();
    /** Stops the step in progress. */
    private volatile Runnable stopStep = () -> {};

    /** @param wait zero to try only once, within the client's timeout */
    Acquisition(Calls calls, Claimant lock, Duration wait) {
        this.calls = calls;
        this.lock = lock;
        this.waits = !wait.isZero();
        this.waitEndNanos = System.nanoTime() + wait.toNanos();
        this.endNanos = waitEndNanos + (waits ? OVERRUN : calls.timeout()).toNanos();
    }

    CompletableFuture<Optional<HeldLock>> result() {
        return result;
    }

    void start() {
        calls.opened(this);
        result.whenComplete((held, failure) -> {
            stopStep.run();
            calls.ended(this);
        });
        if (calls.holdings().isClosing()) {
            closeAsync();
        }
        then(CompletableFuture.completedFuture(true), started -> attempt(), result::completeExceptionally);
    }

    @Override
    public CompletableFuture<?> closeAsync() {
        return CompletableFuture.completedFuture(result.completeExceptionally(CanvassException.closed(CanvassException.Outcome.NOT_APPLIED)));
    }

    private long waitNanos() {
        return Math.max(0, waitEndNanos - System.nanoTime());
    }

    private void onStop(Runnable stop) {
        stopStep = stop;
        if (result.isDone()) {
            stop.run();
        }
    }

    /** Each attempt has its own identity, so a delayed request of an earlier one cannot change its place. */
    private void attempt() {
        if (result.isDone()) {
            return;
        }
        if (waitNanos() == 0 && lock.canTryWithoutPlace()) {
            claim(lock.newClaimant());
            return;
        }
        Claimant claimant = lock.newWaiter();
        Waiter.Start start = Waiter.Start.now(calls);
        send(claimant, claimant.join(), ticket -> {
            if (ticket.waiting()) {
                await(ticket, start);
            } else {
                turnCame(ticket, start.nanos());
            }
        });
    }

    private void send(Claimant claimant, Request request, Consumer<Ticket> answered) {
        long nanos = Math.max(1, Math.min(endNanos - System.nanoTime(), calls.timeout().toNanos()));
        CompletableFuture<Ticket> sent = calls.send(request, Duration.ofNanos(nanos)).thenApply(claimant::ticket);
        // An attempt in flight goes on, so that a late grant can be released.
        CompletableFuture<Boolean> handled = new CompletableFuture<>();
        onStop(() -> {
            request.stopAttempts();
            calls.holdings().finishBeforeClose(handled);
        });
        then(sent, answered, failure -> failed(claimant, failure)).whenComplete((ticket, failure) -> handled.complete(true));
    }

    private void await(Ticket ticket, Waiter.Start start) {
        Waiter waiter = Waiter.start(calls, ticket, lock.placeTtl(), start, waitNanos());
        onStop(() -> waiter.turn().cancel(true));
        then(waiter.turn(), turn -> turn.ifPresentOrElse(sentNanos -> turnCame(ticket, sentNanos), () -> placeEnded(waiter)),
                failure -> {
                    if (Heartbeat.hasEnded(failure)) {
                        placeEnded(waiter);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
    }

    private void placeEnded(Waiter waiter) {
        if (waitNanos() > 0) {
            attempt();
            return;
        }
        Future<?> limit = calls.later(endNanos - System.nanoTime(), () -> result.complete(Optional.empty()));
        waiter.left().whenComplete((left, failure) -> {
            limit.cancel(false);
            result.complete(Optional.empty());
        });
    }

    /** @param sentNanos when the request that last renewed the place was sent */
    private void turnCame(Ticket ticket, long sentNanos) {
        grantedTo = Optional.of(ticket.lock());
        if (lock.placeTtl().equals(lock.ttl())) {
            granted(ticket, sentNanos);
        } else {
            claim(ticket.lock());
        }
    }

    /** Takes the lock if it is free, or gives it its whole TTL if this claimant holds it. */
    private void claim(Claimant claimant) {
        if (result.isDone()) {
            withdraw(claimant);
            return;
        }
        long sentNanos = System.nanoTime();
        // After a wait, the lock may already be ours, and its TTL is running.
        Request request = waits ? claimant.claim().urgent() : claimant.claim();
        send(claimant, request, ticket -> granted(ticket, sentNanos));
    }

    private void granted(Ticket ticket, long sentNanos) {
        long nowNanos = System.nanoTime();
        long tookNanos = nowNanos - sentNanos;
        if (!result.isDone() && lock.isStale(tookNanos) && endNanos - nowNanos > tookNanos && staleGrants.incrementAndGet() <= MAX_STALE_GRANTS) {
            grantedTo = Optional.of(ticket.lock());
            claim(ticket.lock());
            return;
        }
        HeldLock held = new HeldLock(calls, lock, ticket, sentNanos).start();
        if (!held.isHeld()) {
            held.abandon();
            grantedTooLate();
        } else if (!result.complete(Optional.of(held))) {
            held.abandon();
        }
    }

    private void grantedTooLate() {
        if (!waits) {
            result.completeExceptionally(new UnavailableException(
                    "unavailable", "The lock was granted, but the response took most of its TTL.", CanvassException.Outcome.UNKNOWN, null));
        } else if (waitNanos() == 0) {
            result.complete(Optional.empty());
        } else {
            attempt();
        }
    }

    private void failed(Claimant claimant, CanvassException failure) {
        String type = failure.type();
        boolean unknown = failure.outcome() == CanvassException.Outcome.UNKNOWN;
        boolean granted = grantedTo.equals(Optional.of(claimant));
        boolean over = waitNanos() == 0;
        boolean passes = isOutage(failure) || calls.tokens().awaitsRenewal(failure);
        if (granted && passes && !over && !result.isDone()) {
            pause(() -> claim(claimant));
            return;
        }
        if ((unknown || granted) && !type.equals("lock-held") && !hasOnlyWrongUrls(failure)) {
            withdraw(claimant);
        }
        boolean taken = type.equals("lock-held") || type.equals("queue-full");
        if (over) {
            boolean unanswered = waits && unknown && failure instanceof UnavailableException
                    && !ForeignResponseException.suggestsWrongUrl(failure.getCause());
            if (taken || unanswered) {
                result.complete(Optional.empty());
            } else {
                result.completeExceptionally(failure);
            }
        } else if (type.equals("lock-held") || Heartbeat.hasEnded(failure)) {
            attempt();
        } else if (taken || passes) {
            pause(this::attempt);
        } else {
            result.completeExceptionally(failure);
        }
    }

    private boolean isOutage(CanvassException failure) {
        return (failure.type().equals("unavailable") && !hasOnlyWrongUrls(failure)) || failure.type().equals("idempotency-expired");
    }

    private boolean hasOnlyWrongUrls(CanvassException failure) {
        return ForeignResponseException.showsAnotherService(failure.getCause()) && !calls.nodes().wereReached();
    }

    /** Pauses before the next attempt, but not beyond the end of the wait. */
    private void pause(Runnable next) {
        long nanos = Math.min(Duration.ofMillis(Backoff.withJitter(PAUSE.toMillis())).toNanos(), waitNanos());
        calls.later(nanos, () -> then(CompletableFuture.completedFuture(true), due -> next.run(), result::completeExceptionally));
    }

    /** Gives up a place that the store may have kept or granted, and that would block others for a TTL. */
    private void withdraw(Claimant claimant) {
        calls.holdings().finishBeforeClose(calls.leftovers().repeatIfUnanswered(
                claimant.leaveQueue(() -> Holdings.RELEASE_LIMIT), () -> claimant.leaveQueue(calls::timeout)));
    }

    /** Runs a callback when the step ends. An exception in the callback fails the result. */
    private <T> CompletableFuture<T> then(CompletableFuture<T> step, Consumer<T> succeeded, Consumer<CanvassException> failed) {
        return step.whenComplete((value, failure) -> {
            try {
                if (failure == null) {
                    succeeded.accept(value);
                } else {
                    failed.accept(Results.reason(failure));
                }
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(Results.reason(e));
            }
        });
    }
}
