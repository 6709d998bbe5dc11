package io.canvass.kv.node.support.logging;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Publishes the number of dropped log lines. */
@Configuration(proxyBeanMethods = false)
class LoggingConfiguration {
    @Bean
    MeterBinder loggingMeters() {
        return registry -> FunctionCounter.builder("kv.logging.dropped", this, _ -> (double) LogQueues.dropped())
                .description("Log lines that were dropped because the console or a log file was too slow")
                .register(registry);
    }
}
