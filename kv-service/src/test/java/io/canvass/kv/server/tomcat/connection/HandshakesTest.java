package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

import javax.net.ssl.SSLSocket;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.raft.transport.TestAuthority;
import io.micrometer.core.instrument.MeterRegistry;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What a port with TLS does while it is behind with its handshakes or requests. */
@Timeout(120)
@Tag("full")
class HandshakesTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("ours");
    private static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    private static final int HANDSHAKE_RECORD = 22;

    private static TestServer server;

    private final Clients clients = new Clients();

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = TestServer.start(TestServer.settings(), List.of(),
                new HttpCertificates(folder, AUTHORITY, AUTHORITY.issue("localhost")).settings());
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @AfterEach
    void closeAll() throws IOException {
        clients.close();
        await().until(() -> server.connections().isEmpty());
        server.store().reset();
    }

    @Test
    void theFirstRequestOfAConnectionDoesNotWaitForOtherHandshakes() throws Exception {
        Socket socket = secure(plain());

        int status = whileHandshakesHang(THREADS, () -> {
            Clients.send(socket, request("PUT /v1/kv/a"));
            return Clients.reply(socket).status();
        });

        assertThat(status).isEqualTo(201);
    }

    @Test
    void aClientThatHasLeftGetsNoHandshakeAndIsCounted() throws Exception {
        double answered = handshakes("answered");
        double abandoned = handshakes("abandoned");
        double waited = meters().get("kv.http.handshake.wait").functionCounter().count();

        List<Socket> queued = whileHandshakesHang(THREADS, () -> {
            List<Socket> sockets = List.of(plain(), plain(), plain());
            Clients.send(sockets.get(0), Clients.hello(AUTHORITY));
            Clients.send(sockets.get(1), Clients.hello(AUTHORITY));
            sockets.get(1).shutdownOutput();
            sockets.get(2).shutdownOutput();
            await().until(() -> Clients.gauge(server, "kv.http.handshake.queue") == 3);
            return sockets;
        });

        assertThat(queued.get(0).getInputStream().read()).isEqualTo(HANDSHAKE_RECORD);
        assertThat(Clients.readToEnd(queued.get(1))).isZero();
        assertThat(Clients.readToEnd(queued.get(2))).isZero();
        await().until(() -> handshakes("answered") == answered + THREADS + 1);
        await().until(() -> handshakes("abandoned") == abandoned + 1);
        assertThat(meters().get("kv.http.handshake.wait").functionCounter().count()).isGreaterThan(waited);
    }

    @ParameterizedTest
    @CsvSource({"PUT /v1/kv/a, true", "PUT /v1/kv/a?ttl=1h, true", "POST /v1/leases/7/keepalive, true",
        "PUT /v1/kv/a, false", "PUT /v1/kv/a?ttl=1h, false", "POST /v1/leases/7/keepalive, false"})
    void aRequestThatHasWaitedIsServedUnlessItsClientHasLeft(String line, boolean leaves) throws Exception {
        Socket plain = plain();
        Socket socket = secure(plain);
        SocketWrapperBase<?> connection = serverSideOf(plain);

        // The request waits for this lock as it would for its turn.
        connection.getLock().lock();
        try {
            Clients.send(socket, request(line));
            if (leaves) {
                plain.shutdownOutput();
            }
        } finally {
            connection.getLock().unlock();
        }

        if (leaves) {
            Clients.readToEnd(plain);
        } else {
            Clients.reply(socket);
        }
        assertThat(server.store().commands()).hasSize(leaves ? 0 : 1);
    }

    /** Stops this many of the server's threads in a handshake, by holding the monitors of their channels. */
    private <T> T whileHandshakesHang(int threads, Callable<T> work) throws Exception {
        if (threads == 0) {
            await().until(() -> blockedThreads() == THREADS);
            return work.call();
        }
        Socket socket = plain();
        Object channel = serverSideOf(socket).getSocket();
        synchronized (channel) {
            Clients.send(socket, Clients.hello(AUTHORITY));
            return whileHandshakesHang(threads - 1, work);
        }
    }

    private static long blockedThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("kv-tls-") && thread.getState() == Thread.State.BLOCKED)
                .count();
    }

    private static SocketWrapperBase<?> serverSideOf(Socket socket) {
        return await().until(() -> server.connections().stream()
                .filter(open -> open.getRemotePort() == socket.getLocalPort())
                .findAny(), Optional::isPresent).orElseThrow();
    }

    private Socket plain() throws IOException {
        Socket socket = clients.open(new Wire(server.port()), "");
        socket.setTcpNoDelay(true);
        return socket;
    }

    private static Socket secure(Socket plain) throws IOException, GeneralSecurityException {
        SSLSocket socket = (SSLSocket) Clients.trusting(AUTHORITY).getSocketFactory()
                .createSocket(plain, "localhost", server.port(), false);
        socket.startHandshake();
        SocketWrapperBase<?> connection = serverSideOf(plain);
        await().until(() -> ((NioChannel) connection.getSocket()).isHandshakeComplete()
                && !connection.getLock().isLocked());
        return socket;
    }

    private static String request(String line) {
        return line + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n";
    }

    private static MeterRegistry meters() {
        return server.bean(MeterRegistry.class);
    }

    private static double handshakes(String outcome) {
        return meters().get("kv.http.handshakes").tag("outcome", outcome).functionCounter().count();
    }
}
