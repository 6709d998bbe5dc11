package io.canvass.spring;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Lease;
import io.canvass.client.WriteOption;
import io.canvass.spring.discovery.CanvassServiceRegistry;
import io.canvass.spring.discovery.DiscoveryAutoConfiguration;
import io.canvass.spring.trials.Relay;
import io.canvass.test.CanvassServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.cache.CaffeineBasedLoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheProperties;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("full")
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
    void anApplicationFollowsOnlyTheServicesThatItAsksFor() {
        try (ConfigurableApplicationContext caller = start(Service.class)) {
            assertThat(Binder.get(caller.getEnvironment())
                    .bindOrCreate("spring.cloud.discovery.client.health-indicator",
                            DiscoveryClientHealthIndicatorProperties.class)
                    .isUseServicesQuery()).isFalse();
            DiscoveryClient discovery = caller.getBean(DiscoveryClient.class);
            discovery.probe();
            List<Object> versions = new CopyOnWriteArrayList<>();
            caller.addApplicationListener(event -> {
                if (event instanceof HeartbeatEvent heartbeat) {
                    versions.add(heartbeat.getValue());
                }
            });
            assertThat(discovery.getInstances("stock")).isEmpty();
            store.put(prefix + "stock-2/a", "host=a\nport=7002");
            store.put(prefix + "billing/a", "host=a\nport=7002");
            long revision = store.put(prefix + "stock/a", "host=a\nport=7002").revision();
            until(() -> !versions.isEmpty());
            assertThat(versions).containsExactly(revision);

            assertThat(discovery.getInstances("billing")).hasSize(1);
            assertThat(discovery.getServices()).containsExactly("billing", "stock", "stock-2");
            store.delete(prefix + "stock/a");
            until(() -> discovery.getInstances("stock").isEmpty());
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
    void aLookupThatEndsAfterAChangeLeavesNoOldListInTheCache() {
        store.put(prefix + "stock/a", "host=a\nport=7002");
        store.put(prefix + "stock/b", "host=b\nport=7003");
        try (ConfigurableApplicationContext caller = start(Caller.class)) {
            LoadBalancerClient balancer = caller.getBean(LoadBalancerClient.class);
            Cache cache = Objects.requireNonNull(
                    caller.getBean(LoadBalancerCacheManager.class).getCache(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME));
            balancer.choose("stock");
            List<?> old = cache.get("stock", List.class);
            assertThat(old).hasSize(2);
            AtomicBoolean changed = new AtomicBoolean();
            caller.addApplicationListener(event -> changed.compareAndSet(false, event instanceof HeartbeatEvent));
            store.delete(prefix + "stock/b");
            until(changed::get);
            cache.put("stock", old);

            assertThat(Stream.generate(() -> balancer.choose("stock").getHost()).limit(4)).containsOnly("a");
        }
    }

    /** A proxy that loses its route refuses new requests, but can keep the watch's stream. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutageKeepsExpiredInstancesForOneTtlButNoneThatLeft(boolean watchSurvives) throws Exception {
        String value = "host=a\nport=7002";
        Lease expiring = store.lease(Duration.ofMinutes(5));
        store.put(prefix + "orders/healthy", value, WriteOption.lease(expiring));
        store.put(prefix + "orders/crashed", value, WriteOption.lease(expiring));
        store.put(prefix + "orders/without-ttl", value);
        try (Relay relay = Relay.to(CanvassServer.shared().url());
                ConfigurableApplicationContext leaving = start(Service.class, "local.server.port=7001", "canvass.discovery.ttl=5m");
                ConfigurableApplicationContext caller = Applications.start(Service.class, "canvass.nodes=" + relay.url(),
                        "canvass.discovery.enabled=true", "canvass.discovery.prefix=" + prefix, "canvass.discovery.ttl=3s")) {
            DiscoveryClient discovery = caller.getBean(DiscoveryClient.class);
            Supplier<List<String>> ids = () -> discovery.getInstances("orders").stream().map(ServiceInstance::getInstanceId).toList();
            until(() -> ids.get().size() == 4);
            CompletableFuture<List<String>> afterDeletions = new CompletableFuture<>();
            caller.addApplicationListener(event -> {
                if (!ids.get().contains("without-ttl")) {
                    afterDeletions.complete(ids.get());
                }
            });
            CompletableFuture<Boolean> healed = new CompletableFuture<>();
            Relay unused = watchSurvives ? relay.tap(request -> healed.join()) : relay.refuse();
            // No registration expires in an outage of less than half its TTL.
            Thread.sleep(2000);
            expiring.close();
            leaving.getBean(CanvassServiceRegistry.class).close();
            store.delete(prefix + "orders/without-ttl");
            relay.heal();
            healed.complete(true);

            assertThat(afterDeletions.get(1, TimeUnit.MINUTES)).containsExactly("crashed", "healthy");
            store.put(prefix + "orders/healthy", value);
            until(() -> ids.get().equals(List.of("healthy")));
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
