package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.config.Capacity;
import io.canvass.kv.config.Resources;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.web.servlet.ServletRegistrationBean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Timeout(120)
@Tag("promise")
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

    @Test
    void requestsBeyondTheBudgetWaitWithoutBuffersAndAreServedLater() throws IOException {
        Capacity small = Capacity.of(TestServer.SMALL, Capacity.Port.DEFAULT, new Resources(64 << 20, 20_000));
        Capacity capacity = new Capacity(small.watches(), small.waiters(), small.bodyBytes(), small.resultBytes(),
                small.watchBufferBytes(), small.activeRequests(), 2 * REQUESTS, small.slowClientBytes(), small.logBytes(),
                small.responseBytes(), 0, small.files());
        TestServer server = TestServer.start(TestServer.SMALL, List.of(capacity, new ServletRegistrationBean<>(new Blocking(), "/block")));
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
