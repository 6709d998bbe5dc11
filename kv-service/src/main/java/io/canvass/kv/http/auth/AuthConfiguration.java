package io.canvass.kv.http.auth;

import io.canvass.kv.node.config.WebSettings;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.servlet.handler.MappedInterceptor;

/** Adds authorization to the actuator. */
@Configuration(proxyBeanMethods = false)
class AuthConfiguration {
    /** A MappedInterceptor bean is the only kind that also applies on the actuator's separate port. */
    @Bean
    MappedInterceptor springGate(Gate gate, Environment environment) {
        return new MappedInterceptor(null, null, new SpringGate(gate, new WebSettings(environment)));
    }
}
