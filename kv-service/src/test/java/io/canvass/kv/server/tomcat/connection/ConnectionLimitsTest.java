package io.canvass.kv.server.tomcat.connection;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.Resources;
import io.canvass.kv.node.support.tasks.BusyCarriers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.server.tomcat.connection.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** No connection times out during these tests, so only the limits can close one. */
@Timeout(120)
@Tag("full")
class ConnectionLimitsTest {
    private static final int LIMIT = 40;
    private static final int MANY = 1000;
    private static final String HALF_HEADERS = "PUT /v1/kv/slow HTTP/1.1\r\nHost: t\r\nContent-Le";
    private static final String HALF_BODY = "PUT /v1/none HTTP/1.1\r\nHost: t\r\nContent-Length: 20000\r\n\r\nabc";
    /** The preface and an empty SETTINGS frame. */
    private static final String HTTP2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    private static TestServer small;
    private static TestServer large;

    private final Clients clients = new Clients();

    @BeforeAll
    static void start() {
        // Every connection may use HTTP/2.
        Capacity ample = Capacity.of(TestServer.SMALL, new Capacity.Port(LIMIT, false, true), new Resources(4L << 30, 20_000));
        small = TestServer.start(TestServer.SMALL, List.of(ample), "--server.tomcat.max-connections=" + LIMIT, "--server.http2.enabled=true",
                "--server.tomcat.connection-timeout=1h", "--server.tomcat.keep-alive-timeout=1h");
        large = TestServer.start(TestServer.SMALL, "--server.tomcat.connection-timeout=1h", "--server.tomcat.keep-alive-timeout=1h");
    }

    @AfterAll
    static void stop() {
        small.stop();
        large.stop();
    }

    @AfterEach
    void hangUp() throws IOException {
        clients.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", HALF_HEADERS, HALF_BODY, HTTP2, "GET /v1/kv/a HTTP/1.1\r\nHost: t\r\n\r\n"})
    void aNewClientIsServedWhenIdleConnectionsAreAtTwiceTheLimit(String sent) throws IOException {
        Wire http = new Wire(small.port());
        double before = Clients.refusals(small, BoundedEndpoint.CONNECTIONS);
        for (int i = 0; i < 2 * LIMIT; i++) {
            clients.open(http, sent);
        }
        assertThat(http.get("/livez").status()).isEqualTo(200);
        assertThat(http.put("/v1/kv/a", "green").status()).isIn(200, 201);
        assertThat(Clients.gauge(small, "kv.http.connections")).isLessThanOrEqualTo(LIMIT);
        assertThat(Clients.refusals(small, BoundedEndpoint.CONNECTIONS) - before).isGreaterThanOrEqualTo(LIMIT);
    }

    @Test
    void theLongestIdleConnectionIsClosedAndRequestsInProgressAreNot() throws Exception {
        Wire http = new Wire(small.port());
        await().until(() -> Clients.gauge(small, "kv.http.connections") == 0);
        Socket uploading = clients.open(http, "PUT /v1/kv/slow HTTP/1.1\r\nHost: t\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
        assertThat(uploading.getInputStream().readNBytes("HTTP/1.1 100 \r\n\r\n".length())).startsWith((byte) 'H');
        try (HttpClient multiplexed = HttpClient.newBuilder().version(HttpClient.Version.HTTP_2).build()) {
            CompletableFuture<Void> confirmed = new CompletableFuture<>();
            small.store().answerReadsBy(() -> confirmed);
            CompletableFuture<HttpResponse<Void>> read = multiplexed.sendAsync(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + small.port() + "/v1/kv/none")).build(),
                    HttpResponse.BodyHandlers.discarding());
            await().until(() -> confirmed.getNumberOfDependents() > 0);
            // The client would repeat a read whose connection was closed.
            small.store().answerReadsBy(() -> CompletableFuture.failedFuture(new IllegalStateException("A second read")));
            Socket oldest = clients.open(http, "");
            List<Socket> later = new ArrayList<>();
            for (int i = 0; i < 2 * LIMIT; i++) {
                later.add(clients.open(http, ""));
            }
            Clients.send(later.getLast(), get("/livez"));
            assertThat(Clients.reply(later.getLast()).status()).isEqualTo(200);
            assertThat(Clients.readToEnd(oldest)).isZero();

            Clients.send(uploading, "ab");
            assertThat(Clients.reply(uploading).status()).isIn(200, 201);
            confirmed.complete(null);
            assertThat(read.get().version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(read.get().statusCode()).isEqualTo(404);
        } finally {
            small.store().reset();
        }
    }

    @Test
    void requestsThatWaitForAProcessorDoNotKeepProbesAndSmallWritesOut() throws Exception {
        Wire http = new Wire(small.port());
        await().until(() -> Clients.gauge(small, "kv.http.connections") == 0);
        List<Socket> flood = new ArrayList<>();
        try (BusyCarriers _ = new BusyCarriers()) {
            for (int i = 0; i < 2 * LIMIT; i++) {
                String body = "{\"then\":[{\"put\":{\"key\":\"flood/" + i + "\",\"value\":\"x\"}}]}";
                flood.add(clients.open(http, "POST /v1/txn HTTP/1.1\r\nHost: t\r\nContent-Type: application/json\r\nContent-Length: "
                        + body.length() + "\r\n\r\n" + body));
            }

            assertThat(http.get("/livez").status()).isEqualTo(200);
            assertThat(http.put("/v1/kv/flood/small", "green").status()).isEqualTo(201);
            assertRefusedUnread(http.put("/v1/kv/flood/large", "v".repeat(1 << 20)));
            assertThat(clients.open(http, "HEAD /v1/cluster HTTP/1.1\r\nHost: t\r\n\r\n").getInputStream().readAllBytes())
                    .asString(StandardCharsets.US_ASCII).startsWith("HTTP/1.1 503").endsWith("\r\n\r\n");
        }

        assertRefusedUnread(Clients.reply(flood.removeLast()));
        List<Boolean> applied = new ArrayList<>();
        for (Socket socket : flood) {
            applied.add(Clients.reply(socket).status() == 200);
        }
        clients.close();
        assertThat(applied).contains(true, false);
        for (int i = 0; i < applied.size(); i++) {
            assertThat(http.get("/v1/kv/flood/" + i).status()).isEqualTo(applied.get(i) ? 200 : 404);
        }
        assertThat(http.get("/v1/kv/flood/large").status()).isEqualTo(404);
    }

    private static void assertRefusedUnread(Wire.Reply reply) {
        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.json().propertyNames()).contains("type", "title", "status", "detail", "retryable", "node", "epoch");
        assertThat(reply.header("Retry-After")).contains("1");
        assertThat(reply.json().path("outcome").asString()).isEqualTo("not-applied");
        assertThat(reply.json().path("property").asString()).isEqualTo(BoundedEndpoint.CONNECTIONS);
        assertThat(reply.header("Kv-Request-Id")).contains(reply.json().path("requestId").asString());
    }

    @Test
    void silentConnectionsHoldNoBuffers() throws IOException {
        assertThat(bytesPerConnection("")).isLessThan(3 << 10);
    }

    @Test
    void connectionsBetweenRequestsHoldNoBuffers() throws IOException {
        assertThat(bytesPerConnection(get("/v1/none"))).isLessThan(3 << 10);
    }

    @Test
    void theBodyOfARefusedRequestHoldsNoBuffers() throws IOException {
        assertThat(bytesPerConnection(HALF_BODY)).isLessThan(3 << 10);
    }

    @Test
    void incompleteHeadersHoldLittle() throws IOException {
        assertThat(bytesPerConnection(HALF_HEADERS)).isLessThan(12 << 10);
    }

    /** The first connections keep their buffers, and fill Tomcat's caches. The figure includes the client's socket. */
    private long bytesPerConnection(String sent) throws IOException {
        Wire http = new Wire(large.port());
        await().until(() -> Clients.gauge(large, "kv.http.connections") == 0);
        long before = 0;
        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < MANY; i++) {
                Socket socket = clients.open(http, sent);
                if (sent.contains("\r\n\r\n")) {
                    assertThat(Wire.Reply.read(new BufferedInputStream(socket.getInputStream()), "GET").status()).isEqualTo(404);
                }
            }
            assertThat(http.get("/livez").status()).isEqualTo(200);
            before = round == 1 ? Clients.liveBytes() : before;
        }
        return (Clients.liveBytes() - before) / MANY;
    }

    @Test
    void headersThatArriveByteByByteAreUnderstood() throws IOException {
        Socket socket = clients.open(new Wire(large.port()), "");
        socket.setTcpNoDelay(true);
        String request = "PUT /v1/kv/bytes?prev=false HTTP/1.1\r\nHost: t\r\nX-Request-Id:   a-b  \r\nContent-Length: 2\r\n\r\n";
        for (char next : request.substring(0, request.length() - 1).toCharArray()) {
            double before = Clients.gauge(large, "kv.http.slow.clients");
            Clients.send(socket, String.valueOf(next));
            await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1))
                    .until(() -> Clients.gauge(large, "kv.http.slow.clients") != before);
        }
        Clients.send(socket, "\nok");
        assertThat(Clients.reply(socket).header("X-Request-Id")).contains("a-b");
        assertThat(new Wire(large.port()).get("/v1/kv/bytes").text()).isEqualTo("ok");
    }

    @Test
    void theNextRequestIsServedAfterADiscardedBody() throws IOException {
        Socket socket = clients.open(new Wire(large.port()), HALF_BODY);
        assertThat(Clients.reply(socket).status()).isEqualTo(404);
        Clients.send(socket, "x".repeat(19_997) + get("/livez"));
        assertThat(Clients.reply(socket).status()).isEqualTo(200);
    }
}
