package io.canvass.client;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RegisteredKeyTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    /** The client's ports, by the kind of request. */
    private final Map<String, Set<Integer>> ports = new ConcurrentHashMap<>();
    private final Semaphore renewals = new Semaphore(0);

    private FakeNode.Behaviour store() {
        return exchange -> {
            String path = exchange.getRequestURI().getPath();
            String kind = path.startsWith("/v1/kv") ? exchange.getRequestMethod() : path.split("/", -1)[2];
            ports(kind).add(exchange.getRemoteAddress().getPort());
            FakeNode.Behaviour answer = switch (kind) {
                case "watch" -> FakeNode.streams("{\"event\":\"synced\",\"revision\":4}\n");
                case "GET" -> FakeNode.answers(404, "{\"type\":\"/problems/key-not-found\"}");
                default -> FakeNode.answers(200, "{\"id\":\"1\",\"revision\":5}");
            };
            answer.answer(exchange);
            if (path.endsWith("/keepalive")) {
                renewals.release();
            }
        };
    }

    private Set<Integer> ports(String kind) {
        return ports.computeIfAbsent(kind, unused -> ConcurrentHashMap.newKeySet());
    }

    @Test
    void anUpdateSharesTheConnectionsOfTheRenewals() throws InterruptedException {
        try (FakeNode node = new FakeNode(store());
                CanvassClient client = CanvassClient.builder().nodes(node.url()).timeout(LONG).patience(LONG).build();
                RegisteredKey key = client.register("k", "v", Duration.ofSeconds(1))) {
            for (int round = 0; round < 3; round++) {
                assertThat(key.update("v" + round)).isTrue();
                renewals.drainPermits();
                assertThat(renewals.tryAcquire(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            }

            assertThat(ports("GET")).containsAnyElementsOf(ports("leases"));
            assertThat(ports("PUT")).containsAnyElementsOf(ports("leases"));
        }
    }
}
