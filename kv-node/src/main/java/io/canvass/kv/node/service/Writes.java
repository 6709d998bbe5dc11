package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.Replication.ClusterView;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.security.DeniedException.Why;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.WrittenKeys;
import io.canvass.kv.node.service.ClusterRefusals.Attempt;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.Renewable;
import io.canvass.kv.store.ResultSizes;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.FirstRevision;
import io.canvass.proto.kv.v1.LeaseRenew;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;

/**
 * The only way for an API to change the store. Every command passes the limits, the protected prefixes, the caller's rights
 * and the memory budget before it is replicated. Methods throw a {@link Refusal} if the command did not reach the state
 * machine, or if the outcome is unknown. The state machine's own refusals are part of the result. Thread-safe.
 */
public final class Writes {
    private final Replication replication;
    private final Duration timeout;
    private final CommandLimits limits;
    private final ProtectedPrefixes protection;
    private final KeysInFlight inFlight;
    private final Security security;
    private final ResultSizes sizes;
    private final LeaseBudget leases;
    private final ReadBarrier reads;
    private final GuardedQueries queries;
    private final RetryMeters retries;
    private final AtomicLong highestRevision = new AtomicLong();

    public Writes(
            Replication replication,
            KvProperties settings,
            KeysInFlight inFlight,
            Security security,
            ResultSizes sizes,
            LeaseBudget leases,
            ReadBarrier reads,
            GuardedQueries queries,
            RetryMeters retries) {
        this.replication = replication;
        this.timeout = settings.request().timeout();
        this.limits = new CommandLimits(settings);
        this.protection = new ProtectedPrefixes(settings);
        this.inFlight = inFlight;
        this.security = security;
        this.sizes = sizes;
        this.leases = leases;
        this.reads = reads;
        this.queries = queries;
        this.retries = retries;
    }

    /** This node's current view of the leader. Makes no network call. */
    public ClusterView view() {
        return replication.view();
    }

    /** The highest revision that a write through this node has reached. The node's own store may not have it yet. */
    public long highestRevision() {
        return highestRevision.get();
    }

    /** Replicates a command that has no idempotency key, and waits for its result. */
    public Result write(Command command, Repeat repeat) {
        return begin(command, repeat).get();
    }

    /** Like {@link #begin(Command, Optional, Repeat)}, but waits for the result. */
    public Result write(Command command, Optional<Idempotent> once, Repeat repeat) {
        return begin(command, once, repeat).get();
    }

    /**
     * Starts a write. It blocks only for a command that returns values or revokes a lease, and in
     * {@link Admitted#holdWrite} and {@link LeaseBudget#admit}.
     *
     * @param once the request's idempotency key and deadline
     * @param repeat whether a retry without a key is safe
     */
    public Pending<Result> begin(Command command, Optional<Idempotent> once, Repeat repeat) {
        if (once.isEmpty()) {
            return begin(command, repeat);
        }
        Admitted request = Admitted.current().orElseThrow();
        KeysInFlight.Hold hold = inFlight.hold(once.map(Idempotent::key));
        Pending<Result> write;
        try {
            write = start(keyed(command, once.get()), Repeat.SAFE);
        } catch (RuntimeException | Error e) {
            hold.close();
            throw e;
        }
        return new Pending<>(write.done(), () -> {
            try (hold) {
                Result result = write.get();
                request.answered(result);
                return accepted(result);
            }
        });
    }

    private Command keyed(Command command, Idempotent once) {
        Command keyed = Idempotent.under(once.key(), command);
        if (once.sinceMillis().isEmpty()) {
            return keyed;
        }
        return keyed.toBuilder()
                .setIdempotency(keyed.getIdempotency().toBuilder().setSinceMillis(once.sinceMillis().getAsLong()))
                .build();
    }

    /**
     * Starts a batch or import.
     *
     * @param key the idempotency key of the whole request, which stays in flight until the series is closed
     */
    public Series series(Optional<ByteString> key) {
        return new Series(this, key, inFlight.hold(key));
    }

    /**
     * Starts a write without an idempotency key. A request that starts several must limit how many it has in flight.
     */
    public Pending<Result> begin(Command command, Repeat repeat) {
        Pending<Result> write = start(command, repeat);
        return new Pending<>(write.done(), () -> accepted(write.get()));
    }

    private Pending<Result> start(Command command, Repeat repeat) {
        limits.check(command);
        Optional<Refused> invalid = command.hasTxn() ? Validity.problem(command) : Optional.empty();
        if (invalid.isPresent()) {
            return Pending.of(Result.newBuilder().setRefused(invalid.get()).build());
        }
        protection.check(command);
        if (command.hasCompact()) {
            requireStillOpen();
        }
        Command signed = leases.withReserve(authorized(command));
        Command authorized = command.hasLeaseRevoke() ? mayEnd(signed) : signed;
        long resultBytes = sizes.of(command);
        Optional<Admitted> request = Admitted.current();
        Pending<Result> write = pending(repeat, leases.admit(authorized, () -> {
            request.ifPresent(holder -> holder.holdWrite(authorized::getSerializedSize, resultBytes));
            return propose(authorized, timeout);
        }));
        request.ifPresent(holder -> holder.releaseLogAfter(write.done()));
        return security.writtenKeys().map(written -> audited(command, write, written)).orElse(write);
    }

    private static Pending<Result> audited(Command command, Pending<Result> write, WrittenKeys written) {
        written.begun(command);
        return new Pending<>(write.done(), () -> {
            try {
                Result result = write.get();
                written.applied(command, result);
                return result;
            } catch (Refusal e) {
                written.failed(command);
                throw e;
            }
        });
    }

    /** See {@link KvQueries#renewable}. Empty also if the store cannot be read, because the log then decides. */
    public Optional<Renewable> renewable(LockAcquire ask) {
        try {
            return replication.lookUpForRenewal(() -> queries.renewable(ask));
        } catch (StoreException _) {
            return Optional.empty();
        }
    }

    /**
     * Renews a holder's lease. See {@link Replication#renew}.
     *
     * @param acquire has the holder's token, so it adds nothing to the store and needs no budget
     */
    public Result renew(long lease, Command acquire) {
        Command logged = authorized(acquire);
        Command renewal = authorized(
                Command.newBuilder().setLeaseRenew(LeaseRenew.newBuilder().setLease(lease)).build());
        CompletableFuture<Result> begun;
        try {
            begun = replication.renew(renewal, logged, timeout);
        } catch (ReplicationException e) {
            begun = CompletableFuture.failedFuture(e);
        }
        return accepted(await(begun, Attempt.REPEATABLE_WRITE));
    }

    /** Refuses an unconditional write to a protected key early, before its value is read. */
    public void requireUnprotected(Command command) {
        protection.check(command);
    }

    /** Checks a command that will become part of a larger one, so that a refusal can name the part. */
    public void requireAllowed(Command command) {
        protection.check(command);
        authorized(command);
    }

    /**
     * Checks a command as {@link #begin} does, and estimates its result's size from this node's store; 0 if it is
     * invalid.
     */
    long resultBytes(Command command) {
        limits.check(command);
        if (Validity.problem(command).isPresent()) {
            return 0;
        }
        requireAllowed(command);
        return sizes.of(command);
    }

    /** Makes sure that this node's revision is at least 1. Needs no right, because it changes no key. */
    public void reachFirstRevision() {
        if (queries.revision() == 0) {
            // This node may only be behind.
            reads.awaitFreshness(Consistency.LINEARIZABLE);
        }
        if (queries.revision() == 0) {
            replicate(Command.newBuilder().setFirstRevision(FirstRevision.getDefaultInstance()).build(), Repeat.SAFE).get();
            reads.awaitFreshness(Consistency.LINEARIZABLE);
        }
    }

    /** Removes a waiter from its queue. Skips authorization, because a caller that has lost its right must still leave. */
    public Result withdraw(LockRelease place) {
        return replicate(security.trusted(Command.newBuilder().setLockRelease(place).build()), Repeat.SAFE).get();
    }

    /** Like {@link #withdraw(LockRelease)}, for etcd's locks and elections, where each waiter is a key. */
    public Result withdraw(Txn deletion, Optional<Duration> within) {
        Command command = security.trusted(Command.newBuilder().setTxn(deletion).build());
        return await(propose(command, within.orElse(timeout)), Attempt.REPEATABLE_WRITE);
    }

    /**
     * Guards a change that the state machine accepts without a principal. A node that is behind may not know that
     * authentication was turned on.
     */
    void requireStillOpen() {
        if (!security.isOn()) {
            reads.awaitFreshness(Consistency.LINEARIZABLE);
            security.requireKnown(security.current());
        }
    }

    private Command authorized(Command command) {
        try {
            return security.onBehalf(command);
        } catch (DeniedException e) {
            throw Refusal.from(e).orElseThrow();
        }
    }

    /** Revoking deletes the attached keys and locks. The state machine checks the rights again. */
    private Command mayEnd(Command revoke) {
        if (security.isAdmin()) {
            return revoke;
        }
        long lease = revoke.getLeaseRevoke().getLease();
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        Caller caller = security.current().caller();
        AtomicBoolean follows = new AtomicBoolean();
        if (queries.lease(lease).isPresent() && !queries.mayEnd(lease, need -> {
            follows.compareAndSet(false, security.comesFromFolder(caller, need));
            return security.may(caller, need);
        })) {
            throw denied(Why.FORBIDDEN,
                    "Revoking the lease would delete keys or locks that the principal may not change.");
        }
        return follows.get() ? Security.followingFolders(revoke) : revoke;
    }

    private Pending<Result> replicate(Command command, Repeat repeat) {
        return pending(repeat, propose(command, timeout));
    }

    private Pending<Result> pending(Repeat repeat, CompletableFuture<Result> begun) {
        return new Pending<>(begun, () -> await(begun, repeat == Repeat.SAFE ? Attempt.REPEATABLE_WRITE : Attempt.WRITE));
    }

    /** The authorship is added last, because it differs between the attempts that share an idempotency digest. */
    private CompletableFuture<Result> propose(Command command, Duration within) {
        if (!writesVersions(command)) {
            return send(command, within);
        }
        return send(command.toBuilder().setAuthorship(security.authorship(command)).build(), within);
    }

    private static boolean writesVersions(Command command) {
        return switch (command.getKindCase()) {
            case PUT, DELETE, DELETE_RANGE, TXN, ADD, LEASE_REVOKE -> true;
            default -> false;
        };
    }

    private CompletableFuture<Result> send(Command command, Duration within) {
        try {
            return replication.write(command, within);
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Result await(CompletableFuture<Result> begun, Attempt attempt) {
        try {
            Result result = Pending.join(begun);
            if (result.getRevision() > highestRevision.get()) {
                highestRevision.accumulateAndGet(result.getRevision(), Math::max);
            }
            return result;
        } catch (ReplicationException e) {
            throw ClusterRefusals.explained(attempt, e, replication, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ClusterRefusals.of(attempt, Reason.OUTCOME_UNKNOWN, "This node stopped while it waited for the result.");
        }
    }

    /** Throws the refusals that any kind of command can get. */
    private Result accepted(Result result) {
        retries.count(result);
        String detail = result.getRefused().getDetail();
        return switch (result.getRefused().getReason()) {
            case IDEMPOTENCY_KEY_REUSED -> throw Refusal.of(Refusal.Kind.IDEMPOTENCY_KEY_REUSED,
                    "The Idempotency-Key was already used for a different request. Nothing was changed. Use a new key.");
            case DEADLINE_PASSED, PART_TOO_LATE -> throw Refusal.of(Refusal.Kind.IDEMPOTENCY_EXPIRED,
                    detail + " This attempt changed nothing, but an earlier one may have been applied.");
            case RESULT_DISCARDED -> throw Refusal.of(Refusal.Kind.RESULT_DISCARDED, detail + " This attempt changed nothing.")
                    .with("revision", result.getRevision());
            case SINCE_UNKNOWN -> throw Refusal.of(Refusal.Kind.SINCE_UNKNOWN, detail + " Nothing was changed.");
            case PART_TOO_EARLY -> throw Refusal.of(Refusal.Kind.EARLIER_LINE_FAILED, detail + " Send the whole request again.");
            case FORBIDDEN ->
                throw denied(result.getRefused().getLoginEnded() ? Why.UNAUTHENTICATED : Why.FORBIDDEN, detail);
            case MIGRATING -> throw Refusal.of(Refusal.Kind.MIGRATING, detail);
            default -> result;
        };
    }

    private Refusal denied(Why why, String detail) {
        return Refusal.from(security.deny(why, detail)).orElseThrow();
    }
}
