package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.api.HttpCertificates;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.Resources;
import io.canvass.raft.transport.TestAuthority;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.web.servlet.ServletRegistrationBean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Timeout(120)
@Tag("full")
class BurstTest {
    private static final int REQUESTS = 1000;

    private final AtomicInteger begun = new AtomicInteger();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    /** Has no admission of its own. */
    private final class Blocking extends HttpServlet {
        private static final long serialVersionUID = 1;

        @Override
        protected void service(HttpServletRequest request, HttpServletResponse response) {
            begun.incrementAndGet();
            released.join();
        }
    }

    private TestServer start(String... settings) {
        Capacity small = Capacity.of(TestServer.SMALL, Capacity.Port.DEFAULT, new Resources(64 << 20, 20_000));
        Capacity capacity = new Capacity(small.watches(), small.waiters(), small.bodyBytes(), small.resultBytes(),
                small.watchBufferBytes(), small.activeRequests(), 2 * REQUESTS, small.slowClientBytes(), small.logBytes(),
                small.responseBytes(), 0, small.leases(), small.files());
        return TestServer.start(TestServer.SMALL, List.of(capacity, new ServletRegistrationBean<>(new Blocking(), "/block")), settings);
    }

    @Test
    void overTlsProbesAndSingleKeysPassTheRequestsThatWait(@TempDir Path folder) throws IOException {
        TestAuthority authority = new TestAuthority("ours");
        TestServer server = start(new HttpCertificates(folder, authority, authority.issue("localhost")).settings());
        Wire https = new Wire(server.port(), HttpCertificates.sockets(authority));
        int threads = server.bean(Capacity.class).activeRequests() + BoundedEndpoint.SPARE_THREADS;
        try (Clients clients = new Clients()) {
            List<Socket> sockets = new ArrayList<>();
            for (int i = 0; i < threads + 60; i++) {
                sockets.add(clients.open(https, Clients.get("/block?" + "p".repeat(i % 60 * 30))));
            }
            await().until(() -> begun.get() >= threads);

            assertThat(https.get("/livez").status()).isEqualTo(200);
            assertThat(https.get("/v1/kv/absent").status()).isEqualTo(404);
            assertThat(begun.get()).isEqualTo(threads);
            released.complete(true);
            for (Socket socket : sockets) {
                assertThat(Clients.reply(socket).status()).isEqualTo(200);
            }
        } finally {
            released.complete(true);
            server.stop();
        }
    }

    @Test
    void requestsBeyondTheBudgetWaitWithoutBuffersAndAreServedLater() throws IOException {
        TestServer server = start();
        Capacity capacity = server.bean(Capacity.class);
        try (Clients clients = new Clients()) {
            long before = Clients.liveBytes();
            List<Socket> sockets = new ArrayList<>();
            for (int i = 0; i < REQUESTS; i++) {
                sockets.add(clients.open(new Wire(server.port()), Clients.get("/block")));
            }
            await().until(() -> Clients.gauge(server, "kv.http.connections") == REQUESTS && begun.get() >= capacity.activeRequests());

            assertThat((Clients.liveBytes() - before) / REQUESTS).isLessThan(16 << 10);
            assertThat(begun.get()).isLessThanOrEqualTo(2 * capacity.activeRequests());
            released.complete(true);
            for (Socket socket : sockets) {
                assertThat(Clients.reply(socket).status()).isEqualTo(200);
            }
        } finally {
            released.complete(true);
            server.stop();
        }
    }
}
