package io.canvass.spring;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.MicrometerObserver;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Configures the client and its health indicator. */
@AutoConfiguration
@ConditionalOnCanvassEnabled
@EnableConfigurationProperties(CanvassProperties.class)
public final class CanvassAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    CanvassClient canvassClient(
            CanvassProperties properties,
            Environment environment,
            ObjectProvider<CanvassConnectionDetails> connections,
            ObjectProvider<ObservationRegistry> observations) {
        CanvassClient.Builder builder = properties.clientBuilder(Binder.get(environment));
        String[] connected = connections.stream().flatMap(details -> details.nodes().stream()).toArray(String[]::new);
        if (connected.length > 0) {
            builder.nodes(connected);
        }
        observations.ifUnique(registry -> builder.observer(new MicrometerObserver(registry)));
        return builder.build();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class HealthConfiguration {
        @Bean
        @ConditionalOnEnabledHealthIndicator("canvass")
        @ConditionalOnMissingBean(name = "canvassHealthIndicator")
        HealthIndicator canvassHealthIndicator(CanvassClient client, Environment environment) {
            String key = environment.getProperty("canvass.health.key", "health");
            return () -> {
                try {
                    // A linearizable read needs a valid token, a leader and a majority.
                    client.get(key);
                    return Health.up().build();
                } catch (CanvassException e) {
                    return Health.down(e).withDetail("canvass.health.key", key).build();
                }
            };
        }
    }
}
