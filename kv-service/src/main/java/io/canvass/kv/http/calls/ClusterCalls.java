package io.canvass.kv.http.calls;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.calls.ClusterProblems.Attempt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.ResultHolds;
import io.canvass.kv.replica.Replication;
import io.canvass.kv.replica.Replication.ClusterView;
import io.canvass.kv.replica.Replication.Staleness;
import io.canvass.kv.replica.ReplicationException;
import io.canvass.kv.replica.ReplicationException.Reason;
import io.canvass.kv.replica.ResultMemory;
import io.canvass.kv.security.DeniedException;
import io.canvass.kv.security.Security;
import io.canvass.kv.store.ResultSizes;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.stereotype.Component;

/**
 * Runs a request's writes and reads against the cluster, blocking the request's virtual thread. {@link ClusterProblems} turns
 * failures into HTTP error responses.
 */
@Component
public final class ClusterCalls {
    private final Replication replication;
    private final KvProperties settings;
    private final KeysInFlight inFlight;
    private final Security security;
    private final ResultSizes sizes;
    private final ResultMemory results;
    private final Waits waits;

    ClusterCalls(
            Replication replication,
            KvProperties settings,
            KeysInFlight inFlight,
            Security security,
            ResultSizes sizes,
            ResultMemory results,
            Waits waits) {
        this.replication = replication;
        this.settings = settings;
        this.inFlight = inFlight;
        this.security = security;
        this.sizes = sizes;
        this.results = results;
        this.waits = waits;
    }

    /** This node's current view of the leader. Makes no network call. */
    public ClusterView view() {
        return replication.view();
    }

    /**
     * Replicates a command and returns its result. A retry with the same {@code Idempotency-Key} returns the first result.
     *
     * @param repeat whether a retry is safe if the outcome is unknown; with an {@code Idempotency-Key} it always is
     * @throws ProblemException 503 or 504; 409 {@code idempotency-in-flight}, 422 {@code idempotency-key-reused}
     */
    public Result write(HttpServletRequest request, Command command, Problem.Repeat repeat) {
        return beginWrite(request, command, repeat).result().get();
    }

    /**
     * A write that has been proposed.
     *
     * @param result waits for the outcome and throws as {@link #write} does; must be called exactly once
     */
    public record Write(CompletableFuture<?> done, Supplier<Result> result) {}

    /** The first half of {@link #write}. It blocks only for a command that returns values. */
    public Write beginWrite(HttpServletRequest request, Command command, Problem.Repeat repeat) {
        Optional<ByteString> key = IdempotencyKeys.of(request);
        reserveResult(request, command);
        if (key.isEmpty()) {
            CompletableFuture<Result> begun = begin(command);
            return new Write(begun, () -> await(begun, repeat));
        }
        KeysInFlight.Hold hold = inFlight.hold(key);
        try {
            CompletableFuture<Result> begun = begin(IdempotencyKeys.under(key.get(), command));
            return new Write(begun, () -> awaitIdempotent(request, begun, hold));
        } catch (RuntimeException | Error e) {
            hold.close();
            throw e;
        }
    }

    private Result awaitIdempotent(HttpServletRequest request, CompletableFuture<Result> begun, KeysInFlight.Hold hold) {
        try (hold) {
            Result result = await(begun, Problem.Repeat.SAFE);
            if (result.getReplayed()) {
                IdempotencyKeys.markReplayed(request);
            }
            return result;
        }
    }

    /** Reserves memory for the result, and waits if other requests are using all of it. */
    private void reserveResult(HttpServletRequest request, Command command) {
        Duration longest = settings.request().timeout().dividedBy(2);
        try {
            ResultMemory.Hold hold = results.reserve(sizes.of(command), longest)
                    .orElseThrow(() -> writeFailed(Reason.OVERLOADED, "Other requests are using all "
                            + results.maxBytes() + " bytes of this node's result memory.", Problem.Repeat.SAFE));
            ResultHolds.keep(request, hold);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw writeFailed(Reason.DRAINING, "This node stopped while the write waited for memory.", Problem.Repeat.SAFE);
        }
    }

    /**
     * Replicates a command and ignores the request's {@code Idempotency-Key}. Use it for idempotent commands and for requests
     * that issue several commands.
     */
    public Result write(Command command, Problem.Repeat repeat) {
        return await(begin(command), repeat);
    }

    /**
     * Removes a waiter from a lock or election queue. Skips authorization, because a caller that has lost its right must
     * still leave the queue.
     */
    public Result giveUp(LockRelease place) {
        Command command = Command.newBuilder().setLockRelease(place).build();
        return await(replicated(command), Problem.Repeat.SAFE);
    }

    /**
     * Authorizes a command and starts replicating it. Ignores the request's {@code Idempotency-Key}. The caller must limit
     * how many commands it has in flight.
     */
    public CompletableFuture<Result> begin(Command command) {
        try {
            return replicated(security.onBehalf(command));
        } catch (DeniedException e) {
            return CompletableFuture.failedFuture(Problem.denied(e).asException());
        }
    }

    private CompletableFuture<Result> replicated(Command command) {
        try {
            return replication.write(command, settings.request().timeout());
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Authorizes a command that will be proposed as part of a larger one.
     *
     * @throws ProblemException 401, 403
     */
    public void requireAllowed(Command command) {
        try {
            security.onBehalf(command);
        } catch (DeniedException e) {
            throw Problem.denied(e).asException();
        }
    }

    /**
     * Waits for the result of {@link #begin}.
     *
     * @throws ProblemException see {@link #write}
     */
    public Result await(CompletableFuture<Result> begun, Problem.Repeat repeat) {
        try {
            Result result = join(begun);
            if (result.hasRefused() && result.getRefused().getReason() == Refused.Reason.IDEMPOTENCY_KEY_REUSED) {
                throw WriteRefusals.of(result.getRefused());
            }
            if (result.hasRefused() && result.getRefused().getReason() == Refused.Reason.FORBIDDEN) {
                throw Problem.denied(security.forbidden(result.getRefused().getDetail())).asException();
            }
            return result;
        } catch (ReplicationException e) {
            throw writeFailed(e.reason(), message(e), repeat);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw writeFailed(Reason.OUTCOME_UNKNOWN, "This node stopped while it waited for the result.", repeat);
        }
    }

    /**
     * Waits until the local store is fresh enough for the requested consistency.
     *
     * @return the consistency achieved; a lease read may fall back to linearizable
     * @throws ProblemException 503; 400 if lease reads are disabled
     */
    public Consistency awaitFreshness(Consistency consistency) {
        return awaitFreshness(consistency, settings.request().timeout());
    }

    private Consistency awaitFreshness(Consistency consistency, Duration timeout) {
        try {
            return switch (consistency) {
                case LOCAL -> {
                    replication.requireMember();
                    yield Consistency.LOCAL;
                }
                case LEASE -> {
                    requireLeaseReads();
                    boolean byLease = join(replication.awaitLease(timeout));
                    yield byLease ? Consistency.LEASE : Consistency.LINEARIZABLE;
                }
                case LINEARIZABLE -> {
                    awaitRead(beginRead(timeout));
                    yield Consistency.LINEARIZABLE;
                }
            };
        } catch (ReplicationException e) {
            throw readFailed(e.reason(), message(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw readFailed(Reason.DRAINING, "This node stopped while it waited for the leader.");
        }
    }

    /** Starts a linearizable read. Pass the result to {@link #awaitRead}. */
    public CompletableFuture<Void> beginRead() {
        return beginRead(settings.request().timeout());
    }

    private CompletableFuture<Void> beginRead(Duration timeout) {
        try {
            return replication.awaitLinearizable(timeout);
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Waits until a started read may query the local store.
     *
     * @throws ProblemException 503
     */
    public void awaitRead(CompletableFuture<Void> begun) {
        try {
            join(begun);
        } catch (ReplicationException e) {
            throw readFailed(e.reason(), message(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw readFailed(Reason.DRAINING, "This node stopped while it waited for the leader.");
        }
    }

    /**
     * Waits until the local store satisfies the read options.
     *
     * @return the freshness to report in the response
     * @throws ProblemException 503
     */
    public Freshness awaitFreshness(HttpServletRequest request, ReadOptions options) {
        Consistency had;
        if (options.minRevision() == 0) {
            had = awaitFreshness(options.consistency(), options.timeout());
        } else {
            long startNanos = System.nanoTime();
            had = awaitFreshness(options.consistency(), options.timeout());
            awaitRevision(request, options, options.timeout().minusNanos(System.nanoTime() - startNanos));
        }
        if (options.consistency() != Consistency.LOCAL) {
            return new Freshness(had, Optional.empty());
        }
        Staleness staleness = replication.staleness();
        StalenessCheck.requireWithin(options, staleness);
        return new Freshness(had, Optional.of(staleness));
    }

    private void awaitRevision(HttpServletRequest request, ReadOptions options, Duration left) {
        try {
            CompletableFuture<Boolean> reached =
                    replication.awaitRevision(options.minRevision(), left.isNegative() ? Duration.ZERO : left);
            if (!isReached(reached, waits.begin(request))) {
                throw StalenessCheck.behind(options, replication.view().nodeId());
            }
        } catch (ReplicationException e) {
            throw readFailed(e.reason(), message(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw readFailed(Reason.DRAINING, "This node stopped while it waited for the revision.");
        }
    }

    private static boolean isReached(CompletableFuture<Boolean> reached, Waits.Wait wait) throws InterruptedException {
        while (!reached.isDone()) {
            Optional<Waits.End> end = wait.end();
            if (end.isPresent()) {
                // Cancelling frees the request's in-flight slot.
                reached.cancel(false);
                if (end.get() == Waits.End.CLIENT_LEFT) {
                    return false;
                }
                throw wait.problem(end.get());
            }
            try {
                reached.get(wait.step(Long.MAX_VALUE), TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException _) {
                // After a timeout the loop checks again. After a failure, join() throws the exception.
            }
        }
        return join(reached);
    }

    private void requireLeaseReads() {
        if (!replication.offersLeaseReads()) {
            throw QueryParameters.invalid("Lease reads are disabled on this node (kv.read.lease.enabled is false). Use"
                    + " consistency=linearizable, or enable them on all nodes.");
        }
    }

    /** Needs no timeout, because replication enforces the deadline that it was given. */
    private static <T> T join(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException("Replication failed", e);
            }
        }
    }

    private ProblemException writeFailed(Reason reason, String message, Problem.Repeat repeat) {
        return failed(repeat == Problem.Repeat.SAFE ? Attempt.REPEATABLE_WRITE : Attempt.WRITE, reason, message);
    }

    private ProblemException readFailed(Reason reason, String message) {
        return failed(Attempt.READ, reason, message);
    }

    private ProblemException failed(Attempt attempt, Reason reason, String message) {
        Problem problem = ClusterProblems.of(attempt, reason, message);
        boolean noQuorum = problem.reference().equals(ProblemType.NO_QUORUM.reference());
        return (noQuorum ? problem.withDetail(votersSeen() + " " + problem.detail()) : problem).asException();
    }

    private String votersSeen() {
        Replication.VotersSeen voters = replication.votersSeen();
        String seen = replication.view().nodeId() + " sees " + voters.reachable() + " of " + voters.all() + " voters; "
                + voters.needed() + " needed.";
        return voters.reachable() < voters.needed()
                ? seen + " Writes and linearizable reads are refused."
                : seen + " No leader answered within " + settings.request().timeout().toMillis() + " ms.";
    }

    private static String message(ReplicationException e) {
        return Objects.requireNonNullElse(e.getMessage(), "");
    }
}
