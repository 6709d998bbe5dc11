package io.canvass.kv.tools.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("full")
class ClusterClientTest {
    private static final Duration PROBE = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofMinutes(2);

    private final TestAuthority authority = new TestAuthority("nodes");
    private final SSLContext tls = SSLContext.getInstance("TLS");
    private final Credentials credentials = new Credentials(Optional.of(tls), Optional.empty());

    ClusterClientTest() throws GeneralSecurityException {
        tls.init(TestAuthority.keyManagers(authority.issue("localhost")).toArray(KeyManager[]::new),
                TestAuthority.trustManagers(authority).toArray(TrustManager[]::new), null);
    }

    @Test
    void aSlowHandshakeIsAwaitedIfNoOtherNodeAnswers() throws IOException {
        HttpsServer node = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.setHttpsConfigurator(new HttpsConfigurator(tls));
        // Longer than the shortest connect timeout.
        node.setExecutor(CompletableFuture.delayedExecutor(6, TimeUnit.SECONDS, Thread::startVirtualThread));
        node.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
        node.start();
        try {
            URI slow = url(node.getAddress().getPort());
            assertThat(NodeUrls.choose(List.of(url(Ports.next()), slow), credentials, LONG, PROBE, LONG))
                    .isEqualTo(slow);
        } finally {
            node.stop(0);
        }
    }

    @Test
    void aHandshakeThatNeverEndsIsReportedAsATimeoutThatChangedNothing() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = new ClusterClient(url(silent.getLocalPort()), Duration.ofSeconds(10), credentials)) {
            assertThatThrownBy(() -> client.change("DELETE", "/", Map.of()))
                    .hasMessageContainingAll("the connection timed out", "Nothing was done")
                    .isInstanceOfSatisfying(ToolException.class,
                            failure -> assertThat(failure.exitStatus()).isEqualTo(ExitStatus.UNAVAILABLE));
        }
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void aFrozenNodeIsNotProbedForAllOfALongTimeout() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            List<URI> urls = List.of(url(Ports.next()), URI.create("http://localhost:" + frozen.getLocalPort()));
            Duration round = Duration.ofSeconds(1);
            assertThatThrownBy(() -> NodeUrls.choose(urls, credentials, Duration.ofHours(1), PROBE, round))
                    .hasMessageContainingAll("None of the 2 nodes answers", urls.getLast().toString(), "timed out");
        }
    }

    @ParameterizedTest
    @CsvSource({"abc, For input string", "10, content-length: 10"})
    void aMalformedOrCutResponseLeavesAChangeUnknownAndNamesItsFault(String length, String fault) throws Exception {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = new ClusterClient(URI.create("http://localhost:" + node.getLocalPort()), LONG, credentials)) {
            FutureTask<Long> served = new FutureTask<>(() -> {
                try (Socket socket = node.accept()) {
                    var request = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
                    long lines = request.lines().takeWhile(line -> !line.isEmpty()).count();
                    socket.getOutputStream()
                            .write(("HTTP/1.1 200 OK\r\nContent-Length: " + length + "\r\n\r\n{}").getBytes(StandardCharsets.UTF_8));
                    return lines;
                }
            });
            Thread.startVirtualThread(served);

            assertThatThrownBy(() -> client.change("DELETE", "/", Map.of()))
                    .hasMessageContainingAll(fault, "may have been applied")
                    .isInstanceOfSatisfying(ToolException.class,
                            failure -> assertThat(failure.exitStatus()).isEqualTo(ExitStatus.UNKNOWN));
            assertThat(served.get()).isPositive();
        }
    }

    private static URI url(int port) {
        return URI.create("https://localhost:" + port);
    }
}
