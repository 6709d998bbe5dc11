package io.canvass.kv.replica;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.lease.QueueWatch;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.watch.WatchFilter;
import io.canvass.kv.watch.WatchHub;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LeaseKeepAlive;
import io.canvass.proto.kv.v1.LeaseKeepAlives;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.simulation.CountedCluster;
import io.canvass.raft.simulation.CountedCluster.Cost;
import io.grpc.BindableService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The round trips between three voters, and the syncs, for which each common call waits with the default settings. Node 0 leads. A
 * call that waits for a timer has a different cost.
 */
class RoundTripsTest {
    /** Enough to show a rule that slows only steady load. */
    private static final int CALLS = 40;

    private static final ByteString NAME = ByteString.copyFromUtf8("name");

    private final KvProperties defaults = new Binder(new MapConfigurationPropertySource()).bindOrCreate(KvProperties.PREFIX, KvProperties.class);
    private final CountedCluster cluster;
    private final List<CountedService> nodes;
    private final List<WatchHub> hubs = new ArrayList<>();

    RoundTripsTest(@TempDir Path directory) {
        cluster = new CountedCluster(3, defaults.raft().commitDelay().toNanos(), CountedMachine.in(directory));
        Map<String, List<BindableService>> ports = new HashMap<>();
        nodes = cluster.servers().stream().map(server -> new CountedService(cluster, server, ports)).toList();
        for (CountedService node : nodes) {
            hubs.add(new WatchHub(Host.SYSTEM, node.store.queries(), defaults.watch()));
            node.store.observe(hubs.getLast());
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aReadTakesOneRoundTripOnEveryNode() {
        nodes.forEach(node -> assertEachCosts(Cost.of(1, 0), () -> done(node.read())));
    }

    @Test
    void aRenewalTakesOneRoundTripAndNoSyncOnEveryNode() {
        LeaseGrant.Builder grant = LeaseGrant.newBuilder().setTtlMillis(60_000);
        long lease = done(nodes.getFirst().write(Command.newBuilder().setLeaseGrant(grant))).getLease().getId();
        Command.Builder one = Command.newBuilder().setLeaseKeepAlive(LeaseKeepAlive.newBuilder().setLease(lease));
        Command.Builder batch = Command.newBuilder().setLeaseKeepAlives(LeaseKeepAlives.newBuilder().addLease(lease));

        for (CountedService node : nodes) {
            assertEachCosts(Cost.of(1, 0), () -> assertThat(done(node.write(one)).getLease().getTtlMillis()).isEqualTo(60_000));
            assertEachCosts(Cost.of(1, 0), () -> assertThat(done(node.write(batch)).getLeasesRenewed().getTtlMillis(0)).isEqualTo(60_000));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aReadTakesNoLongerJustAfterAWriteAndSeesIt(int writer) {
        nodes.forEach(node -> assertEachCosts(Cost.of(2, 1), () -> {
            long written = done(put(writer)).getRevision();
            done(node.read());
            assertThat(node.store.revision()).isEqualTo(written);
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aWriteTakesOneRoundTripAndOneSyncAndIsThenVisibleOnItsNode(int node) {
        KvStore store = nodes.get(node).store;
        assertEachCosts(Cost.of(1, 1), () -> assertThat(done(put(node)).getRevision()).isEqualTo(store.revision()));
        cluster.runFor(2 * CountedCluster.ELECTION_TIMEOUT_NANOS);
        assertEachCosts(Cost.of(1, 1), () -> done(put(node)));
    }

    @Test
    void theLeadersAnswerEndsAWriteThroughAFollowerWhoseDiskIsSlow() {
        cluster.slowDisk(cluster.servers().get(1), 10_000);

        assertThat(cluster.cost(() -> done(put(1)))).isEqualTo(Cost.of(2, 1));
    }

    /** The leader is behind the acknowledged write, as a follower can be. */
    @Test
    void aRevisionThatAFollowerAcknowledgedReachesTheLeaderHalfARoundTripLater() {
        assertEachCosts(Cost.of(1.5, 1), () -> {
            long written = done(put(1)).getRevision();
            assertThat(nodes.getFirst().store.revision()).isEqualTo(written - 1);
            assertThat(done(nodes.getFirst().awaitRevision(written))).isTrue();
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
            done(nodes.get(2).awaitRevision(nodes.get(2).store.revision() + 1));
        });
    }

    @Test
    void onlyTheFirstWaiterThatArrivesAfterTheAcknowledgementWaitsForTheCommitDelay() {
        Runnable call = () -> done(nodes.get(2).awaitRevision(done(put(0)).getRevision()));
        long delay = defaults.raft().commitDelay().toNanos();
        long begun = cluster.nanoTime();

        call.run();

        assertThat(cluster.nanoTime() - begun).isBetween(delay, delay + delay / 4);
        assertEachCosts(Cost.of(1, 1), call);
    }

    @Test
    void anEventOnASlowerFollowerWaitsOnlyForItsSync() {
        cluster.slowDisk(cluster.servers().get(2), 5);

        assertEachLaterCallCosts(Cost.of(0.5, 5), () -> event(0, 2));
    }

    /** From the release to the waiter's second acquire. {@code LockHandoverTest} shows that a waiter makes no other call. */
    @ParameterizedTest
    @CsvSource({"0, 0, 2", "0, 1, 1.5", "1, 0, 2.5", "1, 2, 2"})
    void aLockIsHandedOverWithAnEventAndAWrite(int holder, int waiter, double roundTrips) {
        QueueWatch watch = new QueueWatch(Duration.ofMinutes(1), 1);
        nodes.get(waiter).store.observe(watch);
        long token = done(acquire(holder, "holder")).getLockTaken().getTicket().getToken();
        AtomicBoolean woken = new AtomicBoolean();
        watch.enter().orElseThrow().follow(done(acquire(waiter, "waiter")).getLockQueued().getTicket().getToken(), () -> woken.set(true));
        // The waiter's own write must not be the reason for a prompt notice.
        cluster.runFor(2 * CountedCluster.ELECTION_TIMEOUT_NANOS);

        assertThat(cluster.cost(() -> {
            LockRelease.Builder release = LockRelease.newBuilder().setSpace(LockSpace.LOCK).setName(NAME).setToken(token);
            var _ = nodes.get(holder).write(Command.newBuilder().setLockRelease(release));
            cluster.await(woken::get);
            assertThat(done(acquire(waiter, "waiter")).hasLockTaken()).isTrue();
        })).isEqualTo(Cost.of(roundTrips, 2));
    }

    /** Such a lock consists of keys, and its waiter confirms a change with a read; see {@code LockHandoverTest}. */
    @ParameterizedTest
    @CsvSource({"0, 0, 2", "0, 1, 1.5", "1, 0, 2.5", "1, 2, 2"})
    void aLockOfTheEtcdApiIsHandedOverWithAnEventAndARead(int holder, int waiter, double roundTrips) {
        assertEachLaterCallCosts(Cost.of(roundTrips, 1), () -> {
            event(holder, waiter);
            done(nodes.get(waiter).read());
        });
    }

    /** Node 1 takes over. Its own write waits for a third sync, because it just misses that of the epoch's first entry. */
    @ParameterizedTest
    @CsvSource({"1, 2.5, 3", "0, 3, 2", "2, 3, 3"})
    void aWriteThatMeetsAHandoverWaitsForOneSyncOfVotesAndNoTimer(int node, double roundTrips, int syncs) {
        done(put(node));
        assertThat(cluster.cost(() -> {
            handOver();
            assertThat(done(put(node)).getRevision()).isEqualTo(2);
        })).isEqualTo(Cost.of(roundTrips, syncs));
    }

    @Test
    void aSuccessorCommitsAfterTwoAndAHalfRoundTripsAndTwoSyncs() {
        KvStore successor = nodes.get(1).store;
        long epoch = successor.state().appliedEpoch();
        assertThat(cluster.cost(() -> {
            handOver();
            cluster.await(() -> successor.state().appliedEpoch() > epoch);
        })).isEqualTo(Cost.of(2.5, 2));
    }

    /** As at a shutdown, the leader chooses its successor. */
    private void handOver() {
        var _ = cluster.node(cluster.servers().getFirst()).transfer(ReplicaKey.NONE, Duration.ofSeconds(1));
    }

    private void assertEachCosts(Cost expected, Runnable call) {
        assertThat(Stream.generate(() -> cluster.cost(call)).limit(CALLS).distinct()).containsExactly(expected);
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
        try (var _ = hubs.get(watcher).changeSignal(new WatchFilter.Prefix(Bytes.EMPTY), () -> {})) {
            var _ = put(writer);
            cluster.await(() -> store.revision() >= next.revision());
        }
        assertThat(store.queries().changes(next, 1, Long.MAX_VALUE, Previous.WITHOUT).revisions()).hasSize(1);
    }

    private CompletableFuture<Result> put(int node) {
        return nodes.get(node).write(Command.newBuilder().setPut(Put.newBuilder().setKey(NAME)));
    }

    private CompletableFuture<Result> acquire(int node, String owner) {
        return nodes.get(node).write(Command.newBuilder().setLockAcquire(LockAcquire.newBuilder()
                .setSpace(LockSpace.LOCK).setName(NAME).setOwner(ByteString.copyFromUtf8(owner)).setTtlMillis(60_000).setWait(true)));
    }

    private <T> T done(CompletableFuture<T> call) {
        cluster.await(call::isDone);
        return call.join();
    }
}
