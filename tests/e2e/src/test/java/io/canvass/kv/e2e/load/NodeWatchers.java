package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import io.canvass.kv.e2e.harness.Api;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NamespacedNode;
import org.awaitility.core.ConditionTimeoutException;
import tools.jackson.databind.JsonNode;

import static org.awaitility.Awaitility.await;

/**
 * One watcher on each API of each node. It has no timeout, and resumes on the next node only if its own ends the
 * stream. It must see every version of every key once and in order, and a healthy node must not end its stream.
 */
public final class NodeWatchers implements AutoCloseable {
    private static final Duration RESUME_PAUSE = Duration.ofMillis(100);
    private static final int SHOWN_PROBLEMS = 6;

    private final List<Api> apis;
    private final List<NamespacedNode> healthy;
    private final String prefix;
    private final boolean requireLeader;
    private final List<Watcher> watchers;
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** @param prefix of keys that are never deleted */
    NodeWatchers(List<Api> apis, List<NamespacedNode> healthy, String prefix, boolean requireLeader) {
        this.apis = apis;
        this.healthy = healthy;
        this.prefix = prefix;
        this.requireLeader = requireLeader;
        JsonNode start = list();
        watchers = apis.stream().map(api -> new Watcher(api, start)).toList();
        watchers.forEach(threads::execute);
    }

    /** Requires that the watchers on these nodes get all that is written by now, there or elsewhere. */
    public void expectCurrent(List<NamespacedNode> nodes, Duration limit) {
        Map<String, Long> written = versions(list());
        try {
            await().atMost(limit).pollDelay(Duration.ZERO).until(() -> behind(nodes, written).isEmpty());
        } catch (ConditionTimeoutException _) {
            problems.add("After " + limit.toSeconds() + " s, watchers still lack changes on " + behind(nodes, written));
        }
    }

    /** Stops the watchers once they are current, and returns the first problems. */
    public List<String> finish() {
        expectCurrent(apis.stream().map(Api::node).toList(), LocalNode.START_LIMIT);
        close();
        return problems.stream().limit(SHOWN_PROBLEMS).toList();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }

    private List<Api> behind(List<NamespacedNode> nodes, Map<String, Long> written) {
        return watchers.stream()
                .filter(watcher -> written.entrySet().stream()
                        .anyMatch(key -> watcher.versions.getOrDefault(key.getKey(), 0L) < key.getValue()))
                .map(watcher -> watcher.api)
                .filter(api -> nodes.contains(api.node()))
                .toList();
    }

    private JsonNode list() {
        return healthy.getFirst().get("/v1/kv?limit=1000&prefix=" + prefix);
    }

    private static Map<String, Long> versions(JsonNode list) {
        return list.required("items").valueStream()
                .collect(Collectors.toMap(
                        item -> item.required("key").asString(), item -> item.required("version").asLong()));
    }

    private final class Watcher implements Runnable {
        private final Map<String, Long> versions;
        private volatile Api api;
        private long revision;

        Watcher(Api api, JsonNode start) {
            this.api = api;
            versions = new ConcurrentHashMap<>(versions(start));
            revision = start.required("revision").asLong();
        }

        @Override
        public void run() {
            while (!threads.isShutdown()) {
                Api used = api;
                String end = used.watch(prefix, revision + 1, requireLeader, this::take);
                if (healthy.contains(used.node()) && !threads.isShutdown()) {
                    problems.add(Instant.now() + " " + used + " has ended a watch: " + end);
                }
                List<Api> alike = apis.stream().filter(other -> other.getClass() == used.getClass()).toList();
                api = alike.get((alike.indexOf(used) + 1) % alike.size());
                LockSupport.parkNanos(RESUME_PAUSE.toNanos());
            }
        }

        private void take(Api.Change change) {
            long version = versions.getOrDefault(change.key(), 0L);
            if (change.revision() <= revision || change.version() != version + 1) {
                problems.add("%s sent %s after version %d and revision %d".formatted(api, change, version, revision));
            }
            versions.put(change.key(), change.version());
            revision = change.revision();
        }
    }
}
