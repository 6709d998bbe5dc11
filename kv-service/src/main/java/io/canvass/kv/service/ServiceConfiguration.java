package io.canvass.kv.service;

import io.canvass.kv.security.Security;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.ResultSizes;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Creates the service layer's views of the store. */
@Configuration(proxyBeanMethods = false)
class ServiceConfiguration {
    /** The primary bean, so that components read the store with permission checks by default. */
    @Bean
    @Primary
    GuardedQueries guardedQueries(KvQueries queries, Security security) {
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
