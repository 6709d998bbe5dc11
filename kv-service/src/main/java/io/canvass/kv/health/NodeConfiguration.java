package io.canvass.kv.health;

import java.util.Map;

import io.canvass.kv.replica.Replica;
import io.canvass.kv.store.KvStore;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Beans that need the real stores. Separate from {@link HealthConfiguration}, which tests use with a fake replica. */
@Configuration(proxyBeanMethods = false)
class NodeConfiguration {
    @Bean
    StorageSizes storageSizes(Replica replica, KvStore store) {
        return () -> Map.of("raft", replica.logSizeBytes(), "state", store.sizeBytes());
    }

    @Bean
    MeterBinder storeMeters(KvStore store) {
        return new StoreMeters(store);
    }
}
