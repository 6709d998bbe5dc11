package io.canvass.kv.node.health;

import java.time.Duration;
import java.util.Map;
import java.util.function.ToDoubleFunction;

import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.ResultUsage;
import io.canvass.kv.store.model.StoreException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.stereotype.Component;

/** Metrics for the store's size, revision and history compaction. */
@Component
final class StoreMeters implements MeterBinder, StorageSizes, AutoCloseable {

    /** A scrape waits this long for each of five figures, but only once while the disk hangs. */
    private static final Duration PATIENCE = Duration.ofMillis(150);
    private final GuardedScheduler thread = new GuardedScheduler("kv-store-meters");
    private final DiskReading<Map<String, Long>> sizes;
    private final KvStore store;

    public StoreMeters(Replica replica, KvStore store) {
        this.sizes = new DiskReading<>(
                () -> Map.of("raft", replica.logSizeBytes(), "state", store.sizeBytes()), Map.of("raft", 0L, "state", 0L), thread, PATIENCE);
        this.store = store;
    }

    @Override
    public Map<String, Long> bytes() {
        return sizes.get();
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "kv.store.keys", "Number of keys", KvStore::keyCount);
        gauge(registry, "kv.store.revision", "Current revision", KvStore::revision);
        gauge(registry, "kv.store.compact.revision", "Revision below which history is compacted", KvStore::compactRevision);
        gauge(registry, "kv.store.reclaim.lag", "Compacted revisions not yet removed from this node's disk", fromDisk(StoreMeters::lag));
        gauge(registry, "kv.idempotency.results", "Number of stored idempotency results", usage(ResultUsage::stored));
        gauge(registry, "kv.idempotency.large.bytes", "Size of the whole copies of large idempotency results",
                usage(ResultUsage::largeBytes));
        FunctionCounter.builder("kv.idempotency.evictions", store, usage(ResultUsage::evicted))
                .description("Idempotency results evicted since the cluster was created")
                .register(registry);
    }

    private ToDoubleFunction<KvStore> usage(ToDoubleFunction<ResultUsage> part) {
        return fromDisk(state -> part.applyAsDouble(ResultUsage.of(state)));
    }

    /** The function returns NaN if the state cannot be read. */
    private ToDoubleFunction<KvStore> fromDisk(ToDoubleFunction<KvStore> figure) {
        DiskReading<Double> reading = new DiskReading<>(() -> {
            try {
                return figure.applyAsDouble(store);
            } catch (StoreException e) {
                return Double.NaN;
            }
        }, Double.NaN, thread, PATIENCE);
        return _ -> reading.get();
    }

    private void gauge(MeterRegistry registry, String name, String description, ToDoubleFunction<KvStore> value) {
        Gauge.builder(name, store, value).description(description).register(registry);
    }

    private static double lag(KvStore store) {
        return Math.max(0, store.compactRevision() - store.reclaimedRevision());
    }
}
