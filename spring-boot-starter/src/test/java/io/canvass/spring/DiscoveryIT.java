package io.canvass.spring;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.spring.discovery.DiscoveryAutoConfiguration;
import io.canvass.test.CanvassServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.cache.CaffeineBasedLoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheProperties;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("promise")
class DiscoveryIT {
    private final CanvassClient store = CanvassServer.shared().client();
    private final String prefix = "discovery/" + UUID.randomUUID() + "/";
    private final String[] settings = {
        "canvass.nodes=" + CanvassServer.shared().url(),
        "canvass.discovery.prefix=" + prefix,
        "canvass.discovery.shutdown-delay=0s",
        "spring.application.name=orders",
        "server.address=127.0.0.1"
    };
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CanvassAutoConfiguration.class, DiscoveryAutoConfiguration.class))
            .withPropertyValues(settings)
            .withPropertyValues("local.server.port=7001", "canvass.timeout=60s");

    @ImportAutoConfiguration(DiscoveryAutoConfiguration.class)
    static class Service {}

    @ImportAutoConfiguration({DiscoveryAutoConfiguration.class, LoadBalancerAutoConfiguration.class, BlockingLoadBalancerClientAutoConfiguration.class})
    static class Caller {
        @Bean
        LoadBalancerCacheManager balancerCache() {
            LoadBalancerCacheProperties properties = new LoadBalancerCacheProperties();
            properties.setTtl(Duration.ofHours(1));
            return new CaffeineBasedLoadBalancerCacheManager(properties);
        }
    }

    private ConfigurableApplicationContext start(Class<?> application, String... more) {
        return Applications.start(application, Stream.of(settings, more, new String[] {"canvass.discovery.enabled=true"})
                .flatMap(Stream::of)
                .toArray(String[]::new));
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1)).until(condition);
    }

    @Test
    void anInstanceIsFoundWhileItIsReady() {
        try (ConfigurableApplicationContext caller = start(Service.class)) {
            DiscoveryClient discovery = caller.getBean(DiscoveryClient.class);
            store.put(prefix + "orders/broken", "port=none");
            try (ConfigurableApplicationContext service =
                    start(Service.class, "local.server.port=7001", "canvass.discovery.metadata.note=gr\u00fcn\nport=1")) {
                until(() -> discovery.getServices().equals(List.of("orders")));
                ServiceInstance found = discovery.getInstances("orders").get(0);
                assertThat(found.getUri()).isEqualTo(URI.create("http://127.0.0.1:7001"));
                assertThat(found.getMetadata()).isEqualTo(Map.of("note", "gr\u00fcn\nport=1"));
                assertThat(caller.getBean(ReactiveDiscoveryClient.class).getInstances("orders").collectList().block()).containsExactly(found);
                AvailabilityChangeEvent.publish(service, ReadinessState.REFUSING_TRAFFIC);
                until(() -> discovery.getInstances("orders").isEmpty());
                AvailabilityChangeEvent.publish(service, ReadinessState.ACCEPTING_TRAFFIC);
                until(() -> discovery.getInstances("orders").size() == 1);
            }
            assertThat(store.list(prefix)).hasSize(1);
            until(() -> discovery.getServices().isEmpty());
        }
    }

    @Test
    void theLoadBalancerFollowsTheRegistryDespiteItsCache() {
        store.put(prefix + "stock/a", "\ufeffhost=::1\r\nport=7002\r\n");
        try (ConfigurableApplicationContext caller = start(Caller.class)) {
            LoadBalancerClient balancer = caller.getBean(LoadBalancerClient.class);
            assertThat(balancer.reconstructURI(balancer.choose("stock"), URI.create("http://stock/x"))).hasToString("http://[::1]:7002/x");
            store.transaction().delete(prefix + "stock/a").put(prefix + "stock/b", "host=b\nport=7003").commit();
            until(() -> balancer.choose("stock").getPort() == 7003);
        }
    }

    @Test
    void eachSwitchPreventsTheRegistration() {
        runner.run(context -> assertThat(context).doesNotHaveBean(DiscoveryClient.class));
        ApplicationContextRunner enabled = runner.withPropertyValues("canvass.discovery.enabled=true");
        enabled.run(context -> assertThat(store.get(prefix + "orders/127.0.0.1:7001").orElseThrow().text()).contains("status=OUT_OF_SERVICE"));
        for (String off : List.of("canvass.enabled", "spring.cloud.discovery.enabled", "spring.cloud.service-registry.auto-registration.enabled")) {
            enabled.withPropertyValues(off + "=false").run(context -> {
                assertThat(context.getBeansOfType(DiscoveryClient.class)).hasSize(off.contains("registry") ? 1 : 0);
                assertThat(store.list(prefix)).isEmpty();
            });
        }
    }

    @Test
    void aWrongSettingIsNamed() {
        ApplicationContextRunner enabled = runner.withPropertyValues("canvass.discovery.enabled=true");
        for (String wrong : List.of("prefix=services", "ttl=0s", "port=70000", "host=a/b", "service=a/b")) {
            enabled.withPropertyValues("canvass.discovery." + wrong)
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining("canvass.discovery." + wrong.replaceFirst("=.*", "")));
        }
        enabled.withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("spring-cloud-commons"));
    }
}
