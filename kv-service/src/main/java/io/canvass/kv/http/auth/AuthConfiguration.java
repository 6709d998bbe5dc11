package io.canvass.kv.http.auth;

import io.canvass.kv.security.GuardedQueries;
import io.canvass.kv.security.Security;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.ResultSizes;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.web.servlet.handler.MappedInterceptor;

/** Adds authorization to the actuator and to the store's reads. */
@Configuration(proxyBeanMethods = false)
class AuthConfiguration {
    /** A MappedInterceptor bean is the only kind that also applies on the actuator's separate port. */
    @Bean
    MappedInterceptor springGate(Gate gate) {
        return new MappedInterceptor(null, null, new SpringGate(gate));
    }

    /** The primary bean, so that components read the store with permission checks by default. */
    @Bean
    @Primary
    KvQueries guardedQueries(KvQueries queries, Security security) {
        return new GuardedQueries(queries, security);
    }

    /** Reads the store without permission checks, because the data that it reads is never returned to a caller. */
    @Bean
    ResultSizes resultSizes(ObjectProvider<KvQueries> queries) {
        return new ResultSizes(queries.stream()
                .filter(each -> !(each instanceof GuardedQueries))
                .findFirst()
                .orElseThrow());
    }
}
