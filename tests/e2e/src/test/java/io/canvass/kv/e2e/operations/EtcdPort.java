package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** What etcd's clients see when nodes stop. */
@Tag("full")
@Timeout(600)
@Order(Integer.MAX_VALUE)
@ExtendWith(SharedCluster.WithDefaultLog.class)
public class EtcdPort {
    private static final String HAS_LEADER = "Grpc-Metadata-Hasleader: true";
    private static final String WATCH = "{\"create_request\":{\"key\":\"eA==\"}}";

    private final LocalCluster cluster;

    EtcdPort(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aStoppingLeaderFailsNoWriteAndThenItsLastFollowerHasNoLeader() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        List<LocalNode> others = cluster.others(leader).toList();

        writeUntilItHasStopped(leader);

        cluster.awaitLeaderOf(others);
        int port = others.getFirst().etcdPort();
        try (RawHttp strict = new RawHttp(port); RawHttp patient = new RawHttp(port); RawHttp late = new RawHttp(port)) {
            strict.post("/v3/watch", WATCH, HAS_LEADER);
            patient.post("/v3/watch", WATCH);
            assertThat(List.of(strict.chunk(), patient.chunk())).allMatch(chunk -> chunk.contains("created"));

            others.getLast().kill();

            assertThat(strict.chunk()).contains("\"grpc_code\":14", "etcdserver: no leader");
            assertThat(late.post("/v3/kv/range", "{\"key\":\"eA==\",\"serializable\":true}", HAS_LEADER).body()).contains("no leader");
            assertThat(late.post("/v3/kv/range", "{\"key\":\"eA==\",\"serializable\":true}").status()).isEqualTo(200);
            assertThat(List.of(late.get("/health").status(), late.get("/health?serializable=true").status())).containsExactly(503, 200);
            others.getFirst().beginStop();
            assertThat(patient.chunk()).contains("etcdserver: server stopped");
        }
    }

    /** Each writer's first failure must be a refused connection, after which a client tries its next endpoint. */
    private void writeUntilItHasStopped(LocalNode node) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress("127.0.0.1", node.etcdPort(), InsecureChannelCredentials.create()).build();
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("written")).build();
        kv.put(put);
        List<CompletableFuture<StatusRuntimeException>> writers = Stream.generate(() -> CompletableFuture.supplyAsync(() -> {
            while (true) {
                try {
                    kv.put(put);
                } catch (StatusRuntimeException e) {
                    return e;
                }
            }
        }, Thread::startVirtualThread)).limit(8).toList();

        node.stop();

        assertThat(writers).allSatisfy(writer -> assertThat(writer.join()).hasCauseInstanceOf(ConnectException.class));
        channel.shutdownNow();
    }
}
