package io.canvass.kv.health;

import java.util.Map;
import java.util.function.ToDoubleFunction;

import io.canvass.kv.replica.Replica;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.ResultUsage;
import io.canvass.kv.store.StoreException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.stereotype.Component;

/** Metrics for the store's size, revision and history compaction. */
@Component
final class StoreMeters implements MeterBinder, StorageSizes {
    private final Replica replica;
    private final KvStore store;

    public StoreMeters(Replica replica, KvStore store) {
        this.replica = replica;
        this.store = store;
    }

    @Override
    public Map<String, Long> bytes() {
        return Map.of("raft", replica.logSizeBytes(), "state", store.sizeBytes());
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "kv.store.keys", "Number of keys", KvStore::keyCount);
        gauge(registry, "kv.store.revision", "Current revision", KvStore::revision);
        gauge(registry, "kv.store.compact.revision", "Revision below which history is compacted", KvStore::compactRevision);
        gauge(registry, "kv.store.reclaim.lag", "Compacted revisions not yet removed from this node's disk", StoreMeters::lag);
        gauge(registry, "kv.idempotency.results", "Number of stored idempotency results", usage(ResultUsage::stored));
        gauge(registry, "kv.idempotency.large.bytes", "Size of the whole copies of large idempotency results",
                usage(ResultUsage::largeBytes));
        FunctionCounter.builder("kv.idempotency.evictions", store, usage(ResultUsage::evicted))
                .description("Idempotency results evicted since the cluster was created")
                .register(registry);
    }

    /** The function returns NaN if the state cannot be read. */
    private static ToDoubleFunction<KvStore> usage(ToDoubleFunction<ResultUsage> part) {
        return store -> {
            try {
                return part.applyAsDouble(ResultUsage.of(store));
            } catch (StoreException e) {
                return Double.NaN;
            }
        };
    }

    private void gauge(MeterRegistry registry, String name, String description, ToDoubleFunction<KvStore> value) {
        Gauge.builder(name, store, value).description(description).register(registry);
    }

    /** Returns NaN if the state cannot be read. */
    private static double lag(KvStore store) {
        long compacted = store.compactRevision();
        try {
            return Math.max(0, compacted - store.reclaimedRevision());
        } catch (StoreException e) {
            return Double.NaN;
        }
    }
}
