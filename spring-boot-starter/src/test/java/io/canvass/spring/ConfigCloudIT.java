package io.canvass.spring;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

import static io.canvass.spring.StoredFolder.awaitStale;
import static org.assertj.core.api.Assertions.assertThat;

/** What a change does to Spring Cloud's components, and to the listeners of its events. */
@CanvassTest
@Timeout(300)
@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ConfigCloudIT {
    private static final String INSTANCE = "spring.cloud.discovery.client.simple.instances.";

    private final StoredFolder folder;

    ConfigCloudIT(CanvassServer server) {
        folder = new StoredFolder(server);
    }

    static class Pool implements AutoCloseable {
        private final List<Object> seen;

        Pool(List<Object> seen) {
            this.seen = seen;
        }

        @Override
        public void close() {
            seen.add("closed a pool");
        }
    }

    @EnableConfigurationProperties
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class App {
        final List<Object> seen = new CopyOnWriteArrayList<>();

        @Bean
        SimpleDiscoveryProperties instances() {
            return new SimpleDiscoveryProperties();
        }

        @Bean
        @RefreshScope
        Pool scopedPool() {
            return new Pool(seen);
        }

        @Bean
        @ConfigurationProperties("pool")
        Pool boundPool() {
            return new Pool(seen);
        }

        @EventListener
        void changed(EnvironmentChangeEvent event) {
            seen.add(event.getKeys());
            Assert.state(!event.getKeys().contains("fail"), "The listener fails");
        }

        @EventListener(RefreshScopeRefreshedEvent.class)
        void refreshed() {
            seen.add("refreshed");
        }
    }

    @Test
    void aComponentGetsValidChangesOnly() {
        folder.put("shop.yml", INSTANCE + "old: [{host: a, port: 1}]");
        try (var app = folder.start(App.class)) {
            SimpleDiscoveryProperties component = app.getBean(SimpleDiscoveryProperties.class);
            folder.change(app, "shop.yml", INSTANCE + "new: [{host: b, port: 2}]");
            assertThat(component.getInstances()).containsOnlyKeys("new");
            assertThat(StoredFolder.health(app)).doesNotContain("restart");
            folder.put("shop.yml", INSTANCE + "bad: [{host: b, port: two}]");
            awaitStale(app, "bad[0].port");
            assertThat(component.getInstances()).containsOnlyKeys("new");
            folder.change(app, "shop.yml", "color: blue");
            assertThat(component.getInstances()).isEmpty();
            assertThat(app.getBean(App.class).seen).hasSize(4).doesNotContain("closed a pool");
        }
    }

    static class ReadsAtStartup extends App {
        ReadsAtStartup(Environment environment) {
            seen.add(environment.getProperty(environment.getRequiredProperty("read"), ""));
        }
    }

    /** Spring Boot's migrator looks up each deprecated name, and one of those is the parent of Gateway's routes. */
    @ParameterizedTest
    @CsvSource({
        "spring, false",
        "spring.cloud.discovery, false",
        "spring.cloud.discovery.client.simple, false",
        "spring.cloud.discovery.client.simple.instances, true",
        "spring.cloud.discovery.client.simple.instances.new, true",
        "spring.cloud.discovery.client.simple.instances.new[0].host, true",
        "spring.cloud.discovery.client.simple.instances.other, false"
    })
    void aRefreshedValueNeedsARestartOnlyIfTheStartReadItsOwnPart(String read, boolean restart) {
        folder.put("shop.yml", "color: green");
        try (var app = folder.start(ReadsAtStartup.class, "read=" + read)) {
            folder.change(app, "shop.yml", INSTANCE + "new: [{host: b}]");
            assertThat(StoredFolder.health(app).contains(INSTANCE + "new[0].host")).isEqualTo(restart);
        }
    }

    @Test
    void aValueThatIsNotRefreshedNeedsARestartIfTheStartReadItsParent() {
        folder.put("shop.yml", "color: green");
        try (var app = folder.start(ReadsAtStartup.class, "read=spring")) {
            folder.change(app, "shop.yml", INSTANCE + "new: [{host: b}]\nspring.color: blue");
            assertThat(StoredFolder.health(app)).contains("restart=[spring.color]");
        }
    }

    @Test
    void listenersHearOfChangesInEffectAndNothingElseIsReset(CapturedOutput log) {
        folder.put("application.yml", "logging.level.cloud-test: error\nlabel: ${color:none}");
        try (var app = folder.start(App.class, "size=1")) {
            LoggingSystem logging = app.getBean(LoggingSystem.class);
            logging.setLogLevel("cloud-test", LogLevel.DEBUG);
            folder.change(app, "shop.yml", "color: blue");
            folder.change(app, "shop.yaml", "size: 2");
            folder.change(app, "shop-prod.yml", "fail: 1");
            assertThat(app.getBean(App.class).seen)
                    .containsExactly(Set.of("color", "label"), "refreshed", Set.of("fail"), "refreshed");
            assertThat(log).contains("The listener fails");
            assertThat(LogFactory.getLog("cloud-test").isDebugEnabled()).isTrue();
            app.getBean(ContextRefresher.class).refresh();
            assertThat(LogFactory.getLog("cloud-test").isDebugEnabled()).isFalse();
        }
    }

    @Test
    void springCloudsOwnSwitchTurnsThisOff() {
        folder.put("shop.yml", "color: green");
        try (var app = folder.start(App.class, "spring.cloud.refresh.enabled=false")) {
            folder.change(app, "shop.yml", INSTANCE + "new: [{host: b, port: 2}]");
            assertThat(app.getBean(SimpleDiscoveryProperties.class).getInstances()).isEmpty();
            assertThat(app.getBean(App.class).seen).isEmpty();
            assertThat(StoredFolder.health(app)).contains("restart=[" + INSTANCE + "new[0].host");
        }
    }
}
