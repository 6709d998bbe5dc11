package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.List;

import io.canvass.kv.store.KvStore;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Checks that all replicas store the same state, by comparing their state hashes. */
public final class StoredStates {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private record Stored(long revision, long keyCount, long stateHash) {}

    private StoredStates() {}

    /** Waits until all entries are applied, stops the nodes and compares their states. Writes must have stopped. */
    public static void assertSame(LocalCluster cluster) {
        await("all nodes have applied the whole log").atMost(LIMIT).until(() -> {
            List<JsonNode> logs = cluster.nodes().stream().map(StoredStates::log).toList();
            long last = logs.getFirst().path("lastIndex").asLong(-1);
            return last > 0
                    && logs.stream().allMatch(log -> log.path("lastIndex").asLong() == last
                            && log.path("appliedIndex").asLong() == last);
        });
        cluster.nodes().forEach(LocalNode::stop);
        List<Stored> states = cluster.nodes().stream().map(StoredStates::read).toList();
        assertThat(states.getFirst().revision()).as("the revision of a store that was written to").isGreaterThan(1);
        assertThat(states).allSatisfy(state -> assertThat(state).isEqualTo(states.getFirst()));
    }

    private static JsonNode log(LocalNode node) {
        return node.http().get(node.url() + Health.PATH).json().path("details").path("log");
    }

    private static Stored read(LocalNode node) {
        try (KvStore store = KvStore.open(node.settings().dataDir().resolve("state"))) {
            return new Stored(store.revision(), store.keyCount(), store.stateHash());
        }
    }
}
