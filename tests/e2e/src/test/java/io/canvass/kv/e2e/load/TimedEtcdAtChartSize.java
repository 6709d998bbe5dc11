package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.DeleteRangeResponse;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.LockResponse;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.TxnResponse;
import io.canvass.proto.etcd.UnlockRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.grpc.Channel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What a default etcd serves, on nodes with the chart's memory, the image's flags, the default timeouts, TLS and tokens.
 * It runs alone, because a node cuts off a starved client while memory is short.
 */
@Tag("full")
@Tag("alone")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TimedEtcdAtChartSize {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @RegisterExtension
    private static final LocalCluster CLUSTER = cluster().inOwnSessions();

    private final List<EtcdConnection> connections = new ArrayList<>();

    static LocalCluster cluster(String... arguments) {
        String[] all = Stream.concat(Stream.of("--kv.memory.total=1843MB"), Stream.of(arguments)).toArray(String[]::new);
        return LocalCluster.ofRelease(TimedEtcdAtChartSize::asInTheChart, new Secured(), 3, all).withEtcdPorts();
    }

    static List<String> asInTheChart() {
        return Stream.concat(Stream.of("-XX:MaxRAM=2048m"), Repository.imageApplication().stream()).toList();
    }

    private Channel connect(LocalNode node) {
        connections.add(new EtcdConnection(node, node.access()));
        return connections.getLast().channel();
    }

    private KVGrpc.KVFutureStub kv(LocalNode node) {
        return KVGrpc.newFutureStub(connect(node)).withDeadlineAfter(PATIENCE);
    }

    @AfterEach
    void disconnect() {
        connections.forEach(EtcdConnection::close);
    }

    private static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static RangeRequest.Builder under(String prefix) {
        return RangeRequest.newBuilder().setKey(key(prefix)).setRangeEnd(key(prefix + "~"));
    }

    /** Like kube-apiserver's updates, it would return the current value if it failed. */
    private static TxnRequest update(String key, int bytes) {
        return TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key(key)).setValue(ByteString.copyFrom(new byte[bytes]))))
                .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key(key))))
                .build();
    }

    private static <T> List<Future<T>> atOnce(int count, IntFunction<Future<T>> call) {
        return IntStream.rangeClosed(1, count).mapToObj(call).toList();
    }

    private static void succeed(List<? extends Future<?>> calls) throws Exception {
        for (Future<?> call : calls) {
            call.get();
        }
    }

    @Test
    @Order(1)
    void oneNodeServesFiveThousandWatchStreamsAndAThousandLockWaiters() throws Exception {
        LocalNode node = CLUSTER.others(CLUSTER.awaitLeader()).findFirst().orElseThrow();
        long epoch = node.health().epoch();
        Channel channel = connect(node);
        KVGrpc.KVFutureStub kv = kv(node);
        LockGrpc.LockFutureStub locks = LockGrpc.newFutureStub(channel);
        succeed(atOnce(1001, id -> LeaseGrpc.newFutureStub(channel).leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build())));
        ByteString held = locks.lock(LockRequest.newBuilder().setName(key("lock")).setLease(1001).build()).get().getKey();
        var watches = Stream.generate(WatchGrpc.newBlockingV2Stub(channel)::watch).limit(5000).toList();
        for (var watch : watches) {
            watch.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(key("watched"))).build());
        }
        for (var watch : watches) {
            assertThat(watch.read()).matches(response -> response.getCreated() && !response.getCanceled());
        }
        List<Future<LockResponse>> waiters = atOnce(1000, id -> locks.lock(LockRequest.newBuilder().setName(key("lock")).setLease(id).build()));
        await().atMost(PATIENCE).failFast(() -> waiters.stream().anyMatch(Future::isDone))
                .until(() -> kv.range(under("lock/").setCountOnly(true).build()).get().getCount() == 1001);

        kv.txn(update("watched", 100)).get();
        locks.unlock(UnlockRequest.newBuilder().setKey(held).build()).get();

        for (var watch : watches) {
            assertThat(watch.read().getEventsCount()).isOne();
        }
        await().atMost(PATIENCE).until(() -> waiters.stream().anyMatch(Future::isDone));
        assertThat(waiters).filteredOn(Future::isDone).extracting(Future::state).containsExactly(Future.State.SUCCESS);
        assertThat(node.health().epoch()).isEqualTo(epoch);
    }

    @Test
    @Order(2)
    void burstsOfWritesAreServed() throws Exception {
        LocalNode leader = CLUSTER.awaitLeader();
        long epoch = leader.health().epoch();
        List<KVGrpc.KVFutureStub> nodes = Stream.concat(Stream.of(leader), CLUSTER.others(leader)).map(this::kv).toList();
        TxnRequest large = update("large", 500_000);
        PutRequest small = update("small", 2000).getSuccess(0).getRequestPut();
        nodes.getFirst().txn(large).get();

        succeed(atOnce(200, i -> nodes.get(i % 3).txn(large)));
        succeed(atOnce(3000, _ -> nodes.getLast().put(small)));
        assertThat(leader.health().epoch()).isEqualTo(epoch);
    }

    @Test
    @Order(3)
    void twoGrowingRangesAreDrainedThroughAFollowerDuringCompactions() throws Exception {
        LocalNode leader = CLUSTER.awaitLeader();
        KVGrpc.KVFutureStub kv = kv(leader);
        KVGrpc.KVFutureStub follower = kv(CLUSTER.others(leader).findFirst().orElseThrow())
                .withMaxInboundMessageSize(Integer.MAX_VALUE);
        succeed(atOnce(56, i -> kv.txn(update("jobs" + i % 2 + "/z" + i, 1_000_000))));

        List<Future<DeleteRangeResponse>> drains = atOnce(2, i -> follower.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(key("jobs" + i % 2 + "/")).setRangeEnd(key("jobs" + i % 2 + "0")).setPrevKv(true).build()));
        for (int i = 0; !drains.stream().allMatch(Future::isDone); i++) {
            long revision = kv.txn(update("jobs" + i % 2 + "/a" + i, 20_000)).get().getHeader().getRevision();
            kv.compact(CompactionRequest.newBuilder().setRevision(revision).build()).get();
        }

        for (Future<DeleteRangeResponse> drain : drains) {
            assertThat(drain.get().getPrevKvsList()).extracting(entry -> entry.getValue().size())
                    .hasSize((int) drain.get().getDeleted())
                    .filteredOn(bytes -> bytes == 1_000_000).hasSize(28);
        }
    }

    @Test
    @Order(4)
    void aSerializableListIsAnsweredWhileWritesWaitForAMajority() throws Exception {
        LocalNode leader = CLUSTER.awaitLeader();
        KVGrpc.KVFutureStub kv = kv(leader);
        kv.txn(update("listed", 100_000)).get();
        CLUSTER.others(leader).forEach(LocalNode::kill);

        // Either half could take all threads, and the first half all memory for results.
        List<Future<TxnResponse>> writes = atOnce(2000, i -> kv.txn(update(i % 2 == 0 ? "listed" : "other", 1)));

        for (int i = 0; i < 10; i++) {
            assertThat(kv.range(under("listed").setSerializable(true).build()).get().getKvsCount()).isOne();
        }
        assertThat(writes).filteredOn(Future::isDone).hasSizeLessThan(writes.size() / 2)
                .noneMatch(write -> write.exceptionNow().toString().contains("too many requests"));
    }
}
