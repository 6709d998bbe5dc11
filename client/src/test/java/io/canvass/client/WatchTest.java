package io.canvass.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.sun.net.httpserver.HttpExchange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** A watch never ends without notifying its listener. */
@Timeout(60)
class WatchTest {
    private static final String CONNECTED = "{\"event\":\"connected\",\"revision\":4}\n";
    private static final String CHANGE = "{\"event\":\"change\",\"revision\":5,\"changes\":[{\"type\":\"put\",\"key\":\"k\",\"value\":\"v\"}]}\n";

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

    private static void send(HttpExchange exchange, String text) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
    }

    private String next() throws InterruptedException {
        return String.valueOf(seen.poll(20, TimeUnit.SECONDS));
    }

    private WatchListener listener(Runnable atChange) {
        return new WatchListener() {
            @Override
            public void changed(long revision, List<Change> changes) {
                seen.add("changed " + revision);
                atChange.run();
            }

            @Override
            public void ended(CanvassException reason) {
                seen.add("ended " + reason.getMessage());
            }
        };
    }

    @Test
    void aWatchBeginsAlthoughTheFirstNodeHangs() throws Exception {
        FakeNode.Behaviour behaviour = FakeNode.byOrder(FakeNode.hangs(), exchange -> send(exchange, CONNECTED + CHANGE));
        try (FakeNode one = new FakeNode(behaviour);
                FakeNode two = new FakeNode(behaviour);
                CanvassClient client = CanvassClient.of(one.url(), two.url())) {
            client.watch("k", listener(() -> {}));
            assertThat(next()).isEqualTo("changed 5");
        }
    }

    @Test
    void aWatchAsksToBeEndedByANodeWithoutALeader() throws Exception {
        try (FakeNode node = new FakeNode(exchange -> {
                    seen.add(exchange.getRequestURI().toString());
                    send(exchange, CONNECTED);
                });
                CanvassClient client = CanvassClient.of(node.url())) {
            client.watch("k", listener(() -> {}));
            assertThat(next()).contains("require-leader=true");
        }
    }

    @Test
    void aConnectionThatBreaksWithinAnEventIsResumed() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        try (FakeNode node = new FakeNode(exchange -> {
                    if (connections.incrementAndGet() == 1) {
                        send(exchange, CONNECTED + CHANGE.substring(0, 30));
                        exchange.close();
                    } else {
                        send(exchange, CONNECTED + CHANGE);
                    }
                });
                CanvassClient client = CanvassClient.of(node.url());
                Watch watch = client.watch("k", listener(() -> {}))) {
            assertThat(next()).isEqualTo("changed 5");
            assertThat(node.requests().get(1).getFirst("Last-Event-ID")).isEqualTo("4");
            assertThat(watch.revision()).isBetween(4L, 5L);
        }
    }

    @Test
    void aListenerThatFailsIsNotifiedThatTheWatchEnded() throws Exception {
        try (FakeNode node = new FakeNode(exchange -> send(exchange, CONNECTED + CHANGE));
                CanvassClient client = CanvassClient.of(node.url());
                Watch watch = client.watch("k", listener(() -> {
                    throw new AssertionError("broken");
                }))) {
            assertThat(next()).isEqualTo("changed 5");
            assertThat(next()).startsWith("ended").contains("broken");
            assertThat(watch.revision()).isEqualTo(4);
        }
    }
}
