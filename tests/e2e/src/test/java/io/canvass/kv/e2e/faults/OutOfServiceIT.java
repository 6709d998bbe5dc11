package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import io.canvass.client.CanvassClient;
import io.canvass.client.HeldLock;
import io.canvass.kv.e2e.harness.FaultySync;
import io.canvass.kv.e2e.harness.HangingReads;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.proto.etcd.ClusterGrpc;
import io.canvass.proto.etcd.HealthCheckRequest;
import io.canvass.proto.etcd.HealthCheckResponse;
import io.canvass.proto.etcd.HealthGrpc;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.MemberListRequest;
import io.canvass.proto.etcd.MoveLeaderRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.StatusRequest;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A node that cannot serve says so, is not counted on, and sheds its clients. */
@Timeout(400)
@EnabledIf(value = "canCompile", disabledReason = "the layer that makes reads hang is compiled by cc, on Linux only")
@Tag("full")
class OutOfServiceIT {

    private static final HangingReads FAULTS = new HangingReads();
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(FAULTS, 3).withEtcdPorts();

    private final List<ManagedChannel> channels = new ArrayList<>();

    static boolean canCompile() {
        return FaultySync.missing().isEmpty();
    }

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void aVoterWithAnEmptyDiskTakesNoClientsAndIsNoPartOfAMajority() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        List<LocalNode> followers = cluster.others(leader).toList();
        LocalNode empty = followers.getFirst();
        connect(empty);
        empty.kill();
        FileSystemUtils.deleteRecursively(empty.settings().dataDir());
        empty.start();
        await().atMost(LIMIT).until(() -> get(empty, "/v1/cluster/status").isSuccess());

        assertOutOfService(empty, "joining", channel(empty));
        awaitTolerance(leader, 0);
        await().atMost(LIMIT).untilAsserted(() -> assertThat(get(empty, "/v1/cluster/status").body())
                .contains("\"voters\":3", "\"reachable\":2", "\"failureTolerance\":0"));
        assertThat(transfer(leader, empty).body()).contains("empty disk");

        followers.getLast().kill();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(get(leader, "/v1/cluster/status").body())
                .contains("Only 1 of 3 voters", "returned with an empty disk", "\"failureTolerance\":-1", "The node has no leader"));
        assertThat(MaintenanceGrpc.newBlockingStub(channel(leader)).status(StatusRequest.getDefaultInstance()).getRaftIndex())
                .as("a node without a majority still answers etcdctl").isPositive();
    }

    @Test
    void aNodeShedsItsClientsWhileItsStateHangsAndAfterItsRemoval() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        LocalNode node = cluster.others(leader).findFirst().orElseThrow();

        assertThat(leader.http().put(leader.url() + "/v1/kv/cold", "v".repeat(100_000)).status()).isEqualTo(201);
        assertThat(get(node, "/v1/kv/cold").status()).isEqualTo(200);
        // A restart flushes the state to disk and empties the cache.
        node.stop();
        node.start();
        ManagedChannel early = channel(node.awaitReady());
        Iterator<HealthCheckResponse> stream = HealthGrpc.newBlockingStub(early).watch(HealthCheckRequest.getDefaultInstance());
        stream.next();

        List<Long> changes = new CopyOnWriteArrayList<>();
        try (CanvassClient java = watchingOn(node, leader, changes);
                CanvassClient other = CanvassClient.of(leader.url())) {
            HeldLock holder = other.lock("job").ttl(Duration.ofMinutes(5)).tryAcquire().orElseThrow();
            CompletableFuture<HeldLock> waiter = CompletableFuture.supplyAsync(
                    () -> java.lock("job").acquire(Duration.ofMinutes(5)).orElseThrow(), Thread::startVirtualThread);
            await().atMost(LIMIT).until(() -> get(leader, "/v1/locks/job").json().path("waiters").asInt() == 1);
            long token = get(leader, "/v1/locks/job").json().path("waiting").path(0).path("token").asLong();

            FAULTS.begin(node);
            assertThat(leader.http().put(leader.url() + "/v1/kv/cold", "w").status()).isEqualTo(200);
            assertOutOfService(node, "stalled", early);

            await("the watch resumes on another node").atMost(LIMIT).until(() -> !changes.isEmpty());
            holder.release();
            assertThat(waiter).succeedsWithin(LIMIT).extracting(HeldLock::token).as("its place").isEqualTo(token);
        }
        assertThat(get(node, "/v1/watch?key=cold").body()).contains("out-of-service");
        assertThatThrownBy(() -> stream.forEachRemaining(_ -> {})).hasMessageContaining("server stopped");
        awaitTolerance(leader, 0);
        assertThat(transfer(leader, node).body()).contains("cannot apply entries");
        assertThatThrownBy(() -> moveLeader(leader, node)).hasMessageContaining("cannot apply entries");
        assertThat(cluster.others(node)).allMatch(LocalNode::isReady);
        FAULTS.end(node);
        awaitTolerance(leader, 1);

        ManagedChannel client = connect(node);
        await().atMost(LIMIT).until(() -> leader.http().delete(leader.url() + "/v1/cluster/members/" + node.id()).isSuccess());
        // The node sheds its clients when it gets the entry, but counts as removed only when it learns of the commit.
        ProbeAnswers.await(node, ProbeAnswers.NOT_READY, "removed");
        assertOutOfService(node, "removed", client);
    }

    /** Each client begins with a random one of its nodes. */
    private static CanvassClient watchingOn(LocalNode node, LocalNode other, List<Long> changes) {
        while (true) {
            CanvassClient client = CanvassClient.of(node.url(), other.url());
            client.watch("cold", (revision, _) -> changes.add(revision));
            if (get(node, "/actuator/prometheus").body().contains("kv_watch_streams 1")) {
                return client;
            }
            client.close();
        }
    }

    private static void assertOutOfService(LocalNode node, String reason, ManagedChannel client) throws IOException {
        await().atMost(LIMIT).until(() -> client.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
        assertThat(ProbeAnswers.of(node)).isEqualTo(ProbeAnswers.NOT_READY);
        assertThat(get(node, "/actuator/health/cluster").body()).contains("NOT_SERVING");
        assertThat(get(node, "/v1/cluster/status").body()).contains("NOT_SERVING");
        assertThat(get(node, "/actuator/prometheus").body()).contains("kv_node_outage{reason=\"" + reason + "\"} 1");
        try (RawHttp json = new RawHttp(node.etcdPort())) {
            assertThat(List.of(json.get("/livez").status(), json.get("/health").status())).containsExactly(200, 503);
            assertThat(json.post("/v3/maintenance/status", "{}").status()).isEqualTo(200);
            assertThat(json.post("/v3/kv/range", "{\"key\":\"eA==\",\"serializable\":true}").body()).contains("server stopped");
        }
    }

    private static void awaitTolerance(LocalNode leader, int failures) {
        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(List.of("/v1/cluster", "/v1/cluster/status"))
                    .allSatisfy(path -> assertThat(get(leader, path).body()).contains("\"failureTolerance\":" + failures));
            assertThat(get(leader, "/v1/cluster/members/" + leader.id() + "/safe-to-stop").status()).isEqualTo(failures > 0 ? 200 : 409);
        });
    }

    private static Http.Reply transfer(LocalNode leader, LocalNode to) {
        return leader.http().send("POST", leader.url() + "/v1/cluster/leader", "{\"to\":\"" + to.id() + "\"}");
    }

    private void moveLeader(LocalNode leader, LocalNode to) {
        ManagedChannel channel = channel(leader);
        long id = ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .filter(member -> member.getName().equals(to.id()))
                .findFirst().orElseThrow().getID();
        MaintenanceGrpc.newBlockingStub(channel).moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
    }

    private static Http.Reply get(LocalNode node, String path) {
        return node.http().get(node.url() + path);
    }

    private ManagedChannel connect(LocalNode node) {
        ManagedChannel channel = channel(node.awaitReady());
        KVGrpc.newBlockingStub(channel).put(PUT);
        return channel;
    }

    private ManagedChannel channel(LocalNode node) {
        channels.add(Grpc.newChannelBuilderForAddress("127.0.0.1", node.etcdPort(), InsecureChannelCredentials.create()).build());
        return channels.getLast();
    }
}
