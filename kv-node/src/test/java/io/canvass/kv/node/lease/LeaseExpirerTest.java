package io.canvass.kv.node.lease;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.MigrationSteps;
import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LeaseRenew;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.RaftException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Uses a real store. The test controls the clock and when proposals are applied. */
@Tag("gate")
class LeaseExpirerTest {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TTL = Duration.ofSeconds(10);
    /** How far short of a deadline a test stops the clock. */
    private static final Duration ALMOST = Duration.ofMillis(1);

    @TempDir
    private Path directory;

    private final FakeRaft raft = new FakeRaft(leader(7).get());
    private final List<String> ended = new ArrayList<>();
    private final Queue<CompletableFuture<Applied<Result>>> inFlight = new ArrayDeque<>();
    private final LeaseTimes times = new LeaseTimes(this::now);
    private long nowNanos = Long.MAX_VALUE - TIMEOUT.toNanos();
    private long index;
    private long epoch = 6;
    private long wallMillis = 1_000;
    private KvStore store;
    private LeaseExpirer expirer;

    private long now() {
        return nowNanos;
    }

    private static Statuses leader(long epoch) {
        return Statuses.leader().epoch(epoch);
    }

    @BeforeEach
    void open() {
        store = KvStore.open(directory.resolve("state"));
        times.attach(store);
        expirer = new LeaseExpirer(
                raft,
                times,
                () -> store.state().appliedEpoch(),
                () -> new LeaseExpirer.Progress(Duration.ZERO, Duration.ZERO),
                new LeaseExpirer.Timing(TICK, TIMEOUT, () -> wallMillis),
                (leases, late) -> ended.add(leases + " late by " + TimeUnit.NANOSECONDS.toMillis(late) + " ms"),
                Runnable::run);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private Result apply(Command command) {
        Entry entry = new Entry(++index, epoch, EntryKind.COMMAND, wallMillis, Bytes.wrap(command.toByteArray()));
        return store.apply(List.of(entry)).getFirst();
    }

    /** Becomes the leader and commits an entry in the new epoch. */
    private void lead(long newEpoch) {
        epoch = newEpoch;
        raft.status(leader(newEpoch));
        store.apply(List.of(new Entry(++index, epoch, EntryKind.LEADER_CHANGE, wallMillis, Bytes.EMPTY)));
        expirer.tick();
    }

    private long grant() {
        return apply(Command.newBuilder()
                        .setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(TTL.toMillis()))
                        .build())
                .getLease()
                .getId();
    }

    private static Command keepAlive(long lease) {
        return Command.newBuilder().setLeaseRenew(LeaseRenew.newBuilder().setLease(lease)).build();
    }

    /** Advances the clock, running each tick. */
    private void pass(Duration time) {
        long end = nowNanos + time.toNanos();
        while (end - nowNanos > 0) {
            nowNanos += Math.min(TICK.toNanos(), end - nowNanos);
            expirer.tick();
        }
    }

    /** The next proposals stay pending until {@link #commit}. */
    private void expectProposals(int count) {
        for (int i = 0; i < count; i++) {
            inFlight.add(raft.answersLater());
        }
    }

    private LeaseExpire proposed(int number) {
        try {
            return Command.parseFrom(raft.proposed().get(number).array()).getLeaseExpire();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    private Result commit(int number) {
        Result result = apply(Command.newBuilder().setLeaseExpire(proposed(number)).build());
        inFlight.remove().complete(new Applied<>(index, epoch, result));
        return result;
    }

    @Test
    void aLeaseExpiresWithinOneTickAfterItsDeadline() {
        lead(7);
        pass(Duration.ofMillis(50));
        long lease = grant();
        expectProposals(1);

        pass(TTL.minus(ALMOST));
        assertThat(raft.proposed()).isEmpty();
        assertThat(store.queries().lease(lease)).isPresent();
        pass(TICK);
        assertThat(raft.proposed()).hasSize(1);
        assertThat(commit(0).getLeasesExpired().getLeaseList()).containsExactly(lease);
        assertThat(store.queries().lease(lease)).isEmpty();
        assertThat(times.size()).isZero();
        assertThat(ended).containsExactly("1 late by 99 ms");
    }

    @Test
    void anExpiryHasTheLeadersTime() {
        lead(7);
        grant();
        wallMillis = 5000;
        expectProposals(1);

        pass(TTL.plus(TICK));

        assertThat(Commands.parse(raft.proposed().getFirst()).getAuthorship())
                .isEqualTo(Authorship.newBuilder().setTimeMillis(5000).build());
    }

    @Test
    void noLeaseExpiresDuringAMigrationAndItsEndStartsEveryTtl() {
        lead(7);
        apply(MigrationSteps.command(1, 1, MigrationSteps.claim(0, 50)));
        apply(MigrationSteps.command(1, 2, MigrationSteps.copy(50)));
        apply(MigrationSteps.command(1, 3, MigrationSteps.loadLast(List.of(MigrationSteps.key("a", 7, -5)))));
        apply(MigrationSteps.command(1, 4, MigrationSteps.lease(-5, TTL.toMillis())));
        times.installed(store.state());
        expectProposals(1);
        pass(TTL.multipliedBy(2));

        apply(MigrationSteps.command(1, 5, MigrationSteps.finish(50, 1, 1)));
        pass(TTL.minus(ALMOST));
        assertThat(raft.proposed()).isEmpty();
        pass(TICK);
        assertThat(commit(0).getLeasesExpired().getLeaseList()).containsExactly(-5L);
        assertThat(store.keyCount()).isZero();
    }

    @Test
    void aLeaderExpiresNothingUntilAnEntryOfItsEpochIsApplied() {
        long lease = grant();
        pass(TTL.multipliedBy(3));
        assertThat(raft.proposed()).as("it leads epoch 7, and has applied epoch 6").isEmpty();
        assertThat(times.clock().leads()).isFalse();

        lead(7);
        assertThat(times.clock().leads()).isTrue();
        assertThat(times.remainingNanos(lease)).as("it does not know the previous leader's deadlines")
                .hasValue(TTL.plus(TIMEOUT).toNanos());
    }

    @Test
    void aFollowerExpiresNothing() {
        lead(7);
        grant();
        raft.status(Statuses.follower().epoch(8));
        pass(TTL.multipliedBy(3));
        assertThat(raft.proposed()).isEmpty();
        assertThat(times.clock().leads()).isFalse();
    }

    @Test
    void aMassExpiryIsProposedInConsecutiveBatches() {
        lead(7);
        int leases = 2 * LeaseExpirer.MAX_DUE + 1;
        for (int i = 0; i < leases; i++) {
            grant();
        }
        expectProposals(3);
        pass(TTL.plus(TICK));
        assertThat(raft.proposed()).as("one at a time").hasSize(1);
        assertThat(proposed(0).getDueCount()).isEqualTo(LeaseExpirer.MAX_DUE);
        commit(0);
        assertThat(raft.proposed()).as("the next batch does not wait for a tick").hasSize(2);
        pass(TICK);
        assertThat(raft.proposed()).hasSize(2);
        commit(1);
        commit(2);
        assertThat(times.size()).isZero();
        assertThat(store.queries().leases(0, 1).leases()).isEmpty();
    }

    @Test
    void aFailedExpiryIsProposedAgain() {
        lead(7);
        long lease = grant();
        raft.fails(new RaftException.Overloaded("full"));
        pass(TTL);
        assertThat(raft.proposed()).hasSize(1);
        expectProposals(1);
        pass(TIMEOUT.minus(ALMOST));
        assertThat(raft.proposed()).hasSize(1);
        pass(TICK);
        assertThat(commit(1).getLeasesExpired().getLeaseList()).containsExactly(lease);
        assertThat(ended).containsExactly("1 late by 1099 ms");
    }

    @Test
    void aTtlCountsFromTheKeepAliveThatWasReceived() {
        lead(7);
        long lease = grant();
        pass(TTL.minus(ALMOST));
        CompletableFuture<Applied<Result>> keepAlive = new CompletableFuture<>();
        CompletableFuture<?> _ = times.during(keepAlive(lease), () -> keepAlive);
        pass(Duration.ofSeconds(2));
        assertThat(raft.proposed()).as("the renewal is in flight").isEmpty();
        apply(keepAlive(lease));

        expectProposals(1);
        pass(TTL.minusSeconds(2).minus(ALMOST));
        assertThat(raft.proposed()).isEmpty();
        pass(TICK);
        assertThat(commit(0).getLeasesExpired().getLeaseList()).containsExactly(lease);
    }

    /** The next keep-alive must not inherit the failed one's arrival time. */
    @Test
    void aFailedKeepAliveDoesNotShortenTheNext() {
        lead(7);
        long lease = grant();
        CompletableFuture<Applied<Result>> lost = new CompletableFuture<>();
        CompletableFuture<?> _ = times.during(keepAlive(lease), () -> lost);
        lost.completeExceptionally(new RaftException.Overloaded("full"));
        pass(TTL.dividedBy(2));
        apply(keepAlive(lease));
        pass(TTL.minus(ALMOST));
        assertThat(raft.proposed()).isEmpty();
        assertThat(store.queries().lease(lease)).isPresent();
    }

    @Test
    void acquiringAHeldLockAgainRenewsItsLease() {
        lead(7);
        Command acquire = Command.newBuilder()
                .setLockAcquire(LockAcquire.newBuilder()
                        .setSpace(LockSpace.LOCK)
                        .setName(bytes("nightly"))
                        .setOwner(bytes("job-7"))
                        .setTtlMillis(TTL.toMillis()))
                .build();
        long lease = apply(acquire).getLockTaken().getTicket().getLease();
        pass(TTL.minus(ALMOST));
        CompletableFuture<?> _ = times.during(acquire, CompletableFuture<String>::new);
        pass(TICK);
        assertThat(raft.proposed()).as("the renewal is in flight").isEmpty();
        assertThat(apply(acquire).getLockTaken().getRenewed()).isTrue();
        assertThat(times.remainingNanos(lease)).hasValue(TTL.minus(TICK).toNanos());
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    @Test
    void aLeaseIsNotRevokedByAnOldLeader() {
        lead(7);
        long lease = grant();
        expectProposals(1);
        pass(TTL.plus(TICK));
        assertThat(raft.proposed()).hasSize(1);

        // The expiry from epoch 7 is appended in epoch 8.
        epoch = 8;
        assertThat(commit(0).getLeasesExpired().getLeaseCount()).isZero();
        assertThat(store.queries().lease(lease)).isPresent();
        assertThat(ended).isEmpty();
    }

    @Test
    void aLeaseRenewedWhileItsExpiryIsInFlightSurvives() {
        lead(7);
        long lease = grant();
        expectProposals(1);
        pass(TTL.plus(TICK));
        apply(keepAlive(lease));
        assertThat(commit(0).getLeasesExpired().getLeaseCount()).isZero();
        assertThat(store.queries().lease(lease)).isPresent();
        pass(TTL.minus(TICK));
        assertThat(raft.proposed()).as("its TTL starts again").hasSize(1);
    }

    /** Remaining times are not replicated, so each new leader grants the full TTL. */
    @Test
    void eachNewLeaderRestartsTheTtlAndAddsAnElectionTimeout() {
        lead(7);
        long lease = grant();
        for (long next = 8; next < 12; next++) {
            pass(TTL.minusSeconds(1));
            lead(next);
        }
        assertThat(raft.proposed()).isEmpty();
        assertThat(store.queries().lease(lease)).isPresent();

        expectProposals(1);
        pass(TTL.plus(TIMEOUT).minus(ALMOST));
        assertThat(raft.proposed()).isEmpty();
        pass(TICK);
        assertThat(commit(0).getLeasesExpired().getLeaseList()).containsExactly(lease);
    }

    @Test
    void aLeaderWaitsForKeepAlivesAfterAPause() {
        lead(7);
        long lease = grant();
        nowNanos += TTL.multipliedBy(6).toNanos();
        expirer.tick();
        assertThat(raft.proposed()).as("keep-alives wait in its sockets").isEmpty();
        pass(TIMEOUT.minus(TICK));
        CompletableFuture<?> _ = times.during(keepAlive(lease), CompletableFuture<String>::new);
        apply(keepAlive(lease));

        expectProposals(1);
        pass(TTL.minus(ALMOST));
        assertThat(raft.proposed()).as("it was kept alive").isEmpty();
        pass(TICK);
        assertThat(commit(0).getLeasesExpired().getLeaseList()).containsExactly(lease);
    }

    @Test
    void aLeaseThatAnOutageHasSparedShowsNoTimeLeft() {
        lead(7);
        long lease = grant();
        pass(TTL.minus(TICK));
        times.hindrances().waitsAtDoor(TIMEOUT.multipliedBy(6).toNanos());
        pass(TICK);
        pass(TICK);

        assertThat(raft.proposed()).allMatch(bytes -> Commands.parse(bytes).hasLeaseCheckpoint());
        assertThat(times.remainingNanos(lease)).hasValue(0);
    }

    @Test
    void aPauseBelowTheElectionTimeoutAlsoLetsKeepAlivesArrive() {
        lead(7);
        grant();
        expectProposals(1);
        pass(TTL.minus(ALMOST));
        nowNanos += TIMEOUT.minus(TICK).toNanos();
        expirer.tick();
        assertThat(raft.proposed()).isEmpty();
        pass(TIMEOUT);
        assertThat(raft.proposed()).hasSize(1);
    }

    @Test
    void aPauseDuringAnExpiryAlsoSuspendsTheNextBatch() {
        lead(7);
        for (int i = 0; i <= LeaseExpirer.MAX_DUE; i++) {
            grant();
        }
        expectProposals(1);
        pass(TTL);
        nowNanos += TTL.toNanos();
        commit(0);
        assertThat(raft.proposed()).as("one lease remains").hasSize(1);
        assertThat(times.size()).isEqualTo(1);
    }

    @Test
    void leasesExpireDespiteRepeatedPauses() {
        lead(7);
        grant();
        expectProposals(1);
        nowNanos += TTL.multipliedBy(2).toNanos();
        expirer.tick();
        nowNanos += TTL.multipliedBy(2).toNanos();
        expirer.tick();
        assertThat(raft.proposed()).hasSize(1);
    }

    /** Entry timestamps follow the wall clock, but expiry uses the monotonic clock. */
    @Test
    void aWallClockJumpDoesNotAffectExpiry() {
        lead(7);
        long lease = grant();
        wallMillis += Duration.ofDays(3650).toMillis();
        long later = grant();
        pass(TTL.minus(ALMOST));
        assertThat(raft.proposed()).isEmpty();
        wallMillis = 1;
        expectProposals(1);
        pass(TICK);
        assertThat(commit(0).getLeasesExpired().getLeaseList()).containsExactly(lease, later);
    }

    @Test
    void installingASnapshotReplacesTheTrackedLeases() {
        lead(7);
        grant();
        Path copy = directory.resolve("copy");
        LeaseTimes others = new LeaseTimes(this::now);
        try (KvStore other = KvStore.open(directory.resolve("other"))) {
            others.attach(other);
            for (long i = 1; i <= 5; i++) {
                other.apply(List.of(new Entry(
                        i, 7, EntryKind.COMMAND, 1,
                        Bytes.wrap(Command.newBuilder()
                                .setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(TTL.toMillis()))
                                .build()
                                .toByteArray()))));
            }
            other.checkpoint(copy);
        }
        store.install(copy);
        assertThat(times.size()).isEqualTo(5);
        assertThat(others.size()).isEqualTo(5);
    }

    @Test
    void storedLeasesAreLoadedAtStartup() {
        lead(7);
        long lease = grant();
        store.close();
        store = KvStore.open(directory.resolve("state"));
        LeaseTimes after = new LeaseTimes(this::now);
        after.attach(store);
        assertThat(after.size()).isEqualTo(1);
        assertThat(after.remainingNanos(lease)).as("this node is not the leader").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1 1 1", "4000, 4000 4000"})
    void leasesThatExpireTogetherEndInTheirOwnRevisions(int keys, String sizes) {
        lead(7);
        for (long lease : List.of(grant(), grant(), grant())) {
            for (int i = 0; i < keys; i++) {
                apply(Command.newBuilder().setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(lease + "/" + i)).setLease(lease)).build());
            }
        }
        FeedPosition next = FeedPosition.at(store.revision() + 1);
        expectProposals(2);
        pass(TTL.plus(TICK));
        commit(0);

        assertThat(store.queries().changes(next, Integer.MAX_VALUE, Long.MAX_VALUE, Previous.WITHOUT).revisions())
                .map(revision -> "" + revision.changes().size())
                .containsExactly(sizes.split(" "));
    }
}
