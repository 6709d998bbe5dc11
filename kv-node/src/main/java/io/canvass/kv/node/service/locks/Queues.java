package io.canvass.kv.node.service.locks;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Idempotent;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Wait;
import io.canvass.kv.node.service.Waits;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Result;

/** Acquires locks and elections, and waits in their queues. Thread-safe. */
public final class Queues {
    private static final String LIMIT_PROPERTY = "kv.lock.max-waiting";

    private final Writes writes;
    private final GuardedQueries queries;
    private final QueueWatch watch;
    private final Waits waits;

    public Queues(Writes writes, GuardedQueries queries, QueueWatch watch, Waits waits) {
        this.writes = writes;
        this.queries = queries;
        this.watch = watch;
        this.waits = waits;
    }

    /** The longest time that a request may wait. */
    public Duration maxWait() {
        return watch.maxWait();
    }

    /**
     * Starts a request. One that may wait runs on threads of its own, so that it can leave the queue even after its
     * connection has closed.
     *
     * @throws Refusal if too many requests are waiting, or the node cannot serve
     */
    public Pending<QueueOutcome> acquire(QueueRequest claim) {
        RequiredPermission need = RequiredPermission.on(Right.LOCK, claim.name());
        if (claim.waitTime().isZero()) {
            return Pending.of(new QueueWait(waits.host, claim, writes, queries).acquireNow());
        }
        QueueWatch.Waiter waiter = enter();
        Wait wait;
        try {
            wait = waits.beginCounted(need);
        } catch (RuntimeException e) {
            waiter.close();
            throw e;
        }
        Admitted request = Admitted.current().orElseThrow();
        // The lock's TTL runs while its response waits.
        request.markUrgent();
        Run run = new Run(new QueueWait(waits.host, claim, writes, queries), request, wait, waiter);
        // On a node that cannot serve, a renewal can block until its timeout, while the waiter's place expires.
        wait.onShed(() -> run.steps.shed(wait).ifPresent(run.outcome::completeExceptionally));
        waits.host.execute(run::advance);
        return new Pending<>(run.outcome, run::result);
    }

    /**
     * Takes the lock or a place in its queue, and returns at once. The place lasts as long as its lease, and no node
     * ever gives it up.
     *
     * @param once keeps a delayed copy of the request from taking the place again, or from changing its TTL
     */
    public QueueOutcome join(QueueRequest claim, Optional<Idempotent> once) {
        // The place's TTL runs while its response waits.
        Admitted.current().ifPresent(Admitted::markUrgent);
        Command.Builder command = claim.acquire(Duration.ZERO, 0, 0).toBuilder();
        command.getLockAcquireBuilder().setWait(true);
        Result result = writes.write(command.build(), once, Repeat.SAFE);
        return switch (result.getOutcomeCase()) {
            case LOCK_TAKEN -> new QueueOutcome.Joined(
                    result.getLockTaken().getTicket(), true, result.getLockTaken().getRenewed());
            case LOCK_QUEUED -> new QueueOutcome.Joined(
                    result.getLockQueued().getTicket(), false, result.getLockQueued().getRenewed());
            case REFUSED -> new QueueOutcome.Declined(result.getRefused());
            default -> throw new IllegalStateException("Unexpected result of a lock command: " + result.getOutcomeCase());
        };
    }

    /** Counts a request that waits for a lock or election. Close the result once. */
    public QueueWatch.Waiter enter() {
        return watch.enter().orElseThrow(this::tooMany);
    }

    private Refusal tooMany() {
        return Refusal.of(Refusal.Kind.OVERLOADED, watch.maxWaiting() + " requests are waiting for locks and elections on this"
                        + " node, which is the limit (" + LIMIT_PROPERTY + "). Nothing was done. Retry later, on another node,"
                        + " or without wait.")
                .ofLimit(LIMIT_PROPERTY, watch.maxWaiting());
    }

    /** Runs the steps of one waiting request. */
    private final class Run {
        private final QueueWait steps;
        private final Admitted request;
        private final Wait wait;
        private final QueueWatch.Waiter waiter;
        private final CompletableFuture<QueueOutcome> outcome = new CompletableFuture<>();

        Run(QueueWait steps, Admitted request, Wait wait, QueueWatch.Waiter waiter) {
            this.steps = steps;
            this.request = request;
            this.wait = wait;
            this.waiter = waiter;
        }

        void advance() {
            try (RequestScope _ = RequestScope.open(request.call().id())) {
                Optional<QueueOutcome> ended = request.run(() -> steps.advance(wait, waiter));
                if (ended.isEmpty()) {
                    CompletableFuture<?> _ = wait.sleep(steps.sleepNanos()).thenRunAsync(this::advance, waits.host::execute);
                    return;
                }
                leave();
                outcome.complete(ended.get());
            } catch (RuntimeException | Error e) {
                leave();
                outcome.completeExceptionally(e);
            }
        }

        private void leave() {
            waiter.close();
            wait.close();
        }

        QueueOutcome result() {
            try {
                return Pending.join(outcome);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw steps.unknown("This node stopped.");
            }
        }
    }
}
