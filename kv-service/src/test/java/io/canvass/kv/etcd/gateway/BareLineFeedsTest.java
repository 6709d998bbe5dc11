package io.canvass.kv.etcd.gateway;

import java.io.IOException;
import java.net.URI;
import java.util.List;

import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A hand-written probe may end its lines without a carriage return. A proxy may find the end of such a request
 * elsewhere, so it is the last one of its connection. {@link MalformedHttpTest} shows that such a write is refused.
 */
@Timeout(180)
@Tag("full")
class BareLineFeedsTest {
    private static EtcdNode node;
    private static int httpPort;
    private static int metricsPort;

    @BeforeAll
    static void start() {
        metricsPort = Ports.next();
        node = EtcdNode.start("kv.etcd.metrics-port=" + metricsPort);
        httpPort = URI.create(node.httpUrl()).getPort();
        await().until(() -> new Wire(httpPort).get("/readyz").status() == 200);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "@ HTTP/1.0\n\n", "@ HTTP/1.0\r\n\n", "@ HTTP/1.0\n\r\n", "@ HTTP/1.1\nHost: a\n\n", "\n@ HTTP/1.0\n\n",
        "@ HTTP/1.1\r\nHost: a\nAccept: */*\r\n\r\n", "@ HTTP/1.1\nHost: a\nContent-Length: 0\n\n"})
    void everyPortAnswersAProbeAndCloses(String template) throws IOException {
        for (int port : List.of(httpPort, node.etcdPort(), metricsPort)) {
            for (String probe : port == httpPort
                    ? List.of("GET /livez", "HEAD /readyz", "OPTIONS /")
                    : List.of("GET /health", "HEAD /readyz", "GET /version")) {
                try (RawHttp http = new RawHttp(port)) {
                    assertThat(http.send(template.replace("@", probe)).rest()).as(probe).startsWith("HTTP/1.1 200");
                }
            }
        }
    }

    @Test
    void aProbeMayArriveByteByByte() throws IOException {
        try (RawHttp http = new RawHttp(node.etcdPort())) {
            for (char next : "GET /health HTTP/1.1\r\nHost: a\n\n".toCharArray()) {
                http.send(String.valueOf(next));
            }
            assertThat(http.rest()).startsWith("HTTP/1.1 200");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /livez", "GET /none", "GET /v1/kv/none", "HEAD /readyz", "OPTIONS /"})
    void noRequestCanHideInTheHeadersOfAnother(String first) throws IOException {
        String hidden = RawHttp.request("/v3/kv/put", "{\"key\":\"YQ==\"}", "Connection: close");
        for (int port : List.of(httpPort, node.etcdPort())) {
            try (RawHttp http = new RawHttp(port)) {
                assertThat(http.send(first + " HTTP/1.1\r\nHost: a\r\nA: b\n\n" + hidden).rest())
                        .doesNotContainPattern("(?s)HTTP/1.1 .*HTTP/1.1 ");
            }
        }
    }

    @Test
    void aLineFeedBeforeARequestOrInItsBodyKeepsTheConnection() throws IOException {
        try (RawHttp http = new RawHttp(node.etcdPort())) {
            for (int i = 0; i < 2; i++) {
                assertThat(http.send("\n").post("/v3/kv/range", "{\n\"key\":\"YQ==\"\n}\n").status()).isEqualTo(200);
            }
        }
    }
}
