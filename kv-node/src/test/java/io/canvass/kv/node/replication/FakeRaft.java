package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReadIndex;
import io.canvass.raft.core.ReadOffer;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.Impairment;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.Election;
import io.canvass.raft.runtime.Leadership;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.runtime.ReplicaQueues;
import io.canvass.raft.runtime.RoundOutcome;
import io.canvass.raft.runtime.VoteAnswer;

/** A replica that returns scripted results in order. When none is left, it reports that it is not the leader. */
public final class FakeRaft implements RaftAccess {
    private volatile int versionInUse = Commands.FLOOR;
    private boolean leased;
    private final Queue<CompletableFuture<Applied<Result>>> answers = new ArrayDeque<>();
    private final Queue<CompletableFuture<Long>> readAnswers = new ArrayDeque<>();
    private final List<Bytes> proposed = new ArrayList<>();
    private final Queue<CompletableFuture<Long>> changeAnswers = new ArrayDeque<>();
    private final List<MemberChange> changes = new ArrayList<>();
    private final List<ReplicaKey> transfers = new ArrayList<>();
    private volatile Optional<Impairment> impairment = Optional.empty();
    private volatile Map<String, Impairment> impairments = Map.of();
    private volatile CompletableFuture<Void> handedOver = CompletableFuture.completedFuture(null);
    private final Map<RoundOutcome, Long> rounds = new ConcurrentHashMap<>();
    private final AtomicLong skippedNanos = new AtomicLong();
    private volatile RaftStatus status;
    private volatile CompletableFuture<Void> resigned = CompletableFuture.completedFuture(null);
    private final AtomicInteger resignations = new AtomicInteger();
    private volatile List<Election> elections = List.of();
    private int reads;
    private volatile Optional<ReadOffer> offer = Optional.empty();
    private volatile CompletableFuture<?> applied = CompletableFuture.completedFuture(null);
    private volatile ReplicaKey otherLeader = ReplicaKey.NONE;

    public FakeRaft(RaftStatus status) {
        this.status = status;
    }

    public static Applied<Result> applied(long revision) {
        return new Applied<>(revision, 7, Result.newBuilder().setRevision(revision).build());
    }

    public static RaftException.NotLeader led(ReplicaKey leader) {
        return new RaftException.NotLeader(leader, 7);
    }

    public synchronized FakeRaft answers(Applied<Result> applied) {
        answers.add(CompletableFuture.completedFuture(applied));
        return this;
    }

    public synchronized FakeRaft fails(Throwable failure) {
        answers.add(CompletableFuture.failedFuture(failure));
        return this;
    }

    /** The test completes the next proposal through the returned future. */
    public synchronized CompletableFuture<Applied<Result>> answersLater() {
        CompletableFuture<Applied<Result>> answer = new CompletableFuture<>();
        answers.add(answer);
        return answer;
    }

    public synchronized FakeRaft readAnswers(CompletableFuture<Long> answer) {
        readAnswers.add(answer);
        return this;
    }

    public synchronized List<Bytes> proposed() {
        return List.copyOf(proposed);
    }

    public synchronized int reads() {
        return reads;
    }

    public int resignations() {
        return resignations.get();
    }

    public FakeRaft resigned(CompletableFuture<Void> answer) {
        resigned = answer;
        return this;
    }

    /** Sets the leader to report when no result is scripted. */
    public FakeRaft isLedBy(ReplicaKey leader) {
        otherLeader = leader;
        return this;
    }

    public void status(Statuses next) {
        status = next.get();
        // The replica has listened for as long as its leader has been silent.
        skippedNanos.addAndGet(Math.max(0, status.leaderContactAgeMillis()) * 1_000_000);
    }

    public void round(RoundOutcome round, long count) {
        rounds.put(round, count);
    }

    @Override
    public synchronized CompletableFuture<Applied<Result>> propose(Bytes command) {
        proposed.add(command);
        CompletableFuture<Applied<Result>> answer = answers.poll();
        return answer == null ? CompletableFuture.failedFuture(new RaftException.NotLeader(otherLeader, status.epoch())) : answer;
    }

    @Override
    public CompletableFuture<Applied<Result>> proposeInEpoch(Bytes command, long epoch) {
        return epoch == status.epoch() ? propose(command) : CompletableFuture.failedFuture(led(ReplicaKey.NONE));
    }

    @Override
    public synchronized CompletableFuture<Long> readIndex() {
        reads++;
        CompletableFuture<Long> answer = readAnswers.poll();
        return answer == null ? CompletableFuture.failedFuture(led(otherLeader)) : answer;
    }

    @Override
    public Optional<ReadIndex> readIndexFor(ReplicaKey follower, long epoch) {
        return offer.flatMap(open -> open.to(follower, epoch));
    }

    @Override
    public CompletableFuture<Long> awaitApplied(ReadIndex answer) {
        return applied.thenApply(_ -> answer.index());
    }

    public void offers(Optional<ReadOffer> next) {
        offer = next;
    }

    /** Makes {@link #awaitApplied} wait for this future. */
    public void appliesWith(CompletableFuture<?> next) {
        applied = next;
    }

    @Override
    public synchronized CompletableFuture<Boolean> leaseRead() {
        return leased ? CompletableFuture.completedFuture(true) : readIndex().thenApply(_ -> false);
    }

    @Override
    public boolean offersLeaseReads() {
        return true;
    }

    /** Makes this replica a leader with a lease. */
    public synchronized void holdsLease() {
        leased = true;
    }

    @Override
    public Leadership leadership() {
        RaftStatus now = status;
        return new Leadership(now.leader(), now.epoch(), now.leader().matches(now.self()));
    }

    public void impair(Optional<Impairment> own, Map<String, Impairment> others) {
        impairment = own;
        impairments = others;
    }

    @Override
    public Optional<Impairment> impairment() {
        return impairment;
    }

    @Override
    public Map<String, Impairment> impairments() {
        return impairments;
    }

    @Override
    public long listeningNanos() {
        return System.nanoTime() + skippedNanos.get();
    }

    @Override
    public RaftStatus status() {
        return status;
    }

    @Override
    public List<VoteAnswer> voteAnswers() {
        return List.of();
    }

    @Override
    public List<Election> elections() {
        return elections;
    }

    public void elections(Election... recorded) {
        elections = List.of(recorded);
    }

    @Override
    public ReplicaQueues queues() {
        return new ReplicaQueues(0, 0, 0, 0, 0, 0, 0, 0, OptionalDouble.empty(), OptionalDouble.empty());
    }

    @Override
    public Map<RoundOutcome, Long> rounds() {
        return Map.copyOf(rounds);
    }

    @Override
    public CompletableFuture<Void> resign() {
        resignations.incrementAndGet();
        return resigned;
    }

    /** The test completes the next membership change or check through the returned future. */
    public synchronized CompletableFuture<Long> changesLater() {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        changeAnswers.add(answer);
        return answer;
    }

    public synchronized FakeRaft refusesNext(MemberChange.Refusal refusal) {
        changeAnswers.add(CompletableFuture.failedFuture(new RaftException.ChangeRefused(refusal)));
        return this;
    }

    public synchronized List<MemberChange> changes() {
        return List.copyOf(changes);
    }

    public synchronized List<ReplicaKey> transfers() {
        return List.copyOf(transfers);
    }

    public FakeRaft handedOver(CompletableFuture<Void> answer) {
        handedOver = answer;
        return this;
    }

    @Override
    public synchronized CompletableFuture<Long> changeMembers(MemberChange change, boolean force) {
        changes.add(change);
        CompletableFuture<Long> answer = changeAnswers.poll();
        return answer == null ? CompletableFuture.failedFuture(led(otherLeader)) : answer;
    }

    @Override
    public synchronized CompletableFuture<Optional<MemberChange.Refusal>> checkChange(MemberChange change, boolean force) {
        CompletableFuture<Long> answer = changeAnswers.poll();
        if (answer == null) {
            return CompletableFuture.failedFuture(led(otherLeader));
        }
        return answer.handle((index, failure) -> {
            if (failure instanceof RaftException.ChangeRefused refused) {
                return Optional.of(refused.refusal());
            }
            return Optional.empty();
        });
    }

    @Override
    public List<String> successors() {
        return List.of();
    }

    @Override
    public synchronized CompletableFuture<Void> transfer(ReplicaKey target, Duration timeout) {
        transfers.add(target);
        return handedOver;
    }

    @Override
    public Configuration configuration() {
        return status.configuration();
    }

    @Override
    public void close() {
        // This fake has no resources to close.
    }

    void versionInUse(int version) {
        versionInUse = version;
    }

    @Override
    public int versionInUse() {
        return versionInUse;
    }
}
