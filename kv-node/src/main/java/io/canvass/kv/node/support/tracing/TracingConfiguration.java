package io.canvass.kv.node.support.tracing;

import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Provides {@link Spans}, backed by Spring Boot's tracer if tracing is enabled. */
@Configuration(proxyBeanMethods = false)
class TracingConfiguration {
    @Bean
    Spans spans(ObjectProvider<Tracer> tracer, ObjectProvider<Propagator> propagator) {
        Tracer made = tracer.getIfAvailable();
        Propagator known = propagator.getIfAvailable();
        return made == null || known == null ? Spans.OFF : new Spans(made, known);
    }
}
