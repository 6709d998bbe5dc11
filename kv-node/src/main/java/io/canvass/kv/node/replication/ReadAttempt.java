package io.canvass.kv.node.replication;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.raft.runtime.RaftException;

/**
 * Waits for the leader to confirm one read. It retries until the deadline, which is safe because reads change nothing.
 */
final class ReadAttempt {
    /** The interval between checks for a timeout or removal. Most reads finish before the first check. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final RaftAccess raft;
    /** Captured here, because callbacks run on threads that have no request scope. */
    private final String requestId = RequestScope.current();
    private final NodeGate gate;
    private final Delays delays;
    private final LeaderChanges leaders;
    private final long timeoutNanos;
    private int retries;
    private final boolean leaseIsEnough;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final long endNanos;
    private volatile Delays.Delayed next = Delays.Delayed.NONE;
    private volatile String lastRefusal = "the leader has not confirmed it";

    /** @param leaseIsEnough whether the leader lease may confirm the read */
    ReadAttempt(WriteAttempt.Context context, long timeoutNanos, boolean leaseIsEnough) {
        this.raft = context.raft();
        this.gate = context.gate();
        this.delays = context.delays();
        this.leaders = context.leaders();
        this.timeoutNanos = timeoutNanos;
        this.leaseIsEnough = leaseIsEnough;
        this.endNanos = delays.nanoTime() + timeoutNanos;
    }

    /** Call this once. Completes with whether the lease was used. */
    CompletableFuture<Boolean> start() {
        lookLater();
        ask();
        return result;
    }

    private void lookLater() {
        next = delays.after(Math.min(LOOK_NANOS, endNanos - delays.nanoTime()), this::look);
        if (result.isDone()) {
            next.cancel();
        }
    }

    /** Also checks for removal, because a removed node's reads are never confirmed. */
    private void look() {
        if (gate.isRemoved()) {
            fail(Reason.REMOVED, gate.whyRemoved());
        } else if (endNanos - delays.nanoTime() <= 0) {
            timedOut();
        } else {
            lookLater();
        }
    }

    private void ask() {
        if (result.isDone()) {
            return;
        }
        if (gate.state() == NodeGate.State.DRAINING) {
            fail(Reason.DRAINING, "This node is stopping; the read was not started");
            return;
        }
        long leadersSeen = leaders.count();
        CompletableFuture<?> _ = confirmedHere().whenComplete((byLease, failure) -> {
            if (failure == null) {
                result.complete(byLease);
                next.cancel();
            } else {
                try (RequestScope _ = RequestScope.open(requestId)) {
                    refused(Failures.causeOf(failure), leadersSeen);
                }
            }
        });
    }

    private CompletableFuture<Boolean> confirmedHere() {
        try {
            return leaseIsEnough ? raft.leaseRead() : raft.readIndex().thenApply(_ -> false);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void refused(Throwable failure, long leadersSeen) {
        // No pattern switch: linking it at its first use would delay a handover by milliseconds.
        if (failure instanceof RaftException.Overloaded) {
            fail(Reason.OVERLOADED, Failures.messageOf(failure));
        } else if (failure instanceof RaftException.Stopped) {
            fail(Failures.ofStopped(raft), Failures.messageOf(failure));
        } else if (failure instanceof RaftException) {
            askAgain(Failures.messageOf(failure), leadersSeen);
        } else {
            fail(Reason.NO_QUORUM, "The read could not be confirmed: " + failure);
        }
    }

    private void askAgain(String why, long leadersSeen) {
        lastRefusal = why;
        leaders.retry(leadersSeen, retries++, this::ask);
    }

    private void timedOut() {
        fail(
                Reason.NO_QUORUM,
                "The read was not confirmed within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms: " + lastRefusal);
    }

    private void fail(Reason reason, String message) {
        result.completeExceptionally(new ReplicationException(reason, message));
        next.cancel();
    }
}
