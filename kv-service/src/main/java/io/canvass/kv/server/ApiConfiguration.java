package io.canvass.kv.server;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.request.ApiLimits;
import io.canvass.kv.http.request.BodyTime;
import io.canvass.kv.http.request.WriteLimits;
import io.canvass.kv.keys.StreamLimits;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the web server's shutdown, thread and timeout helpers. */
@Configuration(proxyBeanMethods = false)
class ApiConfiguration {
    @Bean
    LameDuck lameDuck(KvProperties properties) {
        return new LameDuck(properties.shutdown().lameDuck());
    }

    @Bean(initMethod = "start", destroyMethod = "close")
    CarrierThreads carrierThreads() {
        return new CarrierThreads();
    }

    @Bean(initMethod = "start", destroyMethod = "close")
    SlowHeads slowHeads(KvProperties properties, MeterRegistry registry) {
        return new SlowHeads(properties.request().headTimeout(), registry);
    }

    @Bean
    ServletContextInitializer bodyTimeout(KvProperties properties) {
        return context -> BodyTime.bound(context, properties.request().bodyTimeout());
    }

    @Bean
    StreamLimits streamLimits(KvProperties properties) {
        return new StreamLimits(properties.stream().maxOpen());
    }

    @Bean
    WriteLimits writeLimits(KvProperties properties) {
        return new WriteLimits(
                properties.request().maxInFlight(),
                properties.txn().maxOps(),
                Math.toIntExact(properties.request().maxSize().toBytes()),
                properties.request().maxRate(),
                properties.requirePreconditionPrefixes());
    }

    @Bean
    ApiLimits apiLimits(KvProperties properties) {
        ApiLimits defaults = ApiLimits.defaults();
        return new ApiLimits(
                Math.toIntExact(properties.value().maxSize().toBytes()),
                defaults.maxKeyBytes(),
                defaults.defaultPageItems(),
                defaults.maxPageItems(),
                defaults.maxPageBytes(),
                properties.request().timeout());
    }
}
