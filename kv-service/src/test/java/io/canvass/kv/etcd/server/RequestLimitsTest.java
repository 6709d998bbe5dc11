package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The settings under {@code kv.request} apply to the etcd port too. */
@Tag("full")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestLimitsTest {
    private final EtcdNode node = EtcdNode.start("kv.request.head-timeout=6s", "kv.request.body-timeout=3s", "kv.request.max-rate=1");

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void aConnectionWithoutCompleteHeadersIsClosed() throws IOException {
        try (RawHttp silent = new RawHttp(node.etcdPort()); RawHttp second = new RawHttp(node.etcdPort())) {
            assertThat(second.get("/version").status()).isEqualTo(200);

            assertThat(second.send("GET /version HTTP/1.1\r\n").rest()).isEmpty();
            assertThat(silent.rest()).isEmpty();
        }
    }

    @Test
    void aCallWithoutItsWholeRequestFails() throws IOException {
        CompletableFuture<Status> end = new CompletableFuture<>();
        // The client of a unary call would hold its headers back.
        node.channel().newCall(KVGrpc.getPutMethod().toBuilder().setType(MethodType.CLIENT_STREAMING).build(), CallOptions.DEFAULT)
                .start(new ClientCall.Listener<PutResponse>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                }, new Metadata());

        try (RawHttp http = new RawHttp(node.etcdPort())) {
            assertThat(http.send(RawHttp.head("POST", "/v3/kv/put", "Content-Length: 9") + "{").reply().body())
                    .contains("kv.request.body-timeout");
        }
        assertThat(end.join().getDescription()).contains("kv.request.body-timeout");
    }

    @Test
    void theRateLimitSparesTheStatus() throws IOException {
        try (RawHttp http = new RawHttp(node.etcdPort())) {
            await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(1))
                    .until(() -> http.post("/v3/kv/range", "{\"key\":\"YQ==\"}").body().contains("etcdserver: too many requests"));

            assertThat(http.post("/v3/maintenance/status", "").status()).isEqualTo(200);
        }
    }
}
