package io.canvass.kv.e2e.operations;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Kvctl;
import io.canvass.kv.e2e.harness.LocalNode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Steps of the tests of backups and recovery. */
final class Backups {
    /** A restore or a recovery raises a low revision by at least this much. */
    static final long RAISE = 1_000_000_000L;

    static final Duration PATIENCE = Duration.ofMinutes(1);

    /** Covers the keys of both the workload and the tests. */
    private static final List<String> WRITERS = List.of("fixed", "create-1", "create-2", "create-3", "plain-1", "plain-2");

    private Backups() {}

    static Http.Reply write(LocalNode node, String key, String value) {
        return await("writing " + key)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> node.http().put(node.url() + "/v1/kv/" + key, value), Http.Reply::isSuccess);
    }

    static long revisionOf(Http.Reply written) {
        return written.json().path("revision").asLong();
    }

    static void awaitApplied(LocalNode node, String key) {
        await("%s here".formatted(key)).atMost(PATIENCE)
                .until(() -> node.http().get(node.url() + "/v1/kv/" + key + "?consistency=local").isSuccess());
    }

    /** Every key of every writer, read linearizably. */
    static Map<String, JsonNode> items(LocalNode node) {
        Map<String, JsonNode> items = new HashMap<>();
        for (String writer : WRITERS) {
            boolean more = true;
            for (int group = 0; more; group++) {
                String page = node.url() + String.format("/v1/kv?limit=1000&prefix=%s/%04d/", writer, group);
                JsonNode found = await(page).atMost(PATIENCE).pollDelay(Duration.ZERO)
                        .until(() -> node.http().get(page), Http.Reply::isSuccess)
                        .json();
                assertThat(found.path("more").asBoolean()).isFalse();
                found.path("items").forEach(item -> items.put(item.path("key").asString(), item));
                more = !found.path("items").isEmpty();
            }
        }
        return items;
    }

    static JsonNode item(Map<String, JsonNode> items, String key) {
        return Objects.requireNonNull(items.get(key), key);
    }

    static long compactRevision(LocalNode node) {
        return JsonMapper.shared().readTree(node.health().text()).path("details").path("compactRevision").asLong(-1);
    }

    static void recover(Path folder, LocalNode survivor) {
        assertThat(Kvctl.run(folder, "recover", "--data-dir", survivor.settings().dataDir(), "--i-accept-data-loss"))
                .contains("Done: " + survivor.id() + " is the only voter");
        survivor.start();
        survivor.awaitReady();
    }

    static Path exported(LocalNode node) {
        return node.settings().dataDir().resolve("snapshots/exported");
    }
}
