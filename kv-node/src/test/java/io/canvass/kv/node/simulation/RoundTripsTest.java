package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.Node;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.watch.WatchFilter;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LeaseRenew;
import io.canvass.proto.kv.v1.LeasesRenew;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.simulation.ClusterRun;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The round trips between three voters, and the syncs, for which each common call waits with the default settings. Node 0 leads. A
 * call that waits for a timer has a different cost.
 */
@Tag("full")
class RoundTripsTest {
    /** Enough to show a rule that slows only steady load. */
    private static final int CALLS = 40;

    private static final ByteString NAME = ByteString.copyFromUtf8("name");

    // Primes, so that no timer is a sum of them.
    private static final long HOP_NANOS = 100_003;
    private static final long SYNC_NANOS = 1_009;
    private static final long COMMIT_DELAY_NANOS = Duration.ofMillis(2).toNanos();
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final NodeCluster cluster =
            new NodeCluster(application -> ClusterRun.timed(HOP_NANOS, SYNC_NANOS, COMMIT_DELAY_NANOS, application));
    private final ClusterRun run = cluster.run;
    /** The leader is first. */
    private final List<Node> nodes = new ArrayList<>();

    /** @param timerNanos the time that neither messages nor syncs explain */
    private record Cost(double roundTrips, long syncs, long timerNanos) {
        static Cost of(double roundTrips, long syncs) {
            return new Cost(roundTrips, syncs, 0);
        }
    }

    @BeforeEach
    void start() {
        IntStream.range(0, run.servers()).forEach(run::start);
        runFor(8 * ClusterRun.ELECTION_TIMEOUT_NANOS);
        cluster.processes().forEach(one -> nodes.add(one.node.replica.leadership().here() ? 0 : nodes.size(), one.node));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aReadTakesOneRoundTripOnEveryNode() {
        nodes.forEach(node -> assertEachCosts(Cost.of(1, 0), () -> done(node.replication.awaitLinearizable(TIMEOUT))));
    }

    @Test
    void aRenewalTakesOneRoundTripAndNoSyncOnEveryNode() {
        LeaseGrant.Builder grant = LeaseGrant.newBuilder().setTtlMillis(60_000);
        long lease = done(write(nodes.getFirst(), Command.newBuilder().setLeaseGrant(grant))).getLease().getId();
        Command.Builder one = Command.newBuilder().setLeaseRenew(LeaseRenew.newBuilder().setLease(lease));
        Command.Builder batch = Command.newBuilder().setLeasesRenew(LeasesRenew.newBuilder().addLease(lease));

        for (Node node : nodes) {
            assertEachCosts(Cost.of(1, 0), () -> assertThat(done(write(node, one)).getLease().getTtlMillis()).isEqualTo(60_000));
            assertEachCosts(Cost.of(1, 0), () -> assertThat(done(write(node, batch)).getLeasesRenewed().getTtlMillis(0)).isEqualTo(60_000));
        }
    }

    @Test
    void aRenewalThroughAFollowerIsOneRequestAndOneResponse() {
        Command.Builder renewal = renewalOfNewLease();

        List<Long> messages = Stream.generate(() -> {
            runFor(4 * HOP_NANOS);
            long before = run.messages();
            done(write(nodes.get(1), renewal));
            return run.messages() - before;
        }).limit(CALLS).sorted().toList();

        // Heartbeats and probes coincide with a few renewals.
        assertThat(messages.subList(0, CALLS - 4)).containsOnly(2L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aRenewalTakesNoLongerJustAfterAWriteAndSeesIt(int writer) {
        Command.Builder renewal = renewalOfNewLease();
        // Until this time has passed, the leader may still notify the follower of commits at once.
        done(write(nodes.get(1), renewal));
        runFor(2 * ClusterRun.ELECTION_TIMEOUT_NANOS);

        assertEachCosts(Cost.of(2, 1), () -> {
            long written = done(put(writer)).getRevision();
            assertThat(done(write(nodes.get(1), renewal)).getRevision()).isEqualTo(written);
        });
    }

    private Command.Builder renewalOfNewLease() {
        LeaseGrant.Builder grant = LeaseGrant.newBuilder().setTtlMillis(60_000);
        long lease = done(write(nodes.getFirst(), Command.newBuilder().setLeaseGrant(grant))).getLease().getId();
        return Command.newBuilder().setLeaseRenew(LeaseRenew.newBuilder().setLease(lease));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aReadTakesNoLongerJustAfterAWriteAndSeesIt(int writer) {
        nodes.forEach(node -> assertEachCosts(Cost.of(2, 1), () -> {
            long written = done(put(writer)).getRevision();
            done(node.replication.awaitLinearizable(TIMEOUT));
            assertThat(node.store.revision()).isEqualTo(written);
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aWriteTakesOneRoundTripAndOneSyncAndIsThenVisibleOnItsNode(int node) {
        KvStore store = nodes.get(node).store;
        assertEachCosts(Cost.of(1, 1), () -> assertThat(done(put(node)).getRevision()).isEqualTo(store.revision()));
        runFor(2 * ClusterRun.ELECTION_TIMEOUT_NANOS);
        assertEachCosts(Cost.of(1, 1), () -> done(put(node)));
    }

    @Test
    void theLeadersAnswerEndsAWriteThroughAFollowerWhoseDiskIsSlow() {
        slowDisk(1, 10_000);

        assertThat(cost(() -> done(put(1)))).isEqualTo(Cost.of(2, 1));
    }

    /** The leader is behind the acknowledged write, as a follower can be. */
    @Test
    void aRevisionThatAFollowerAcknowledgedReachesTheLeaderHalfARoundTripLater() {
        assertEachCosts(Cost.of(1.5, 1), () -> {
            long written = done(put(1)).getRevision();
            assertThat(nodes.getFirst().store.revision()).isEqualTo(written - 1);
            assertThat(done(reach(nodes.getFirst(), written))).isTrue();
        });
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 1", "0, 1, 0.5", "0, 2, 0.5", "1, 0, 1.5", "1, 1, 1", "1, 2, 1"})
    void anEventReachesAFollowerHalfARoundTripBeforeTheLeader(int writer, int watcher, double roundTrips) {
        assertEachLaterCallCosts(Cost.of(roundTrips, 1), () -> event(writer, watcher));
    }

    @Test
    void aReadThatWaitsForARevisionEndsAsEarlyAsAnEvent() {
        assertEachLaterCallCosts(Cost.of(0.5, 1), () -> {
            var _ = put(0);
            done(reach(nodes.get(2), nodes.get(2).store.revision() + 1));
        });
    }

    @Test
    void onlyTheFirstWaiterThatArrivesAfterTheAcknowledgementWaitsForTheCommitDelay() {
        Runnable call = () -> done(reach(nodes.get(2), done(put(0)).getRevision()));
        long delay = COMMIT_DELAY_NANOS;
        long begun = run.now();

        call.run();

        assertThat(run.now() - begun).isBetween(delay, delay + delay / 4);
        assertEachCosts(Cost.of(1, 1), call);
    }

    @Test
    void anEventOnASlowerFollowerWaitsOnlyForItsSync() {
        slowDisk(2, 5);

        assertEachLaterCallCosts(Cost.of(0.5, 5), () -> event(0, 2));
    }

    /** From the release to the waiter's second acquire. {@code LockHandoverTest} shows that a waiter makes no other call. */
    @ParameterizedTest
    @CsvSource({"0, 0, 2", "0, 1, 1.5", "1, 0, 2.5", "1, 2, 2"})
    void aLockIsHandedOverWithAnEventAndAWrite(int holder, int waiter, double roundTrips) {
        QueueWatch watch = nodes.get(waiter).queueWatch;
        long token = done(acquire(holder, "holder")).getLockTaken().getTicket().getToken();
        AtomicBoolean woken = new AtomicBoolean();
        watch.enter().orElseThrow().follow(done(acquire(waiter, "waiter")).getLockQueued().getTicket().getToken(), () -> woken.set(true));
        // The waiter's own write must not be the reason for a prompt notice.
        runFor(2 * ClusterRun.ELECTION_TIMEOUT_NANOS);

        assertThat(cost(() -> {
            LockRelease.Builder release = LockRelease.newBuilder().setSpace(LockSpace.LOCK).setName(NAME).setToken(token);
            var _ = write(nodes.get(holder), Command.newBuilder().setLockRelease(release));
            await(woken::get);
            assertThat(done(acquire(waiter, "waiter")).hasLockTaken()).isTrue();
        })).isEqualTo(Cost.of(roundTrips, 2));
    }

    /** Such a lock consists of keys, and its waiter confirms a change with a read; see {@code LockHandoverTest}. */
    @ParameterizedTest
    @CsvSource({"0, 0, 2", "0, 1, 1.5", "1, 0, 2.5", "1, 2, 2"})
    void aLockOfTheEtcdApiIsHandedOverWithAnEventAndARead(int holder, int waiter, double roundTrips) {
        assertEachLaterCallCosts(Cost.of(roundTrips, 1), () -> {
            event(holder, waiter);
            done(nodes.get(waiter).replication.awaitLinearizable(TIMEOUT));
        });
    }

    /** Node 1 takes over. Its own write waits for a third sync, because it just misses that of the epoch's first entry. */
    @ParameterizedTest
    @CsvSource({"1, 2.5, 3", "0, 3, 2", "2, 3, 3"})
    void aWriteThatMeetsAHandoverWaitsForOneSyncOfVotesAndNoTimer(int node, double roundTrips, int syncs) {
        done(put(node));
        assertThat(cost(() -> {
            handOver();
            assertThat(done(put(node)).getRevision()).isEqualTo(2);
        })).isEqualTo(Cost.of(roundTrips, syncs));
    }

    @Test
    void aSuccessorCommitsAfterTwoAndAHalfRoundTripsAndTwoSyncs() {
        KvStore successor = nodes.get(1).store;
        long epoch = successor.state().appliedEpoch();
        assertThat(cost(() -> {
            handOver();
            await(() -> successor.state().appliedEpoch() > epoch);
        })).isEqualTo(Cost.of(2.5, 2));
    }

    /** As at a shutdown, the leader chooses its successor. */
    private void handOver() {
        var _ = nodes.getFirst().replica.transfer(ReplicaKey.NONE, Duration.ofSeconds(1));
    }

    private void assertEachCosts(Cost expected, Runnable call) {
        assertThat(Stream.generate(() -> cost(call)).limit(CALLS).distinct()).containsExactly(expected);
    }

    /** The first call tells the leader that callers wait. A real watch does that with the next heartbeat. */
    private void assertEachLaterCallCosts(Cost expected, Runnable call) {
        call.run();
        assertEachCosts(expected, call);
    }

    /** Opens a watch, writes, and waits until the change is in the feed that the node's watches read. */
    private void event(int writer, int watcher) {
        KvStore store = nodes.get(watcher).store;
        FeedPosition next = FeedPosition.at(nodes.getFirst().store.revision() + 1);
        try (var _ = nodes.get(watcher).hub.changeSignal(new WatchFilter.Prefix(Bytes.EMPTY), () -> {})) {
            var _ = put(writer);
            await(() -> store.revision() >= next.revision());
        }
        assertThat(store.queries().changes(next, 1, Long.MAX_VALUE, Previous.WITHOUT).revisions()).hasSize(1);
    }

    private CompletableFuture<Result> put(int node) {
        return write(nodes.get(node), Command.newBuilder().setPut(Put.newBuilder().setKey(NAME)));
    }

    private CompletableFuture<Result> acquire(int node, String owner) {
        return write(nodes.get(node), Command.newBuilder().setLockAcquire(LockAcquire.newBuilder()
                .setSpace(LockSpace.LOCK).setName(NAME).setOwner(ByteString.copyFromUtf8(owner)).setTtlMillis(60_000).setWait(true)));
    }

    private <T> T done(CompletableFuture<T> call) {
        await(call::isDone);
        return call.join();
    }

    private static CompletableFuture<Result> write(Node node, Command.Builder command) {
        return node.replication.write(command.build(), TIMEOUT);
    }

    private static CompletableFuture<Boolean> reach(Node node, long revision) {
        return node.replication.awaitRevision(revision, TIMEOUT);
    }

    private void slowDisk(int node, int syncs) {
        run.everySyncTakes(Integer.parseInt(nodes.get(node).replica.status().self().nodeId().substring(1)), syncs * SYNC_NANOS);
    }

    private void runFor(long nanos) {
        run.runUntil(() -> false, nanos);
    }

    private void await(BooleanSupplier reached) {
        assertThat(run.runUntil(reached, ClusterRun.ELECTION_TIMEOUT_NANOS)).as("in an election timeout").isTrue();
    }

    /** Lets earlier messages arrive, and then times the operation. */
    private Cost cost(Runnable operation) {
        runFor(4 * HOP_NANOS);
        long begun = run.now();
        operation.run();
        long nanos = run.now() - begun;
        long hops = nanos / HOP_NANOS;
        return new Cost(hops / 2.0, nanos % HOP_NANOS / SYNC_NANOS, nanos % HOP_NANOS % SYNC_NANOS);
    }
}
