package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

import io.canvass.client.CanvassClient;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A write with an Idempotency-Key is applied once and keeps its first result, despite node failures. */
@Timeout(600)
@Tag("full")
@ExtendWith(SharedCluster.class)
public class IdempotentWrites {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final LocalCluster cluster;

    IdempotentWrites(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void anIncrementRetriedAfterAnUnknownOutcomeIsAppliedOnce() {
        LocalNode leader = awaitLeaderThatTakesKeys(cluster);
        List<LocalNode> others = cluster.others(leader).toList();
        try (Http http = new Http(PATIENCE)) {
            others.forEach(LocalNode::pause);
            Http.Reply unknown = http.post(leader.url() + "/v1/counters/sold?add=1", key("sold"));
            assertThat(unknown.status()).as(unknown.body()).isEqualTo(504);
            assertThat(unknown.json().path("outcome").asString()).isEqualTo("unknown");
            assertThat(unknown.json().path("retryable").asBoolean()).isTrue();
            others.forEach(LocalNode::resume);

            String first = added(http, others.getFirst(), "sold");
            assertThat(first).contains("\"value\":1,");
            for (LocalNode node : cluster.nodes()) {
                assertThat(added(http, node, "sold")).isEqualTo(first);
            }
            LocalNode now = cluster.awaitLeader();
            now.kill();
            LocalNode another = cluster.others(now).findFirst().orElseThrow();
            assertThat(added(http, another, "sold")).isEqualTo(first);
            assertThat(http.get(another.url() + "/v1/counters/sold").json().path("value").asInt()).isEqualTo(1);
        }
    }

    @Test
    void noRetryChangesAResult() {
        LocalNode leader = awaitLeaderThatTakesKeys(cluster);
        LocalNode follower = cluster.others(leader).findFirst().orElseThrow();
        try (Http http = new Http(PATIENCE)) {
            aWriteAfterItsDeadlineIsRefused(http, follower);
            largeReadsEvictNoResult(http, follower);
            aRetriedBatchEndsInTheOrderOfItsLines(http);
        }
    }

    private static void aWriteAfterItsDeadlineIsRefused(Http http, LocalNode node) {
        String counter = node.url() + "/v1/counters/late";
        Http.Reply late = http.post(counter + "?add=1", "Idempotency-Key", "late", "Idempotency-Since", "1");
        assertThat(late.status()).as(late.body()).isEqualTo(410);
        assertThat(late.outcome()).isEqualTo(Http.Outcome.UNKNOWN);
        try (CanvassClient client = CanvassClient.of(node.url())) {
            assertThat(client.counter("late").add(1)).isEqualTo(1);
        }
    }

    private static void largeReadsEvictNoResult(Http http, LocalNode node) {
        assertThat(http.put(node.url() + "/v1/kv/large", "v".repeat(1_000_000)).isSuccess()).isTrue();
        String first = added(http, node, "kept");
        String read = "{\"then\":[" + String.join(",", Collections.nCopies(4, "{\"get\":{\"key\":\"large\"}}")) + "]}";
        for (int i = 0; i < 18; i++) {
            String[] headers = {"Content-Type", "application/json", "Idempotency-Key", "read-" + i};
            await("a large read")
                    .atMost(LocalNode.START_LIMIT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> http.postBody(node.url() + "/v1/txn", read, headers).isSuccess());
        }
        assertThat(added(http, node, "kept")).isEqualTo(first);
    }

    private void aRetriedBatchEndsInTheOrderOfItsLines(Http http) {
        String lines = """
                {"delete":{"prefix":"cfg/"}}
                {"put":{"key":"cfg/a","value":"1"}}
                {"put":{"key":"cfg/b","value":"2"}}
                """;
        String[] headers = {"Content-Type", "application/x-ndjson", "Idempotency-Key", "deploy"};
        assertThat(http.put(cluster.awaitLeader().url() + "/v1/kv/cfg/old", "0").isSuccess()).isTrue();
        LocalNode alone = cluster.awaitLeader();
        List<LocalNode> others = cluster.others(alone).toList();
        others.forEach(LocalNode::pause);
        List<String> failed = http.postBody(alone.url() + "/v1/batch", lines, headers).body().lines().toList();
        others.forEach(LocalNode::resume);
        assertThat(failed.subList(1, 3)).as("%s", failed).allMatch(line -> line.contains("\"status\":424"));

        await("a retry in which every line succeeds")
                .atMost(LocalNode.START_LIMIT)
                .until(() -> http.postBody(others.getFirst().url() + "/v1/batch", lines, headers).body().lines()
                        .filter(line -> line.contains("\"status\":20")).count() == 3);
        assertThat(http.get(others.getFirst().url() + "/v1/kv?prefix=cfg/").json().path("items").findValuesAsString("key"))
                .containsExactly("cfg/a", "cfg/b");
    }

    /**
     * Idempotent writes wait until all members' protocol versions are recorded, so that must happen before any node
     * stops.
     */
    static LocalNode awaitLeaderThatTakesKeys(LocalCluster cluster) {
        return await("an increment is accepted")
                .atMost(LocalNode.START_LIMIT)
                .until(cluster::awaitLeader, leader -> leader.http()
                        .post(leader.url() + "/v1/counters/other?add=1")
                        .isSuccess());
    }

    private static String[] key(String counter) {
        return new String[] {"Idempotency-Key", "\"" + counter + "\""};
    }

    /** Retries with the same idempotency key until it gets a result. */
    static String added(Http http, LocalNode node, String counter) {
        return await("an answer of " + node.id())
                .atMost(LocalNode.START_LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> http.post(node.url() + "/v1/counters/" + counter + "?add=1", key(counter)), Http.Reply::isSuccess)
                .body();
    }
}
