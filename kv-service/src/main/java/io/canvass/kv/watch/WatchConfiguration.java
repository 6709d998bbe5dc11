package io.canvass.kv.watch;

import io.canvass.kv.config.Capacity;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.KvStore;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.unit.DataSize;

/** Creates the watch hub and connects it to the store. */
@Configuration(proxyBeanMethods = false)
class WatchConfiguration {
    @Bean(destroyMethod = "close")
    WatchHub watchHub(KvStore store, KvProperties properties, Capacity capacity) {
        KvProperties.Watch asked = properties.watch();
        WatchHub hub = new WatchHub(store.queries(), new KvProperties.Watch(
                capacity.watches(), asked.bufferSize(), asked.bufferRevisions(), DataSize.ofBytes(capacity.watchBufferBytes()),
                asked.progressInterval(), asked.maxWait()));
        store.observe(hub);
        hub.start();
        return hub;
    }

    @Bean
    WatchMeters watchMeters(WatchHub hub) {
        return hub.meters();
    }
}
