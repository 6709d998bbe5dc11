package io.canvass.kv.http.auth;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.servlet.handler.MappedInterceptor;

/** Adds authorization to the actuator. */
@Configuration(proxyBeanMethods = false)
class AuthConfiguration {
    /** A MappedInterceptor bean is the only kind that also applies on the actuator's separate port. */
    @Bean
    MappedInterceptor springGate(Gate gate) {
        return new MappedInterceptor(null, null, new SpringGate(gate));
    }
}
