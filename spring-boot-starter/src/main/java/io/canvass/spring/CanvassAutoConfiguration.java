package io.canvass.spring;

import io.canvass.client.CanvassClient;
import io.canvass.client.MicrometerObserver;
import io.canvass.spring.internal.ConditionalOnCanvassEnabled;
import io.canvass.spring.internal.ConfigStatus;
import io.canvass.spring.internal.ElectionStatus;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundles;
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
            ObjectProvider<ObservationRegistry> observations,
            ObjectProvider<SslBundles> sslBundles) {
        CanvassClient.Builder builder = properties.clientBuilder(Binder.get(environment));
        String[] connected = connections.stream().flatMap(details -> details.nodes().stream()).toArray(String[]::new);
        if (connected.length > 0) {
            builder.nodes(connected);
        }
        observations.ifUnique(registry -> builder.observer(new MicrometerObserver(registry)));
        CanvassClient client = builder.build();
        String bundle = properties.sslBundle();
        if (bundle != null && !bundle.isBlank()) {
            sslBundles.ifUnique(bundles -> BundleUpdates.follow(bundles, bundle, client));
        }
        return client;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class HealthConfiguration {
        @Bean
        @ConditionalOnEnabledHealthIndicator("canvass")
        @ConditionalOnMissingBean(name = "canvassHealthIndicator")
        HealthIndicator canvassHealthIndicator(CanvassClient client, ObjectProvider<ConfigStatus> configuration,
                ObjectProvider<ElectionStatus> election, Environment environment) {
            return new CanvassHealthIndicator(
                    new HealthCheck(client, configuration, election, Binder.get(environment)));
        }
    }
}
