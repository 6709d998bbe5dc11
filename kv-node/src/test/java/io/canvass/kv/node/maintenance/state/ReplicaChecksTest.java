package io.canvass.kv.node.maintenance.state;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.node.replication.Disks;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.LoopbackPeers;
import io.canvass.kv.node.replication.SpaceGuard;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.disk.Inodes;
import io.canvass.kv.store.AlarmTexts;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.model.DiskReserve;
import io.canvass.proto.kv.v1.CheckGrpc;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DiskSpace;
import io.canvass.proto.kv.v1.LookRequest;
import io.canvass.proto.kv.v1.LookResponse;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.TellRequest;
import io.canvass.proto.kv.v1.TellResponse;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftStatus;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The leader kv-1 checks kv-0 and kv-2 over real sockets. */
@Timeout(60)
@Tag("full")
class ReplicaChecksTest {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Command PUT = Command.newBuilder().setPut(Put.getDefaultInstance()).build();
    private static final long APPLIED = 3;

    @TempDir
    private Path folder;

    private final LoopbackPeers peers = new LoopbackPeers();
    private final FakeRaft raft = new FakeRaft(leader(true, true).get());
    private final AtomicLong clock = new AtomicLong();
    private final CheckService service = new CheckService(Host.SYSTEM, INTERVAL, clock::get);
    private final SpaceGuard space = Disks.withRoom();
    private final Map<String, KvStore> stores = new HashMap<>();
    private final Map<String, FreeSpace.Disk> disks = new ConcurrentHashMap<>();
    private final Map<String, LeaseLimit> leases = new HashMap<>();

    @AfterEach
    void close() {
        peers.close();
        stores.values().forEach(KvStore::close);
    }

    /** A peer that returns a scripted response and records requests. */
    private static final class Asked extends CheckGrpc.CheckImplBase {
        private final BlockingQueue<LookRequest> asked = new LinkedBlockingQueue<>();
        private final BlockingQueue<TellRequest> told = new LinkedBlockingQueue<>();
        private volatile LookResponse answer = LookResponse.getDefaultInstance();
        private volatile boolean silent;

        Asked says(long index, long hash) {
            answer = answer.toBuilder().clearSamples().addSamples(LocalState.message(index, hash)).build();
            return this;
        }

        Asked isLow(String why) {
            answer = answer.toBuilder().setDiskAlarm(why).build();
            return this;
        }

        @Override
        public void look(LookRequest request, StreamObserver<LookResponse> responses) {
            asked.add(request);
            if (!silent) {
                responses.onNext(answer);
                responses.onCompleted();
            }
        }

        @Override
        public void tell(TellRequest request, StreamObserver<TellResponse> responses) {
            told.add(request);
            responses.onNext(TellResponse.getDefaultInstance());
            responses.onCompleted();
        }

        TellRequest awaitTold() throws InterruptedException {
            @Nullable TellRequest request = told.poll(1, TimeUnit.MINUTES);
            assertThat(request).as("the finding").isNotNull();
            return request == null ? TellRequest.getDefaultInstance() : request;
        }
    }

    @Test
    void onlyTheDivergedReplicaIsNotified() throws InterruptedException {
        ReplicaChecks checks = checks(INTERVAL);
        long hash = own().stateHash();
        Asked agrees = serve("kv-0").says(APPLIED, hash);
        Asked diverged = serve("kv-2").says(APPLIED, hash + 1);
        checks.round();
        TellRequest told = diverged.awaitTold();
        assertThat(told.getClusterId()).isEqualTo(Uuids.bytes(Statuses.CLUSTER));
        assertThat(told.getFrom()).isEqualTo("kv-1");
        assertThat(told.getYours()).isEqualTo(LocalState.message(APPLIED, hash + 1));
        assertThat(told.getMajority()).isEqualTo(LocalState.message(APPLIED, hash));
        assertThat(told.getFinding()).contains(
                "the state of kv-2 has the hash " + String.format("%016x", hash + 1), "kv-0, kv-1) has "
                        + String.format("%016x", hash));
        checks.round();
        diverged.awaitTold();
        assertThat(agrees.told).isEmpty();
        assertThat(own().damage()).isEmpty();
        assertThat(service.alarms()).isEmpty();
    }

    @Test
    void aDivergedLeaderTakesItselfOutOfService() {
        ReplicaChecks checks = checks(INTERVAL);
        long hash = own().stateHash();
        Asked one = serve("kv-0").says(APPLIED, hash + 1);
        Asked other = serve("kv-2").says(APPLIED, hash + 1);
        checks.round();
        assertThat(own().damage()).hasValueSatisfying(
                why -> assertThat(why).contains("the state of kv-1 has the hash", "the majority (kv-0, kv-2)"));
        assertThat(one.told).isEmpty();
        assertThat(other.told).isEmpty();
    }

    @Test
    void twoDifferingReplicasRaiseAnAlarmUntilTheThirdDecides() throws InterruptedException {
        ReplicaChecks checks = checks(INTERVAL);
        long hash = own().stateHash();
        Asked differs = serve("kv-0").says(APPLIED, hash + 1);
        Asked third = serve("kv-2").says(APPLIED, hash);
        raft.status(leader(true, false));
        checks.round();
        TellRequest doubt = differs.awaitTold();
        assertThat(doubt.hasMajority()).isFalse();
        assertThat(doubt.getFinding()).contains("after log index 3", "kv-0 ", "kv-1 ", "no majority");
        assertThat(AlarmTexts.of(service.alarms())).singleElement().asString().startsWith("STATES_DIFFER: after log index 3");
        assertThat(own().damage()).isEmpty();
        assertThat(third.asked).as("requests to a disconnected peer").isEmpty();

        raft.status(leader(true, true));
        checks.round();
        assertThat(differs.awaitTold().getMajority()).isEqualTo(LocalState.message(APPLIED, hash));
        clock.addAndGet(INTERVAL.multipliedBy(3).toNanos() + 1);
        assertThat(service.alarms()).as("the finding has expired").isEmpty();
    }

    @Test
    void othersAreAskedForTheIndexThatThisNodeHadAppliedARoundAgo() {
        ReplicaChecks checks = checks(INTERVAL);
        Asked peer = serve("kv-0");
        checks.round();
        apply(own(), APPLIED + 1, "more");
        checks.round();
        checks.round();
        assertThat(peer.asked).extracting(LookRequest::getIndex).containsExactly(0L, APPLIED, APPLIED + 1);
        assertThat(peer.asked).allMatch(request -> request.getClusterId().equals(Uuids.bytes(Statuses.CLUSTER)));
    }

    @Test
    void putsAreRefusedUntilAMajorityHasFreeSpace() {
        ReplicaChecks checks = checks(INTERVAL);
        Asked one = serve("kv-0").isLow("it is full");
        checks.round();
        assertThat(space.refusalOf(PUT)).as("one of three").isEmpty();
        serve("kv-2").isLow("it is full too");
        checks.round();
        assertThat(space.refusalOf(PUT)).hasValueSatisfying(
                shortage -> assertThat(shortage.why()).contains("kv-0, kv-2", "the other 1 voters are not a majority"));
        one.isLow("");
        checks.round();
        assertThat(space.refusalOf(PUT)).isEmpty();
    }

    @Test
    void putsAreRefusedIfTheMajorityDependsOnALowDisk() {
        ReplicaChecks checks = checks(INTERVAL);
        serve("kv-0");
        serve("kv-2").isLow("it is full");
        checks.round();
        assertThat(space.refusalOf(PUT)).isEmpty();
        raft.status(leader(false, true));
        checks.countDisks();
        assertThat(space.refusalOf(PUT)).hasValueSatisfying(
                shortage -> assertThat(shortage.why()).contains("kv-2 are nearly full, kv-0 cannot be reached", "the other 1"));
        raft.status(leader(true, true));
        checks.countDisks();
        assertThat(space.refusalOf(PUT)).isEmpty();
    }

    @Test
    void anObserversLowDiskBlocksNoWrite() {
        ReplicaChecks checks = checks(INTERVAL);
        serve("kv-0").isLow("it is full");
        serve("kv-2").isLow("it is full too");
        raft.status(Statuses.leader().peers(Statuses.peer(0, 1, true), observer(2)));
        checks.round();
        assertThat(space.refusalOf(PUT)).isEmpty();
    }

    @Test
    void aFormerLeaderStopsCheckingAndForgetsDiskReports() {
        ReplicaChecks checks = checks(INTERVAL);
        Asked one = serve("kv-0").isLow("it is full");
        serve("kv-2").isLow("it is full too");
        checks.round();
        assertThat(space.refusalOf(PUT)).isPresent();
        raft.status(Statuses.follower());
        checks.round();
        assertThat(space.refusalOf(PUT)).isEmpty();
        assertThat(one.asked).hasSize(1);
    }

    /** The responses of the other peers are still compared. */
    @Test
    void aSilentPeerDelaysARoundByAtMostOneInterval() throws InterruptedException {
        ReplicaChecks checks = checks(INTERVAL);
        long hash = own().stateHash();
        serve("kv-0").silent = true;
        Asked differs = serve("kv-2").says(APPLIED, hash + 1);
        checks.round();
        assertThat(differs.awaitTold().hasMajority()).isFalse();
    }

    @Test
    void anUnknownPeerIsTreatedAsSilent() throws InterruptedException {
        ReplicaChecks checks = checks(INTERVAL);
        Asked differs = serve("kv-2").says(APPLIED, own().stateHash() + 1);
        checks.round();
        assertThat(differs.awaitTold().hasMajority()).isFalse();
    }

    @Test
    void onlyTheDivergedStoreIsMarkedAsDamaged() {
        ReplicaChecks checks = checks(INTERVAL);
        KvStore agrees = realNode("kv-0", "value");
        KvStore diverged = realNode("kv-2", "other");
        checks.round();
        await("the finding").until(() -> diverged.damage().isPresent());
        assertThat(diverged.damage()).hasValueSatisfying(why -> assertThat(why).contains("the state of kv-2"));
        assertThat(agrees.damage()).isEmpty();
        assertThat(own().damage()).isEmpty();
    }

    @Test
    void theLeaderKnowsEachDiskThatIsReported() {
        disks.put("kv-1", new FreeSpace.Disk(folder, 700, 1000, 100, false));
        disks.put("kv-0", new FreeSpace.Disk(folder, 55, 500, 50, true));
        ReplicaChecks checks = checks(INTERVAL);
        realNode("kv-0", "value");
        serve("kv-2").says(APPLIED, own().stateHash());
        checks.round();
        assertThat(checks.disks()).isEqualTo(Map.of("kv-1", disk(1000, 600),
                "kv-0", disk(500, -7).toBuilder().setFreedRevision(0).build()));

        raft.status(leader(false, true));
        checks.round();
        assertThat(checks.disks()).as("a silent member").containsOnlyKeys("kv-1");

        raft.status(Statuses.leader().peers(Statuses.peer(2, 1, true)));
        checks.round();
        assertThat(checks.disks()).as("a removed member").containsOnlyKeys("kv-1");
    }

    @Test
    void aDiskThatLacksOnlyInodesReportsItsSpareBytes() {
        disks.put("kv-1", new FreeSpace.Disk(folder, 700, 1000, 100, new Inodes(3, 1000), true));
        assertThat(checks(INTERVAL).disks()).containsEntry("kv-1", disk(1000, 600));
    }

    @Test
    void aNodeReportsWhatItLacksForASnapshot() throws IOException {
        disks.put("kv-1", new FreeSpace.Disk(folder, 700, 1000, 100, false));
        own().space().keepFree(() -> new DiskReserve(100, 0));
        assertThatThrownBy(() -> own().admitSnapshot(650)).hasMessageContaining("besides the reserve");
        assertThat(checks(INTERVAL).disks()).containsEntry("kv-1", disk(1000, -50));
        own().space().keepFree(() -> DiskReserve.NONE);
        own().admitSnapshot(650);
        assertThat(checks(INTERVAL).disks()).containsEntry("kv-1", disk(1000, 600));
    }

    @Test
    void everyNodeLearnsTheSmallestBudgetForLeases() {
        LeaseLimit.Budget small = new LeaseLimit.Budget("kv-2", 10);
        leases.put("kv-2", new LeaseLimit(small));
        realNode("kv-0", "value");
        realNode("kv-2", "value");
        ReplicaChecks checks = checks(INTERVAL);

        checks.round();
        checks.round();

        assertThat(leases.values()).hasSize(3).extracting(LeaseLimit::smallest).containsOnly(small);
    }

    private LeaseLimit leases(String node) {
        return leases.computeIfAbsent(node, _ -> new LeaseLimit(new LeaseLimit.Budget(node, 1000)));
    }

    private static DiskSpace disk(long totalBytes, long spareBytes) {
        return DiskSpace.newBuilder().setTotalBytes(totalBytes).setSpareBytes(spareBytes).build();
    }

    private ReplicaChecks checks(Duration interval) {
        LocalState own = new LocalState(own(), space, leases("kv-1"), () -> Optional.ofNullable(disks.get("kv-1")));
        return new ReplicaChecks(
                raft, peers, own, service, space, interval, new ScheduledThreadPoolExecutor(0));
    }

    private KvStore own() {
        return store("kv-1", "value");
    }

    private KvStore store(String node, String value) {
        return stores.computeIfAbsent(node, _ -> {
            KvStore store = KvStore.open(folder.resolve(node));
            for (long index = 1; index <= APPLIED; index++) {
                apply(store, index, value);
            }
            return store;
        });
    }

    private static void apply(KvStore store, long index, String value) {
        store.apply(List.of(Copies.put(index, "key", value)));
    }

    private Asked serve(String node) {
        Asked asked = new Asked();
        peers.serve(node, asked);
        return asked;
    }

    private KvStore realNode(String node, String value) {
        KvStore store = store(node, value);
        CheckService answers = new CheckService(Host.SYSTEM, INTERVAL, clock::get);
        answers.attach(
                Statuses.CLUSTER,
                new LocalState(store, Disks.withRoom(), leases(node), () -> Optional.ofNullable(disks.get(node))),
                Runnable::run,
                _ -> {
                    throw new AssertionError("no copy is asked for");
                },
                folder.resolve("copies"));
        peers.serve(node, answers);
        return store;
    }

    private static Statuses leader(boolean first, boolean third) {
        return Statuses.leader().peers(Statuses.peer(0, 1, first), Statuses.peer(2, 1, third));
    }

    private static RaftStatus.Peer observer(int number) {
        RaftStatus.Peer voter = Statuses.peer(number, 1, true);
        return new RaftStatus.Peer(
                voter.key(), voter.address(), false, voter.matchIndex(), voter.contactAgeMillis(), voter.connected(),
                voter.stableMillis(), voter.detail(), voter.seen(), voter.minVersion(), voter.maxVersion());
    }
}
