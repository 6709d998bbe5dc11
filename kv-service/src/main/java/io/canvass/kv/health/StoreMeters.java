package io.canvass.kv.health;

import java.util.Map;
import java.util.function.ToDoubleFunction;

import io.canvass.kv.replica.Replica;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.StoreException;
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
