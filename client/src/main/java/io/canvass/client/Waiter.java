package io.canvass.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps a place in a queue until its turn comes. The heartbeat renews the place and shows its turn, so a waiter holds
 * no connection, and no node's failure costs it its place. Thread-safe.
 */
// Callbacks complete the results, so their own futures are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class Waiter implements Open {
    private final Calls calls;
    private final Ticket ticket;
    private final Renewal renewal;
    private final AtomicBoolean hurried = new AtomicBoolean();
    private final AtomicBoolean atFront = new AtomicBoolean();
    private final CompletableFuture<Optional<Long>> turn = new CompletableFuture<>();
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();

    /**
     * What a client knew before it asked for a place.
     *
     * @param signals see {@link Turns#signals}
     */
    record Start(long nanos, long signals) {
        static Start now(Calls calls) {
            return new Start(System.nanoTime(), calls.turns().signals());
        }
    }

    private Waiter(Calls calls, Ticket ticket, Duration ttl, long sentNanos) {
        this.calls = calls;
        this.ticket = ticket;
        this.renewal = new Renewal(calls, ttl, sentNanos, this::renew, () -> ticket.remove(calls));
    }

    /** @param ttl the time that the place lasts without a renewal */
    static Waiter start(Calls calls, Ticket ticket, Duration ttl, Start start, long waitNanos) {
        Waiter waiter = new Waiter(calls, ticket, ttl, start.nanos());
        calls.opened(waiter);
        waiter.renewal.outlastOutages(valid -> {});
        waiter.renewal.start();
        if (waitNanos > 0) {
            ticket.lock().turns().add(waiter, start);
        }
        Future<?> limit = calls.later(waitNanos, () -> waiter.turn.complete(Optional.empty()));
        waiter.turn.whenComplete((sentNanos, failure) -> {
            limit.cancel(false);
            waiter.end(failure == null && sentNanos.isPresent());
        });
        if (calls.holdings().isClosing()) {
            waiter.closeAsync();
        }
        return waiter;
    }

    /**
     * When the heartbeat that showed the turn was sent, as a value of {@link System#nanoTime}. It is empty if the wait
     * is over or the place is gone. The waiter then leaves the queue, as it does if this fails or is cancelled.
     */
    CompletableFuture<Optional<Long>> turn() {
        return turn;
    }

    /** Completes when the waiter has left the queue. After a failure, the client keeps trying. */
    CompletableFuture<Boolean> left() {
        return left;
    }

    /** Asks the store at once whether the turn has come. */
    void hurry() {
        hurried.set(true);
        renewal.hurry();
    }

    /** Reports the turn of a {@link Claim}, whose heartbeat shows only its lease. The next renewal begins the turn. */
    void reachedFront() {
        if (!atFront.getAndSet(true)) {
            hurry();
        }
    }

    Ticket ticket() {
        return ticket;
    }

    private CompletableFuture<Boolean> renew(Duration time) {
        long sentNanos = System.nanoTime();
        ticket.lock().turns().keepWatching(this);
        return calls.heartbeat().renew(ticket.item(time, hurried.getAndSet(false), true)).handle((answer, failure) -> {
            if (failure != null) {
                return failed(Results.reason(failure));
            }
            if (answer.standing() == Heartbeat.Standing.HOLDING || atFront.get()) {
                turn.complete(Optional.of(sentNanos));
            } else if (answer.standing() == Heartbeat.Standing.GONE) {
                turn.complete(Optional.empty());
            }
            return true;
        });
    }

    private boolean failed(CanvassException reason) {
        if (Heartbeat.hasEnded(reason) || (reason instanceof DeniedException && !calls.tokens().awaitsRenewal(reason))) {
            turn.completeExceptionally(reason);
            return false;
        }
        throw new UnavailableException("unavailable", String.valueOf(reason.getMessage()), reason.outcome(), reason);
    }

    private void end(boolean holds) {
        renewal.stop();
        ticket.lock().turns().remove(this);
        calls.ended(this);
        if (holds) {
            left.complete(false);
            return;
        }
        calls.holdings().finishBeforeClose(left);
        CompletableFuture.completedFuture(true)
                .thenCompose(begun -> calls.leftovers().repeatIfUnanswered(ticket.remove(calls), () -> ticket.remove(calls)))
                .handle((reply, failure) -> (failure == null || CanvassLock.showsNoPlace(failure))
                        ? left.complete(true)
                        : left.completeExceptionally(failure));
    }

    @Override
    public CompletableFuture<?> closeAsync() {
        turn.completeExceptionally(CanvassException.closed(CanvassException.Outcome.NOT_APPLIED));
        return left;
    }
}
