package io.canvass.kv.watch;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.KvStore;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the watch hub and connects it to the store. */
@Configuration(proxyBeanMethods = false)
class WatchConfiguration {
    /** After so many election timeouts without a leader, a stream that asked for one ends; as readiness judges. */
    private static final int LEADERLESS_TIMEOUTS = 3;

    @Bean(destroyMethod = "close")
    WatchHub watchHub(KvStore store, KvProperties properties) {
        KvProperties.Watch bounds = properties.watch();
        WatchHub hub = new WatchHub(
                store.queries(),
                new WatchLimits(
                        bounds.maxStreams(),
                        bounds.bufferSize().toBytes(),
                        bounds.bufferRevisions(),
                        bounds.maxBufferedSize().toBytes()));
        store.observe(hub);
        hub.start();
        return hub;
    }

    @Bean
    WatchMeters watchMeters(WatchHub hub) {
        return new WatchMeters(hub);
    }

    @Bean
    WatchTimes watchTimes(KvProperties properties) {
        return new WatchTimes(
                properties.watch().progressInterval(),
                properties.watch().maxWait(),
                properties.raft().electionTimeout().multipliedBy(LEADERLESS_TIMEOUTS));
    }
}
