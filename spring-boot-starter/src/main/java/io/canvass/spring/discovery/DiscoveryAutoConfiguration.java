package io.canvass.spring.discovery;

import java.net.InetAddress;
import java.util.Map;

import io.canvass.client.CanvassClient;
import io.canvass.spring.CanvassAutoConfiguration;
import io.canvass.spring.internal.ConditionalOnCanvassEnabled;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.function.SingletonSupplier;

/** Spring Cloud's discovery and registration. They are off by default, because they need rights that an application may lack. */
@AutoConfiguration(
        after = CanvassAutoConfiguration.class,
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@ConditionalOnCanvassEnabled
@ConditionalOnProperty("canvass.discovery.enabled")
@ConditionalOnBean(CanvassClient.class)
@EnableConfigurationProperties(DiscoveryProperties.class)
public final class DiscoveryAutoConfiguration {
    private static final String DISCOVERY_CLIENT = "org.springframework.cloud.client.discovery.DiscoveryClient";

    private DiscoveryAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass(DISCOVERY_CLIENT)
    static class WithoutSpringCloud {
        WithoutSpringCloud() {
            throw new IllegalStateException("canvass.discovery.enabled needs the dependency org.springframework.cloud:spring-cloud-commons");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = DISCOVERY_CLIENT)
    @ConditionalOnDiscoveryEnabled
    static class WithSpringCloud {
        /** By default, Spring Cloud's health check lists all services. Each application would then follow them all. */
        @Bean
        static BeanFactoryPostProcessor canvassDiscoveryDefaults(ConfigurableEnvironment environment) {
            return beans -> environment.getPropertySources().addLast(new MapPropertySource("canvassDiscoveryDefaults",
                    Map.of("spring.cloud.discovery.client.health-indicator.use-services-query", "false")));
        }

        @Bean
        static BalancerCaches canvassBalancerCaches(ObjectProvider<CanvassDiscoveryClient> discovery) {
            SingletonSupplier<CanvassDiscoveryClient> client = SingletonSupplier.of(discovery::getObject);
            return new BalancerCaches(instance -> client.obtain().isCurrent(instance));
        }

        @Bean
        CanvassDiscoveryClient canvassDiscoveryClient(
                CanvassClient client, DiscoveryProperties properties, BalancerCaches caches, ApplicationContext context) {
            return new CanvassDiscoveryClient(client, properties, version -> {
                caches.clear();
                context.publishEvent(new HeartbeatEvent(context, version));
            });
        }

        @Bean
        @ConditionalOnClass(name = "reactor.core.publisher.Flux")
        @ConditionalOnProperty(name = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
        ReactiveDiscovery canvassReactiveDiscoveryClient(CanvassDiscoveryClient blocking) {
            return new ReactiveDiscovery(blocking);
        }

        @Bean
        @ConditionalOnProperty(name = "spring.cloud.service-registry.enabled", matchIfMissing = true)
        CanvassServiceRegistry canvassServiceRegistry(CanvassClient client, DiscoveryProperties properties) {
            return new CanvassServiceRegistry(client, properties);
        }

        @Bean
        OwnRegistration canvassRegistration(DiscoveryProperties properties, Environment environment) {
            return new OwnRegistration(properties, environment, () -> defaultHost(Binder.get(environment)));
        }

        /** A server that listens on one address can be reached only there. */
        private static String defaultHost(Binder binder) {
            InetAddress bound = binder.bind("server.address", InetAddress.class).orElse(null);
            if (bound != null && !bound.isAnyLocalAddress()) {
                return bound.getHostAddress();
            }
            try (InetUtils network = new InetUtils(binder.bindOrCreate(InetUtilsProperties.PREFIX, InetUtilsProperties.class))) {
                InetAddress address = network.findFirstNonLoopbackAddress();
                return (address == null ? InetAddress.getLoopbackAddress() : address).getHostAddress();
            }
        }

        @Bean
        @ConditionalOnProperty(
                name = {"spring.cloud.service-registry.enabled", "spring.cloud.service-registry.auto-registration.enabled"},
                matchIfMissing = true)
        AutoRegistration canvassAutoRegistration(
                CanvassServiceRegistry registry, OwnRegistration instance, DiscoveryProperties properties, ApplicationContext context) {
            return new AutoRegistration(registry, instance, properties, context);
        }
    }
}
