package io.canvass.kv.server.tomcat.connection;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLSocket;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.support.tasks.BusyCarriers;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Ordinary clients in the numbers that a node of {@code bin/cluster} states. None may be cut off as slow. */
@Timeout(300)
@Tag("full")
class TlsCrowdTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("ours");
    private static final Capacity CAPACITY = Clients.smallNode(TestServer.settings("watch.max-streams=5000"));
    private static final KvProperties SETTINGS =
            TestServer.settings("watch.max-streams=" + CAPACITY.watches(), "watch.progress-interval=60s", "watch.max-buffered-size=7MB");
    /** As many headers as a browser and a proxy send. */
    private static final String BROWSER = "Sec-Fetch-Site: same-origin" + ("\r\nX-Usual: " + "v".repeat(36)).repeat(18);

    private static TestServer server;

    private final Clients clients = new Clients();

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = TestServer.start(SETTINGS, List.of(CAPACITY), new HttpCertificates(folder, AUTHORITY, AUTHORITY.issue("localhost"))
                .settings("--server.http2.enabled=true", "--server.tomcat.connection-timeout=1h"));
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @AfterEach
    void noneWasCutOff() throws IOException {
        clients.close();
        await().until(() -> server.connections().isEmpty() && Clients.gauge(server, "kv.http.slow.clients") == 0);
        assertThat(Clients.refusals(server, BoundedEndpoint.SLOW_CLIENTS)).isZero();
    }

    /** The buffers of a few connections are not counted. */
    private void makeBuffersCount() throws IOException {
        for (int i = 0; i < 100; i++) {
            clients.open(new Wire(server.port()), "");
        }
    }

    /** Each first message arrives in two parts, as one does that is larger than a packet. */
    @Test
    void sixHundredHandshakesMayBeInProgress() throws Exception {
        makeBuffersCount();
        String hello = Clients.hello(AUTHORITY);
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            sockets.add(clients.open(new Wire(server.port()), hello.substring(0, 100)));
        }
        await().until(() -> Clients.gauge(server, "kv.http.slow.clients") == 600 * 100);

        for (Socket socket : sockets) {
            Clients.send(socket, hello.substring(100));
        }

        for (Socket socket : sockets) {
            assertThat(socket.getInputStream().read()).as("a handshake record").isEqualTo(22);
        }
    }

    @Test
    void probesAndSmallWritesOnNewConnectionsDoNotWaitForVirtualThreads() throws InterruptedException {
        Wire https = new Wire(server.port(), HttpCertificates.sockets(AUTHORITY));
        try (BusyCarriers _ = new BusyCarriers()) {
            assertThat(https.get("/livez").status()).isEqualTo(200);
            assertThat(https.put("/v1/kv/overtaking", "green").status()).isEqualTo(201);
        }
    }

    @Test
    void aProbeOnAUsedConnectionPassesABurst() throws IOException, InterruptedException {
        Socket socket = clients.open(new Wire(server.port(), HttpCertificates.sockets(AUTHORITY)), Clients.get("/livez"));
        assertThat(Wire.Reply.read(socket.getInputStream(), "GET").status()).isEqualTo(200);
        await().until(() -> server.connections().stream().allMatch(open -> !open.getLock().isLocked()));
        try (BusyCarriers _ = new BusyCarriers()) {
            for (int i = 0; i < 100; i++) {
                Thread.startVirtualThread(() -> {});
            }
            Clients.send(socket, Clients.get("/livez"));
            assertThat(Wire.Reply.read(socket.getInputStream(), "GET").status()).isEqualTo(200);
        }
    }

    @Test
    void aClientThatResetsItsConnectionHoldsNoMemory() throws Exception {
        makeBuffersCount();
        try (Socket socket = new Wire(server.port()).connect()) {
            String halfARecord = "\27\3\3\0\100half";
            Clients.send(socket, Clients.hello(AUTHORITY));
            assertThat(socket.getInputStream().read()).as("a handshake record").isEqualTo(22);
            Clients.send(socket, halfARecord);
            await().until(() -> Clients.gauge(server, "kv.http.slow.clients") > 0);
            socket.setSoLinger(true, 0);
        }
        await().until(() -> Clients.gauge(server, "kv.http.slow.clients") == 0);
    }

    @Test
    void browsersGetEveryWatch() throws IOException {
        assertThat(watchUntilRefused(BROWSER, 429, "kv.watch.max-streams")).isEqualTo(CAPACITY.watches()).isGreaterThanOrEqualTo(1740);
    }

    @Test
    void withLargeHeadersTheNewcomerIsRefused() throws IOException {
        assertThat(watchUntilRefused(BROWSER + "\r\nCookie: a=" + "b".repeat(8000), 503, "capacity.slow_client_bytes")).isGreaterThan(100);
    }

    /** Returns the number of watches, each of which has then received a change. */
    private int watchUntilRefused(String headers, int status, String limit) throws IOException {
        Wire https = new Wire(server.port(), HttpCertificates.sockets(AUTHORITY));
        List<InputStream> watches = new ArrayList<>();
        while (true) {
            SSLSocket socket = (SSLSocket) clients.open(https, "");
            // It resumes a session without a key exchange, which would take most of the test's time.
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.setTcpNoDelay(true);
            Clients.send(socket, Clients.get("/v1/watch?prefix=", headers));
            InputStream in = new BufferedInputStream(socket.getInputStream());
            Wire.Reply head = Wire.Reply.read(in, "HEAD");
            if (head.status() != 200) {
                assertThat(head.status()).isEqualTo(status);
                assertThat(in.readNBytes(Integer.parseInt(head.header("Content-Length").orElseThrow())))
                        .asString(StandardCharsets.UTF_8).contains(limit);
                break;
            }
            watches.add(in);
        }
        https.put("/v1/kv/marker", "v");
        assertThat(watches).allMatch(
                in -> new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).lines().anyMatch(line -> line.contains("marker")));
        return watches.size();
    }
}
