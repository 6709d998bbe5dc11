package io.canvass.kv.server.tomcat.fast;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.micrometer.core.instrument.MeterRegistry;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.tomcat.TomcatConnectorCustomizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Responses of the fast path that take long, because the cluster or the client is slow. */
@Timeout(120)
@Tag("full")
class SlowResponsesTest {
    private static final int VALUE_BYTES = 8 << 20;
    private static final CompletableFuture<LendingEndpoint> ENDPOINT = new CompletableFuture<>();

    private static TestServer server;

    @BeforeAll
    static void start() {
        TomcatConnectorCustomizer spy =
                connector -> ENDPOINT.complete(((FastPath.Lender) connector.getProtocolHandler()).lendingEndpoint());
        server = TestServer.start(
                TestServer.settings("value.max-size=8MB", "request.max-size=8MB"), List.of(spy), "--server.tomcat.connection-timeout=3s");
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    private static void send(Socket socket, String key) throws IOException {
        socket.getOutputStream().write(("GET /v1/kv/" + key + " HTTP/1.1\r\nHost: t\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Tomcat counts the idle timeout from the time of the last read. */
    @Test
    void theIdleTimeoutStartsAfterTheResponse() throws IOException {
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        server.store().answerReadsBy(() -> confirmed);
        try (Socket socket = new Wire(server.port()).connect()) {
            send(socket, "none");
            await().until(() -> confirmed.getNumberOfDependents() > 0);
            long arrivedMillis = System.currentTimeMillis();
            await().until(() -> System.currentTimeMillis() > arrivedMillis);
            confirmed.complete(null);
            assertThat(Wire.Reply.read(socket.getInputStream(), "GET").status()).isEqualTo(404);

            await().until(() -> ENDPOINT.get().getConnections().stream()
                    .filter(wrapper -> wrapper.getRemotePort() == socket.getLocalPort())
                    .anyMatch(wrapper -> ((NioSocketWrapper) wrapper).getLastRead() > arrivedMillis));
        } finally {
            server.store().reset();
        }
    }

    /** The request's timer stops when its handler ends, and the handler's reservation of memory ends with it. */
    @Test
    void aLargeValueIsSentBeforeItsHandlerEndsAndAClientThatDoesNotReadIsDisconnected() throws IOException {
        Wire http = new Wire(server.port());
        assertThat(http.put("/v1/kv/large", "x".repeat(VALUE_BYTES)).status()).isEqualTo(201);
        long fastBefore = server.bean(FastPath.class).requests();
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(4096);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
            send(socket, "large");
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            long ended = endedReads();
            boolean stillOpen = ENDPOINT.join().getConnections().stream()
                    .anyMatch(wrapper -> wrapper.getRemotePort() == socket.getLocalPort());
            assertThat(ended == 0 || !stillOpen).as("the handler runs for as long as the value is in memory").isTrue();

            await().atMost(Duration.ofMinutes(1)).until(() -> ENDPOINT.join().openConnections() == 0);
        }
        assertThat(server.bean(FastPath.class).requests()).isEqualTo(fastBefore + 1);
        assertThat(http.get("/v1/kv/large").text()).hasSize(VALUE_BYTES);
    }

    private static long endedReads() {
        return server.bean(MeterRegistry.class).find("http.server.requests").tags("method", "GET", "status", "200").timers().stream()
                .mapToLong(timer -> timer.count())
                .sum();
    }
}
