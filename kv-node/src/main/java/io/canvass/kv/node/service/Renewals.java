package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.security.DeniedException.Why;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.ClusterRefusals.Attempt;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeasesRenew;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;

/**
 * Renews leases in batches. Each principal has a few batches in flight, and the renewals that find them all busy share
 * the next one. A renewal never joins a batch that was already sent, because its TTL must start after its arrival.
 * Batches may overtake each other, which is safe because no renewal brings a deadline forward.
 *
 * <p>Each batch gets the whole request timeout. If it got only the remaining time of its oldest renewal, every batch of
 * a backlog would fail before a distant leader could answer, and the backlog would never end. Thread-safe.
 */
public final class Renewals {
    public static final int PER_BATCH = ApplyLimits.MAX_RENEWED_LEASES;

    static final int MAX_WAITING = 100_000;

    /**
     * Maximum batches in flight per principal. With more, a busy node's batches would be small, and each costs a read.
     */
    static final int MAX_BATCHES = 4;

    /**
     * Maximum number of {@link Pace#UNHURRIED} renewals sent together. More would hold up the thread that answers them.
     */
    static final int MAX_GATHERED = 64;

    private static final long GATHER_NANOS = Duration.ofMillis(100).toNanos();

    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

    /** Renewing twice is harmless, and giving up at a change of leader could cost the client its lease. */
    private static final Set<Reason> RETRIED = Set.of(Reason.OUTCOME_UNKNOWN, Reason.NO_QUORUM, Reason.OVERLOADED);

    private final Replication replication;
    private final Security security;
    private final GuardedScheduler timers;
    private final Duration timeout;
    private final AtomicInteger unanswered = new AtomicInteger();

    /** The principals that have a batch in flight, or wait to repeat one. Guarded by this. */
    private final Map<Command, Lane> lanes = new HashMap<>();

    /** The unhurried renewals of each principal. They are sent together, and so share a read. Guarded by this. */
    private Map<Command, List<Renewal>> gathered = new LinkedHashMap<>();

    public enum Pace {
        AT_ONCE,
        /** The renewal waits for others, even if a batch could be sent. A batch costs far more than a renewal in it. */
        UNHURRIED
    }

    /**
     * @param revision the store's revision at the renewal; 0 for the ID 0, which no lease has
     * @param ttlMillis 0 if the caller has no such lease
     */
    public record Renewed(long revision, long ttlMillis) {}

    private record Renewal(long lease, long deadlineNanos, CompletableFuture<Renewed> answer, Executor thread) {}

    /** The fields are guarded by the enclosing instance. */
    private static final class Lane {
        /** A command without leases, which identifies the principal that renews them. */
        final Command principal;

        final Deque<Renewal> waiting = new ArrayDeque<>();

        /** The batches in flight, and the failed ones whose pause has not ended. */
        int batches;

        /** The renewals of each batch in flight that still await their answers. */
        final List<List<Renewal>> sent = new ArrayList<>();

        /** Whether a timer looks for overdue renewals. A lane without a backlog needs none. */
        boolean swept;

        /** Why the last batch failed; empty after a success. */
        Optional<ReplicationException> failure = Optional.empty();

        Lane(Command principal) {
            this.principal = principal;
        }
    }

    public Renewals(Replication replication, Security security, GuardedScheduler timers, KvProperties settings) {
        this.replication = replication;
        this.security = security;
        this.timers = timers;
        this.timeout = settings.request().timeout();
    }

    /**
     * Starts to renew leases for the current request. Does not block.
     *
     * @param thread completes the futures of each batch that begins with one of these leases
     * @return a future for each ID, which fails with a {@link Refusal} if the request timeout passes without a renewal
     * @throws Refusal if too many renewals are waiting
     */
    public List<CompletableFuture<Renewed>> renew(List<Long> leases, Executor thread) {
        return renew(leases, Pace.AT_ONCE, thread);
    }

    private List<CompletableFuture<Renewed>> renew(List<Long> leases, Pace pace, Executor thread) {
        Command principal = security.onBehalf(command(List.of()));
        if (unanswered.get() + leases.size() > MAX_WAITING) {
            throw Budgets.overloaded(MAX_WAITING + " lease renewals are waiting on this node", "lease renewals", MAX_WAITING);
        }
        // The leases' TTLs keep running while the request waits for its next step.
        Admitted.current().ifPresent(Admitted::markUrgent);
        long deadlineNanos = timers.host().nanoTime() + timeout.toNanos();
        List<CompletableFuture<Renewed>> answers = new ArrayList<>(leases.size());
        List<Renewal> renewals = new ArrayList<>(leases.size());
        for (long lease : leases) {
            if (lease == 0) {
                answers.add(CompletableFuture.completedFuture(new Renewed(0, 0)));
            } else {
                answers.add(new CompletableFuture<>());
                renewals.add(new Renewal(lease, deadlineNanos, answers.getLast(), thread));
            }
        }
        unanswered.addAndGet(renewals.size());
        switch (pace) {
            case AT_ONCE -> enqueue(principal, renewals);
            case UNHURRIED -> renewals.forEach(renewal -> gather(principal, renewal));
        }
        return answers;
    }

    /** Like {@link #renew}. Getting a result also audits a denial by the state machine. */
    public List<Pending<Renewed>> begin(List<Long> leases, Pace pace, Executor thread) {
        return renew(leases, pace, thread).stream().map(this::pending).toList();
    }

    private Pending<Renewed> pending(CompletableFuture<Renewed> answer) {
        return new Pending<>(answer, () -> {
            try {
                return Pending.join(answer);
            } catch (Refusal e) {
                throw switch (e.kind()) {
                    case FORBIDDEN -> security.deny(Why.FORBIDDEN, e.detail());
                    case UNAUTHENTICATED -> security.deny(Why.UNAUTHENTICATED, e.detail());
                    default -> e;
                };
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw Refusal.unknown("This node stopped while it waited for the renewal.", Repeat.SAFE);
            }
        });
    }

    private void gather(Command principal, Renewal renewal) {
        Map<Command, List<Renewal>> group;
        int size;
        synchronized (this) {
            group = gathered;
            group.computeIfAbsent(principal, _ -> new ArrayList<>()).add(renewal);
            size = group.values().stream().mapToInt(List::size).sum();
        }
        if (size == 1) {
            Future<?> _ = timers.after(GATHER_NANOS, () -> renewal.thread().execute(() -> release(group)));
        } else if (size >= MAX_GATHERED) {
            release(group);
        }
    }

    /** A second call for a group does nothing. */
    private void release(Map<Command, List<Renewal>> group) {
        Map<Command, List<Renewal>> due;
        synchronized (this) {
            due = new LinkedHashMap<>(group);
            group.clear();
            if (!due.isEmpty()) {
                gathered = new LinkedHashMap<>();
            }
        }
        due.forEach(this::enqueue);
    }

    private void enqueue(Command principal, List<Renewal> renewals) {
        Lane lane;
        List<List<Renewal>> batches;
        synchronized (this) {
            lane = lanes.computeIfAbsent(principal, Lane::new);
            lane.waiting.addAll(renewals);
            batches = take(lane);
            if (!lane.waiting.isEmpty()) {
                beginSweeps(lane);
            }
        }
        batches.forEach(batch -> send(lane, batch));
    }

    /** Returns the batches that may be sent now, and ends an idle lane. Call it with the lock. */
    private List<List<Renewal>> take(Lane lane) {
        List<List<Renewal>> batches = new ArrayList<>(1);
        while (lane.batches < MAX_BATCHES && !lane.waiting.isEmpty()) {
            List<Renewal> batch = new ArrayList<>();
            while (batch.size() < PER_BATCH && !lane.waiting.isEmpty()) {
                batch.add(lane.waiting.remove());
            }
            batches.add(batch);
            lane.batches++;
        }
        if (lane.batches == 0) {
            lanes.remove(lane.principal);
        }
        return batches;
    }

    private void send(Lane lane, List<Renewal> batch) {
        Map<Long, Integer> positions = new LinkedHashMap<>();
        batch.forEach(renewal -> positions.putIfAbsent(renewal.lease(), positions.size()));
        Command.Builder command = command(positions.keySet()).toBuilder().mergeFrom(lane.principal);
        Executor thread = batch.getFirst().thread();
        synchronized (this) {
            lane.sent.add(batch);
        }
        // The result arrives on a replica thread, which must not send the responses.
        CompletableFuture<?> _ = propose(command.build()).whenCompleteAsync((result, failure) -> {
            if (failure == null) {
                answered(lane, batch, positions, result);
            } else {
                failed(lane, batch, failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure);
            }
        }, thread);
    }

    private CompletableFuture<Result> propose(Command command) {
        try {
            return replication.write(command, timeout);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void answered(Lane lane, List<Renewal> batch, Map<Long, Integer> positions, Result result) {
        synchronized (this) {
            ended(lane, batch, Optional.empty());
        }
        // Proceed before answering, so that a client's next renewal finds the lane free.
        proceed(lane);
        if (!result.hasLeasesRenewed()) {
            // The command is valid, so either a migration is running or the principal has lost its right.
            Refused refused = result.getRefused();
            boolean migrating = refused.getReason() == Refused.Reason.MIGRATING;
            Refusal.Kind denial = refused.getLoginEnded() ? Refusal.Kind.UNAUTHENTICATED : Refusal.Kind.FORBIDDEN;
            fail(batch, Refusal.of(migrating ? Refusal.Kind.MIGRATING : denial, refused.getDetail()));
            return;
        }
        unanswered.addAndGet(-batch.size());
        for (Renewal renewal : batch) {
            long ttlMillis = result.getLeasesRenewed().getTtlMillis(positions.getOrDefault(renewal.lease(), -1));
            if (ttlMillis == 0 && result.getLeasesRenewed().getForbiddenList().contains(renewal.lease())) {
                renewal.answer().completeExceptionally(Refusal.of(Refusal.Kind.FORBIDDEN, "The principal may not renew this lease."));
            } else {
                renewal.answer().complete(new Renewed(result.getRevision(), ttlMillis));
            }
        }
    }

    private void failed(Lane lane, List<Renewal> batch, Throwable failure) {
        Optional<ReplicationException> known =
                failure instanceof ReplicationException refused ? Optional.of(refused) : Optional.empty();
        List<Renewal> over = new ArrayList<>();
        synchronized (this) {
            ended(lane, batch, known);
            if (known.filter(refused -> RETRIED.contains(refused.reason())).isPresent()) {
                batch.reversed().forEach(lane.waiting::addFirst);
                beginSweeps(lane);
            } else {
                over.addAll(batch);
            }
            over.addAll(takeOverdue(lane));
        }
        // Pause first, so that an immediate failure does not cause a busy loop.
        Future<?> _ = timers.after(RETRY_NANOS, () -> timers.host().execute(() -> proceed(lane)));
        fail(over, known.<Throwable>map(this::explained).orElse(failure));
    }

    /** Call it with the lock. Afterwards no sweep changes the batch. */
    @SuppressWarnings("ReferenceEquality") // Two empty batches are equal, so compare by identity.
    private static void ended(Lane lane, List<Renewal> batch, Optional<ReplicationException> failure) {
        lane.sent.removeIf(sent -> sent == batch);
        lane.failure = failure;
    }

    /** Call it with the lock. */
    private void beginSweeps(Lane lane) {
        if (!lane.swept) {
            lane.swept = true;
            Future<?> _ = timers.after(RETRY_NANOS, () -> sweep(lane));
        }
    }

    /** Fails the renewals whose own timeout has passed, even if their batch is still in flight. */
    private void sweep(Lane lane) {
        List<Renewal> over;
        Optional<ReplicationException> failure;
        synchronized (this) {
            over = takeOverdue(lane);
            failure = lane.failure;
            lane.swept = false;
            if (lane.batches > 0) {
                beginSweeps(lane);
            }
        }
        if (!over.isEmpty()) {
            Throwable why = explained(failure.orElseGet(() ->
                    new ReplicationException(Reason.OUTCOME_UNKNOWN, "The leader did not answer in time")));
            over.getFirst().thread().execute(() -> fail(over, why));
        }
    }

    /** Call it with the lock. Batches fail in any order, so the oldest renewal need not be the first. */
    private List<Renewal> takeOverdue(Lane lane) {
        long now = timers.host().nanoTime();
        Predicate<Renewal> overdue = renewal -> renewal.deadlineNanos() - now <= 0;
        List<Renewal> over = new ArrayList<>();
        Stream.<Collection<Renewal>>concat(Stream.of(lane.waiting), lane.sent.stream()).forEach(renewals -> {
            renewals.stream().filter(overdue).forEach(over::add);
            renewals.removeIf(overdue);
        });
        return over;
    }

    private Throwable explained(ReplicationException failure) {
        return ClusterRefusals.explained(Attempt.REPEATABLE_WRITE, failure, replication, timeout);
    }

    private void fail(List<Renewal> renewals, Throwable failure) {
        unanswered.addAndGet(-renewals.size());
        renewals.forEach(renewal -> renewal.answer().completeExceptionally(failure));
    }

    /** Called once for each batch that was sent. */
    private void proceed(Lane lane) {
        List<List<Renewal>> batches;
        synchronized (this) {
            lane.batches--;
            batches = take(lane);
        }
        batches.forEach(batch -> send(lane, batch));
    }

    private static Command command(Iterable<Long> leases) {
        return Command.newBuilder().setLeasesRenew(LeasesRenew.newBuilder().addAllLease(leases)).build();
    }
}
