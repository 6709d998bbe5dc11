package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.HeldLock;
import io.canvass.client.RegisteredKey;
import io.canvass.client.WatchListener;
import io.canvass.client.WatchTarget;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.ZonedCluster;
import org.jspecify.annotations.Nullable;
import org.springframework.test.util.ReflectionTestUtils;

import static java.util.Objects.requireNonNull;

/** An instance with the Java client and its defaults. It shares no TLS session with another. */
final class JavaInstance extends Instance implements WatchListener {
    /**
     * One JVM starts threads one at a time, and each start takes longer the more it has. With workers of their own, the
     * instances would take more CPU time than a node. A client that closes must not end the pool.
     */
    private static final ExecutorService WORKERS = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.HOURS, new SynchronousQueue<>(), Thread.ofPlatform().daemon().factory()) {
        @Override
        public void shutdown() {}
    };

    private final CanvassClient client;
    private @Nullable RegisteredKey registered;

    JavaInstance(ZonedCluster cluster, int number, Duration ttl, Consumer<String> events) {
        super(number, ttl, events);
        client = CanvassClient.builder()
                .nodes(cluster.nodes().stream().map(NamespacedNode::url).toArray(String[]::new))
                .token(cluster.clients().token())
                .sslContext(requireNonNull(cluster.secured().access().tls()))
                .build();
        Object calls = requireNonNull(ReflectionTestUtils.getField(client, "calls"));
        ReflectionTestUtils.setField(calls, "workers", WORKERS);
    }

    @Override
    void watch() {
        var _ = client.watch(WatchTarget.key(CONFIGURATION).withInitial(), this);
    }

    @Override
    public void initial(List<Entry> entries, long revision) {
        saw(entries.getFirst().text());
    }

    @Override
    public void changed(long revision, List<Change> changes) {
        saw(changes.getLast().value().orElseThrow().text());
    }

    @Override
    public void ended(CanvassException reason) {
        failed(new IllegalStateException("The watch has ended: " + reason.getMessage()));
    }

    @Override
    void report(String value) {
        if (registered == null) {
            registered = client.register(key, value, ttl);
        } else if (!registered.update(value)) {
            throw new IllegalStateException("The key has another owner");
        }
    }

    @Override
    CompletableFuture<?> acquire() {
        HeldLock held = client.lock(lock).ttl(ttl).acquire(Duration.ofHours(1)).orElseThrow();
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        held.onLost(() -> {
            lost.complete(true);
            held.close();
        });
        return lost;
    }

    @Override
    void disconnect() {
        client.close();
    }
}
