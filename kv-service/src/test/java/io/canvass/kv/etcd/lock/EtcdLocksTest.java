package io.canvass.kv.etcd.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.proto.etcd.CampaignRequest;
import io.canvass.proto.etcd.CampaignResponse;
import io.canvass.proto.etcd.ElectionGrpc;
import io.canvass.proto.etcd.LeaderKey;
import io.canvass.proto.etcd.LeaderRequest;
import io.canvass.proto.etcd.LeaderResponse;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.canvass.proto.etcd.LeaseTimeToLiveRequest;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.LockResponse;
import io.canvass.proto.etcd.ProclaimRequest;
import io.canvass.proto.etcd.ResignRequest;
import io.canvass.proto.etcd.UnlockRequest;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Put;
import io.canvass.raft.core.Bytes;
import io.grpc.Context;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Locks and elections over gRPC. The texts and codes are those of a real etcd. */
@Timeout(120)
@Tag("gate")
class EtcdLocksTest {
    private static final long UNKNOWN_LEASE = 0x10c5_0000_0000_0001L;

    private final EtcdNode node = EtcdNode.shared();
    private final LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(node.channel());
    private final ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(node.channel());
    private final LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(node.channel());
    private final String name = "locks/" + UUID.randomUUID();
    private final LeaderRequest election = LeaderRequest.newBuilder().setName(bytes(name)).build();

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private long grant(long id) {
        return leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build()).getID();
    }

    private void revoke(long lease) {
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    private Future<LockResponse> lock(long lease) {
        return LockGrpc.newFutureStub(node.channel()).lock(LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build());
    }

    private void unlock(ByteString key) {
        locks.unlock(UnlockRequest.newBuilder().setKey(key).build());
    }

    private Future<CampaignResponse> campaign(long lease, String value) {
        return ElectionGrpc.newFutureStub(node.channel())
                .campaign(CampaignRequest.newBuilder().setName(bytes(name)).setLease(lease).setValue(bytes(value)).build());
    }

    private void proclaim(LeaderKey leader, String value) {
        elections.proclaim(ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value)).build());
    }

    private void resign(LeaderKey leader) {
        elections.resign(ResignRequest.newBuilder().setLeader(leader).build());
    }

    private static void until(Callable<Boolean> condition) {
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).atMost(Duration.ofMinutes(1)).until(condition);
    }

    private void awaitKeys(int count) {
        RangeQuery all = RangeQuery.of(KeySpan.prefix(Bytes.ofUtf8(name + "/")), 10_000, Long.MAX_VALUE);
        until(() -> node.bean(GuardedQueries.class).range(all).count() == count);
    }

    @Test
    void theKeyIsTheOneThatGoClientsUseAndARepeatedCallReturnsIt() throws Exception {
        long lease = grant(-0x10c51f);
        assertThat(lock(lease).get().getKey()).isEqualTo(bytes(name + "/-10c51f"));
        Future<LockResponse> waiter = lock(0);
        awaitKeys(2);
        assertThat(lock(lease).get().getKey()).isEqualTo(bytes(name + "/-10c51f"));

        revoke(lease);
        long granted = Long.parseLong(waiter.get().getKey().toStringUtf8().substring(name.length() + 1), 16);
        assertThat(leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(granted).build()).getGrantedTTL()).isEqualTo(60);
    }

    @Test
    void waitersFollowAKeyThatAClientWroteItselfInTheOrderOfTheirArrival() throws Exception {
        ByteString holder = bytes(name + "/zzz");
        node.bean(Writes.class).write(Command.newBuilder().setPut(Put.newBuilder().setKey(holder)).build(), Repeat.UNSAFE);
        List<Future<LockResponse>> waiters = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            waiters.add(lock(0));
            awaitKeys(i + 2);
        }
        assertThat(waiters.remove(2).cancel(true)).isTrue();
        awaitKeys(5);

        while (!waiters.isEmpty()) {
            assertThat(waiters).noneMatch(Future::isDone);
            unlock(holder);
            holder = waiters.removeFirst().get().getKey();
        }
    }

    @Test
    void contendersExcludeEachOtherAndGiveBackTheirPlaces() throws Exception {
        int waiting = node.bean(QueueWatch.class).count();
        AtomicInteger inside = new AtomicInteger();
        Callable<Integer> contender = () -> {
            long lease = grant(0);
            for (int round = 0; round < 8; round++) {
                ByteString key = lock(lease).get().getKey();
                assertThat(inside.incrementAndGet()).isEqualTo(1);
                assertThat(elections.leader(election).getKv().getKey()).isEqualTo(key);
                inside.decrementAndGet();
                unlock(key);
            }
            return 0;
        };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Integer> done : threads.invokeAll(IntStream.range(0, 6).mapToObj(_ -> contender).toList())) {
                done.get();
            }
        }
        until(() -> node.bean(QueueWatch.class).count() <= waiting);
    }

    @Test
    void aWaiterWhoseLeaseEndsFailsWhileTheLockIsStillHeld() throws Exception {
        lock(0).get();
        long one = grant(0);
        long other = grant(0);
        Future<LockResponse> waiter = lock(one);
        Future<CampaignResponse> candidate = campaign(other, "v");
        awaitKeys(3);
        revoke(one);
        revoke(other);

        assertThatThrownBy(waiter::get).hasMessageEndingWith("UNKNOWN: mutex: session is expired");
        assertThatThrownBy(candidate::get).hasMessageEndingWith("UNKNOWN: election: not leader");
    }

    @Test
    void invalidCallsGetEtcdsErrors() throws InterruptedException, ExecutionException {
        String noLease = "UNKNOWN: etcdserver: requested lease not found";
        String noKey = "UNKNOWN: etcdserver: key is not provided";
        String noLeaderKey = "UNKNOWN: \"leader\" field must be provided";
        assertThatThrownBy(lock(UNKNOWN_LEASE)::get).hasMessageEndingWith(noLease);
        assertThatThrownBy(() -> unlock(ByteString.EMPTY)).hasMessage(noKey);
        assertThatThrownBy(() -> resign(LeaderKey.getDefaultInstance())).hasMessage(noKey);
        assertThatThrownBy(() -> elections.resign(ResignRequest.getDefaultInstance())).hasMessage(noLeaderKey);
        assertThatThrownBy(() -> elections.proclaim(ProclaimRequest.getDefaultInstance())).hasMessage(noLeaderKey);
        assertThatThrownBy(() -> elections.leader(election)).hasMessage("UNKNOWN: election: no leader");

        LeaderKey leader = campaign(0, "v").get().getLeader();
        LeaderKey former = leader.toBuilder().setRev(-1).build();
        assertThatThrownBy(() -> proclaim(leader.toBuilder().setLease(UNKNOWN_LEASE).build(), "w")).hasMessage(noLease);
        assertThatThrownBy(() -> proclaim(former, "w")).hasMessage("UNKNOWN: election: not leader");
        resign(former);
        assertThat(elections.leader(election).getKv().getValue()).isEqualTo(bytes("v"));
    }

    @Test
    void anObserverSeesEachLeaderAndValueButNoCandidateAndNoGap() throws Exception {
        long lease = grant(0);
        LeaderKey first = campaign(lease, "a").get().getLeader();
        try (Context.CancellableContext call = Context.current().withCancellation()) {
            Iterator<LeaderResponse> observed = call.call(() -> elections.observe(election));
            assertThat(observed.next().getKv().getCreateRevision()).isEqualTo(first.getRev());

            Future<CampaignResponse> second = campaign(0, "d");
            awaitKeys(2);
            proclaim(first, "b");
            assertThat(campaign(lease, "c").get().getLeader()).isEqualTo(first);
            assertThat(campaign(lease, "c").get().getLeader()).isEqualTo(first);
            resign(first);
            assertThat(second.get().getHeader().getRevision()).isEqualTo(second.get().getLeader().getRev());
            resign(second.get().getLeader());
            campaign(lease, "e").get();

            for (String value : List.of("b", "c", "d", "e")) {
                assertThat(observed.next().getKv().getValue().toStringUtf8()).isEqualTo(value);
            }
        }
    }
}
