package io.canvass.spring;

import io.canvass.client.CanvassClient;
import io.canvass.spring.internal.ConditionalOnCanvassEnabled;
import io.canvass.spring.internal.ConfigStatus;
import io.canvass.spring.internal.ElectionStatus;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** The health indicator for Spring Boot 3. The condition names a class that this module has no stub for. */
@AutoConfiguration(after = CanvassAutoConfiguration.class)
@ConditionalOnCanvassEnabled
@ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthEndpoint")
@ConditionalOnExpression("${management.health.canvass.enabled:${management.health.defaults.enabled:true}}")
final class Boot3HealthConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "canvassHealthIndicator")
    HealthIndicator canvassHealthIndicator(CanvassClient client, ObjectProvider<ConfigStatus> configuration,
            ObjectProvider<ElectionStatus> election, Environment environment) {
        HealthCheck check = new HealthCheck(client, configuration, election, Binder.get(environment));
        return () -> {
            HealthCheck.Result result = check.run();
            return Health.status(result.status()).withDetails(result.details()).build();
        };
    }
}
