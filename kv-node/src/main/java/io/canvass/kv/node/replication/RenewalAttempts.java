package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Result;

/**
 * Tries a renewal without the log first. The fallback is a write through the log, which waits for a leader, reports any
 * refusal, and does not need this node's disk. Renewing twice is harmless, so the first answer counts.
 *
 * <p>A write helps an overdue renewal if this node's disk or the leader hangs. In a cluster that is only busy, it is
 * slower still and adds to the load. So one overdue renewal at a time tries the log, and the others follow only if its
 * write ended before its first attempt. Thread-safe without a lock, so that no replica thread has to wait.
 */
final class RenewalAttempts {
    private final UnloggedRenewals unlogged;
    private final Duration patience;
    private final Delays delays;
    /**
     * The latest trial, in which one overdue renewal uses the log. It completes with whether the others should follow.
     */
    private final AtomicReference<CompletableFuture<Boolean>> trial =
            new AtomicReference<>(CompletableFuture.completedFuture(false));

    /** @param patience the time after which a first attempt is overdue */
    RenewalAttempts(UnloggedRenewals unlogged, Duration patience, Delays delays) {
        this.unlogged = unlogged;
        this.patience = patience;
        this.delays = delays;
    }

    /**
     * @param logged the write that renews the same leases through the log; it has this timeout, and is not started yet
     */
    CompletableFuture<Result> start(Command command, WriteAttempt logged, Duration timeout) {
        Renewal renewal = new Renewal(logged);
        long halfNanos = timeout.toNanos() / 2;
        long patienceNanos = Math.min(patience.toNanos(), halfNanos);
        renewal.unlessDoneIn(patienceNanos, () -> {
            // Only the write has a deadline, so it must start in time even if the trial hangs.
            renewal.unlessDoneIn(halfNanos - patienceNanos, renewal::write);
            renewal.tryTheLog();
        });
        // A replica thread must not be held up by starting the write.
        CompletableFuture<?> _ = unlogged.renew(command).exceptionally(_ -> Optional.empty()).thenAccept(renewed ->
                renewed.ifPresentOrElse(renewal.answer::complete, () -> delays.execute(renewal::write)));
        return renewal.answer;
    }

    private final class Renewal {
        private final WriteAttempt logged;
        private final String requestId = RequestScope.current();
        private final CompletableFuture<Result> answer = new CompletableFuture<>();
        private final AtomicBoolean written = new AtomicBoolean();
        /** Completes when the write has ended or is not needed, with whether it gave the answer. */
        private final CompletableFuture<Boolean> helped = new CompletableFuture<>();

        Renewal(WriteAttempt logged) {
            this.logged = logged;
        }

        void unlessDoneIn(long nanos, Runnable task) {
            Delays.Delayed timer = delays.after(nanos, () -> delays.execute(task));
            CompletableFuture<?> _ = answer.whenComplete((_, _) -> timer.cancel());
        }

        void tryTheLog() {
            if (answer.isDone() || written.get()) {
                return;
            }
            CompletableFuture<Boolean> other = trial.get();
            if (other.isDone() && trial.compareAndSet(other, helped)) {
                write();
            } else {
                CompletableFuture<?> _ =
                        trial.get().thenAccept(follow -> delays.execute(follow ? this::write : this::tryTheLog));
            }
        }

        void write() {
            if (written.getAndSet(true)) {
                return;
            }
            if (answer.isDone()) {
                helped.complete(false);
                return;
            }
            try (RequestScope _ = RequestScope.open(requestId)) {
                CompletableFuture<?> _ = logged.start().handle((result, failure) -> helped.complete(
                        failure == null ? answer.complete(result) : answer.completeExceptionally(failure)));
            } catch (RuntimeException e) {
                helped.complete(answer.completeExceptionally(e));
            }
        }
    }
}
