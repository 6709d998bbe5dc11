package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;

import com.sun.net.httpserver.HttpServer;
import io.canvass.benchmarks.load.LoadOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class FirstWriteTest {
    private static final Duration INTERVAL = Duration.ofMillis(10);
    private static final int NO_RESPONSE = 0;

    private final HttpServer server;
    private final URI url;
    private final LoadOptions put;

    FirstWriteTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        put = LoadOptions.parse(List.of("--target", url.toString(), "--timeout", "120"));
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void aProbeThatHangsDoesNotDelayTheNext() throws InterruptedException {
        respond(request -> request < 3 ? NO_RESPONSE : 200);
        try (FirstWrite clients = new FirstWrite(put)) {
            assertThat(clients.await(List.of(url), INTERVAL, Duration.ofMinutes(1))).isPresent();
        }
    }

    @Test
    void aWriteThatWasSentBeforeTheFaultDoesNotCount() throws InterruptedException {
        CountDownLatch sent = new CountDownLatch(1);
        CountDownLatch probed = new CountDownLatch(1);
        server.setExecutor(Thread::startVirtualThread);
        respond(request -> {
            if (request > 0) {
                probed.countDown();
                return NO_RESPONSE;
            }
            sent.countDown();
            try {
                probed.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return 200;
        });
        try (FirstWrite clients = new FirstWrite(put)) {
            clients.startWriter(List.of(url), 0);
            sent.await();
            assertThat(clients.await(List.of(url), INTERVAL, Duration.ofMillis(300))).isEmpty();
        }
    }

    private void respond(IntUnaryOperator statusOfRequest) {
        AtomicInteger requests = new AtomicInteger();
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            int status = statusOfRequest.applyAsInt(requests.getAndIncrement());
            if (status != NO_RESPONSE) {
                exchange.sendResponseHeaders(status, -1);
                exchange.close();
            }
        });
        server.start();
    }
}
