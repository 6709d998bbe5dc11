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
import io.canvass.kv.http.problem.Denials;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.ApiLimits;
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
 * Waits for the cluster on behalf of a request, on the request's own virtual thread, and turns its failures into
 * problems (KV-API.md, section 8): 503 says that a write was surely not applied, 504 that nobody knows.
 */
@Component
public final class ClusterCalls {
    private final Replication replication;
    private final ApiLimits limits;
    private final KeysInFlight inFlight;
    private final Security security;
    private final ResultSizes sizes;
    private final ResultMemory results;
    private final Waits waits;

    ClusterCalls(
            Replication replication,
            ApiLimits limits,
            KeysInFlight inFlight,
            Security security,
            ResultSizes sizes,
            ResultMemory results,
            Waits waits) {
        this.replication = replication;
        this.limits = limits;
        this.inFlight = inFlight;
        this.security = security;
        this.sizes = sizes;
        this.results = results;
        this.waits = waits;
    }

    /** Who leads, as this node knows it at the moment; asks nobody. */
    public ClusterView view() {
        return replication.view();
    }

    /**
     * What apply made of the command that a request asks for; of one with an {@code Idempotency-Key}, what it made of it the
     * first time.
     *
     * @param repeat whether the same request could be sent again without harm, told if its outcome is not known; with an
     *     {@code Idempotency-Key} it always can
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

    /** Waits while the results of other requests take all the memory that there is for them. */
    private void reserveResult(HttpServletRequest request, Command command) {
        Duration longest = limits.requestTimeout().dividedBy(2);
        try {
            ResultMemory.Hold hold = results.reserve(sizes.of(command), longest)
                    .orElseThrow(() -> writeFailed(Reason.OVERLOADED, "The results of other requests take all "
                            + results.maxBytes() + " bytes that this node has for results.", Problem.Repeat.SAFE));
            ResultHolds.keep(request, hold);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw writeFailed(Reason.DRAINING, "This node stopped while the write waited for memory.", Problem.Repeat.SAFE);
        }
    }

    /**
     * The same for a command that is idempotent by itself, or one of several of a request: an {@code Idempotency-Key} of the
     * request does not stand for it.
     */
    public Result write(Command command, Problem.Repeat repeat) {
        return await(begin(command), repeat);
    }

    /**
     * Takes a place out of the queue of a lock or an election, in the name of this node: a caller that has lost its right must not
     * keep the place.
     */
    public Result giveUp(LockRelease place) {
        Command command = Command.newBuilder().setLockRelease(place).build();
        return await(replicated(command), Problem.Repeat.SAFE);
    }

    /**
     * A command of a request that makes several: without its {@code Idempotency-Key}, which stands for one. Who begins more than
     * one bounds how many. All writes of this API go through here, and none without the right to it.
     */
    public CompletableFuture<Result> begin(Command command) {
        try {
            return replicated(security.onBehalf(command));
        } catch (DeniedException e) {
            return CompletableFuture.failedFuture(Denials.of(e).asException());
        }
    }

    private CompletableFuture<Result> replicated(Command command) {
        try {
            return replication.write(command, limits.requestTimeout());
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Asks for the rights that a command needs, before it is proposed as part of another one.
     *
     * @throws ProblemException 401, 403
     */
    public void requireAllowed(Command command) {
        try {
            security.onBehalf(command);
        } catch (DeniedException e) {
            throw Denials.of(e).asException();
        }
    }

    /**
     * What apply made of a command that was begun.
     *
     * @throws ProblemException as {@link #write}
     */
    public Result await(CompletableFuture<Result> begun, Problem.Repeat repeat) {
        try {
            Result result = join(begun);
            if (result.hasRefused() && result.getRefused().getReason() == Refused.Reason.IDEMPOTENCY_KEY_REUSED) {
                throw WriteRefusals.of(result.getRefused());
            }
            if (result.hasRefused() && result.getRefused().getReason() == Refused.Reason.FORBIDDEN) {
                throw Denials.of(security.forbidden(result.getRefused().getDetail())).asException();
            }
            return result;
        } catch (ReplicationException e) {
            throw writeFailed(e.reason(), message(e), repeat);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw writeFailed(Reason.OUTCOME_UNKNOWN, "This node stopped while it waited for the answer.", repeat);
        }
    }

    /**
     * Returns once a read of the local store is as fresh as asked for.
     *
     * @return what to label the answer with: a lease read that had to be confirmed is linearizable
     * @throws ProblemException 503; 400 where lease reads are off
     */
    public Consistency awaitFreshness(Consistency consistency) {
        return awaitFreshness(consistency, limits.requestTimeout());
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

    /** Begins what {@link #awaitFreshness} of a linearizable read waits for. */
    public CompletableFuture<Void> beginRead() {
        return beginRead(limits.requestTimeout());
    }

    private CompletableFuture<Void> beginRead(Duration timeout) {
        try {
            return replication.awaitLinearizable(timeout);
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns once a read that was begun may look at the local store.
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
     * Returns once a read of the local store is as fresh as asked for.
     *
     * @return what to label the answer with
     * @throws ProblemException 503
     */
    public Freshness awaitFreshness(HttpServletRequest request, ReadTerms terms) {
        Consistency had;
        if (terms.minRevision() == 0) {
            had = awaitFreshness(terms.consistency(), terms.timeout());
        } else {
            long startNanos = System.nanoTime();
            had = awaitFreshness(terms.consistency(), terms.timeout());
            awaitRevision(request, terms, terms.timeout().minusNanos(System.nanoTime() - startNanos));
        }
        if (terms.consistency() != Consistency.LOCAL) {
            return new Freshness(had, Optional.empty());
        }
        Staleness staleness = replication.staleness();
        Stalenesses.requireWithin(terms, staleness);
        return new Freshness(had, Optional.of(staleness));
    }

    private void awaitRevision(HttpServletRequest request, ReadTerms terms, Duration left) {
        try {
            CompletableFuture<Boolean> reached =
                    replication.awaitRevision(terms.minRevision(), left.isNegative() ? Duration.ZERO : left);
            if (!isReached(reached, waits.begin(request))) {
                throw Stalenesses.behind(terms, replication.view().nodeId());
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
                // Frees its place among the requests in progress.
                reached.cancel(false);
                if (end.get() == Waits.End.CLIENT_LEFT) {
                    return false;
                }
                throw wait.problem(end.get());
            }
            try {
                reached.get(wait.step(Long.MAX_VALUE), TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException _) {
                // Another look, or the end, which join tells.
            }
        }
        return join(reached);
    }

    private void requireLeaseReads() {
        if (!replication.offersLeaseReads()) {
            throw QueryParameters.invalid("The query parameter 'consistency' is 'lease', and lease reads are off on this"
                    + " node: kv.read.lease.enabled is false. Ask for consistency=linearizable, or turn them on on all"
                    + " nodes.");
        }
    }

    /** Waits on the request's virtual thread, without a limit: replication keeps the deadline that it is given. */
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
        String undone = "The write was not applied. Send it again after a second.";
        Problem problem = switch (reason) {
            case NO_QUORUM -> Problem.of(ProblemType.NO_QUORUM, sentences(votersSeen(), message, undone));
            case OVERLOADED -> Problem.of(ProblemType.OVERLOADED, sentences("Too many writes wait.", message, undone));
            case QUOTA_EXCEEDED -> Problem.of(ProblemType.QUOTA_EXCEEDED, sentences(
                    "A disk is nearly full.", message,
                    "The write was not applied. Reads and deletes work; writes are taken again when there is room."));
            case READ_ONLY -> Problem.of(ProblemType.READ_ONLY_ALARM, sentences(
                    "The cluster takes no writes that need room.", message,
                    "The write was not applied. Reads and deletes work; writes are taken again when there is room."));
            case DAMAGED -> Problem.of(ProblemType.REPLICA_DAMAGED, sentences("This node's data is damaged.", message,
                    "The write was not applied. Send it to another node."));
            case STARTING -> Problem.of(ProblemType.STARTING, sentences("This node is starting.", message, undone));
            case DRAINING -> Problem.of(ProblemType.DRAINING, sentences("This node is stopping.", message,
                    "The write was not applied. Send it to another node."));
            case REMOVED -> removed(message);
            case UNSUPPORTED -> Problem.of(ProblemType.NOT_IMPLEMENTED, sentences(
                    "This cluster does not take this kind of write yet.", message,
                    "The write was not applied. Send it again when all nodes are upgraded."));
            case OUTCOME_UNKNOWN -> Problem.of(ProblemType.OUTCOME_UNKNOWN, sentences(
                            "The write was handed to the cluster, and its outcome is not known.", message,
                            "It may have been applied, or still be. "
                                    + (repeat == Problem.Repeat.SAFE
                                            ? "Send the very same request again: it is not applied twice."
                                            : "Read the key to learn it, or repeat the write with a precondition.")))
                    .whenRepeated(repeat);
        };
        return problem.asException();
    }

    private ProblemException readFailed(Reason reason, String message) {
        String advice = "Nothing was read. Send the request again after a second, or read with consistency=local.";
        Problem problem = switch (reason) {
            // A read has no outcome: whatever became of it, no leader confirmed it in time.
            case NO_QUORUM, OUTCOME_UNKNOWN, UNSUPPORTED ->
                Problem.of(ProblemType.NO_QUORUM, sentences(votersSeen(), message, advice));
            case OVERLOADED -> Problem.of(ProblemType.OVERLOADED, sentences("Too many reads wait.", message, advice));
            case QUOTA_EXCEEDED, READ_ONLY -> throw new IllegalStateException("A read needs no room on a disk");
            case DAMAGED -> damaged(message);
            case STARTING -> Problem.of(ProblemType.STARTING, sentences("This node is starting.", message, advice));
            case DRAINING -> Problem.of(ProblemType.DRAINING, sentences("This node is stopping.", message,
                    "Nothing was read. Send the request to another node."));
            case REMOVED -> removed(message);
        };
        return problem.asException();
    }

    /** Of a read. */
    public static Problem damaged(String message) {
        return Problem.of(ProblemType.REPLICA_DAMAGED, sentences("This node's data is damaged.", message,
                "Nothing was read. Send the request to another node."));
    }

    /** Of what waits on a node that does not belong to its cluster any more. */
    static Problem noMember(ReplicationException why) {
        return why.reason() == Reason.DAMAGED ? damaged(message(why)) : removed(message(why));
    }

    private static Problem removed(String message) {
        return Problem.of(ProblemType.REMOVED, sentences(message + ".", "Nothing was done.", "Send the request to a member."));
    }

    private String votersSeen() {
        Replication.VotersSeen voters = replication.votersSeen();
        String seen = replication.view().nodeId() + " sees " + voters.reachable() + " of " + voters.all() + " voters; "
                + voters.needed() + " needed.";
        return voters.reachable() < voters.needed()
                ? seen + " Writes and linearizable reads are refused."
                : seen + " No leader answered within " + limits.requestTimeout().toMillis() + " ms.";
    }

    private static String message(ReplicationException e) {
        return Objects.requireNonNullElse(e.getMessage(), "");
    }

    private static String sentences(String what, String more, String advice) {
        String said = more.strip();
        if (said.isEmpty()) {
            return what + " " + advice;
        }
        // What a part of the cluster says of itself is often half a sentence.
        return what + " " + said + (said.endsWith(".") ? " " : ". ") + advice;
    }
}
