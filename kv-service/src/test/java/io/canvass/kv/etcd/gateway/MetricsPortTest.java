package io.canvass.kv.etcd.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.etcd.gateway.Probes.Answer;
import io.canvass.kv.node.config.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

@Tag("full")
class MetricsPortTest {
    private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(5);
    private static final int PATIENCE_MILLIS = 60_000;

    private final Probes probes = mock(Probes.class);
    private final int port;
    private final MetricsPort server;

    MetricsPortTest() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        ServerProperties http = new ServerProperties();
        http.setAddress(InetAddress.getLoopbackAddress());
        server = new MetricsPort(
                TestSettings.of("etcd.port=0", "etcd.metrics-port=" + port, "request.head-timeout=" + HEAD_TIMEOUT), http, probes);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    @Test
    void aPauseOfThePortsThreadClosesNoWaitingProbe() throws IOException {
        CompletableFuture<Answer> health = new CompletableFuture<>();
        when(probes.answer("/health", "")).thenReturn(health);
        when(probes.answer("/livez", "")).thenAnswer(_ -> {
            Thread.sleep(HEAD_TIMEOUT);
            return Probes.now(Answer.plain(200, "ok"));
        });
        try (Socket waiting = ask("/health")) {
            verify(probes, timeout(PATIENCE_MILLIS)).answer("/health", "");
            // The port runs its overdue timers before it accepts the second of these connections.
            assertThat(answerOf(ask("/livez"))).contains(" 200 ");
            assertThat(answerOf(ask("/other"))).contains(" 404 ");

            health.complete(Answer.plain(200, "ok"));

            assertThat(answerOf(waiting)).contains(" 200 ");
        }
    }

    @Test
    void aSilentConnectionIsClosed() throws IOException {
        assertThat(answerOf(connect())).isEmpty();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(PATIENCE_MILLIS);
        return socket;
    }

    private Socket ask(String path) throws IOException {
        Socket socket = connect();
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String answerOf(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }
}
