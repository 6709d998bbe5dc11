package io.canvass.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class LeaderRouteTest {
    private static final URI A = URI.create("http://a");
    private static final URI B = URI.create("http://b");
    private static final URI C = URI.create("http://c");
    private static final int MANY = 4 * LeaderRoute.FORWARDED_BEFORE_MOVE;

    private long nowNanos;
    private final LeaderRoute route = new LeaderRoute(List.of(A, B, C), () -> nowNanos);

    /** Returns where the writes went. The client's usual node is A. */
    private List<URI> write(int count, String leader) {
        List<URI> used = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            URI url = route.next().orElse(A);
            route.answered(url, url.getHost(), leader);
            used.add(url);
        }
        return used;
    }

    @Test
    void aFewWritesStayWithTheirNode() {
        assertThat(write(LeaderRoute.FORWARDED_BEFORE_MOVE, "c")).containsOnly(A);
    }

    @Test
    void theSearchEndsIfTheLeaderHasNoUrl() {
        assertThat(write(MANY, "d")).containsOnlyOnce(B, C);
    }

    @Test
    void aLeaderThatFailedIsAvoidedForAWhile() {
        assertThat(write(MANY, "c")).endsWith(C, C);

        route.failed(C);
        assertThat(write(MANY, "c")).containsOnly(A);

        nowNanos += LeaderRoute.AVOID_NANOS;
        assertThat(write(MANY, "c")).endsWith(C, C).doesNotContain(B);
    }

    @ParameterizedTest
    @CsvSource({"401, unauthenticated", "404, not-found", "413, value-too-large", "500, internal", "412, cluster-changed"})
    void aWrongGuessNeitherFailsAWriteNorChangesTheCluster(int status, String type) {
        FakeNode.Behaviour node = FakeNode.byOrder(
                follower("ours", 200, "{\"revision\":7}"),
                follower("another", status, "{\"type\":\"/problems/" + type + "\",\"outcome\":\"not-applied\"}"));
        try (FakeNode one = new FakeNode(node);
                FakeNode other = new FakeNode(node);
                CanvassClient client = patient(one, other)) {
            for (int i = 0; i <= LeaderRoute.FORWARDED_BEFORE_MOVE; i++) {
                assertThat(client.put("k", "v").revision()).isEqualTo(7);
            }

            assertThat(Math.min(one.requests().size(), other.requests().size())).isOne();
            assertThat(client.clusterId()).contains("ours");
        }
    }

    private static FakeNode.Behaviour follower(String cluster, int status, String body) {
        return exchange -> {
            Map.of("Kv-Served-By", "a", "Kv-Leader", "b", Request.CLUSTER, cluster, "Connection", "close").forEach(exchange.getResponseHeaders()::set);
            FakeNode.answers(status, body).answer(exchange);
        };
    }

    private static CanvassClient patient(FakeNode one, FakeNode other) {
        return CanvassClient.builder().nodes(one.url(), other.url()).timeout(Duration.ofMinutes(2)).patience(Duration.ofMinutes(1)).build();
    }

    @Test
    void aClientsWritesFollowTheLeaderAndItsReadsStay() {
        AtomicReference<String> leader = new AtomicReference<>("");
        FakeNode.Behaviour node = exchange -> {
            int port = exchange.getLocalAddress().getPort();
            exchange.getResponseHeaders().set("Kv-Served-By", "http://127.0.0.1:" + port);
            exchange.getResponseHeaders().set("Kv-Leader", leader.get());
            exchange.getResponseHeaders().set("Kv-Revision", Integer.toString(port));
            // On a kept connection, Nagle's algorithm would delay each response.
            exchange.getResponseHeaders().set("Connection", "close");
            FakeNode.answers(200, "{\"revision\":" + port + "}").answer(exchange);
        };
        try (FakeNode one = new FakeNode(node);
                FakeNode other = new FakeNode(node);
                CanvassClient client = patient(one, other)) {
            long readAt = client.get("k").orElseThrow().revision();
            for (FakeNode leading : List.of(one, other)) {
                leader.set(leading.url());
                for (int i = 0; i < LeaderRoute.FORWARDED_BEFORE_MOVE; i++) {
                    client.put("k", "v");
                }

                assertThat(client.put("k", "v").revision()).isEqualTo(URI.create(leading.url()).getPort());
                assertThat(client.get("k").orElseThrow().revision()).isEqualTo(readAt);
            }
        }
    }
}
