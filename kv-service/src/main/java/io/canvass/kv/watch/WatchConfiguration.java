package io.canvass.kv.watch;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.KvStore;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the watch hub and connects it to the store. */
@Configuration(proxyBeanMethods = false)
class WatchConfiguration {
    @Bean(destroyMethod = "close")
    WatchHub watchHub(KvStore store, KvProperties properties) {
        WatchHub hub = new WatchHub(store.queries(), properties.watch());
        store.observe(hub);
        hub.start();
        return hub;
    }

    @Bean
    WatchMeters watchMeters(WatchHub hub) {
        return new WatchMeters(hub);
    }
}
