package io.canvass.spring;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.spring.config.ConfigChangedEvent;
import io.canvass.spring.config.LiveProperties;
import io.canvass.spring.trials.Relay;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A running application has the values that a new one would have, or says that it has not. */
@CanvassTest
@Timeout(300)
@Tag("gate")
@ExtendWith(OutputCaptureExtension.class)
class ConfigReloadIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final String prefix = UUID.randomUUID() + "/";
    private final String imported = "spring.config.import=optional:canvass:" + prefix;
    private final CanvassServer server;
    private final CanvassClient client;

    ConfigReloadIT(CanvassServer server) {
        this.server = server;
        this.client = server.client();
    }

    @ConfigurationProperties("pool")
    record Pool(int min, int max, @DefaultValue("") String url) {
        Pool {
            Assert.isTrue(min <= max, "pool.min must not exceed pool.max");
        }
    }

    /** Spring Boot binds this class, although it is not a JavaBean. */
    @ConfigurationProperties("shop")
    static class Shop {
        private static @Nullable Shop instance;

        private final Environment environment;
        private final AtomicInteger visits = new AtomicInteger();
        private String url = "";
        private String hidden = "default";
        private String label = "";

        @Autowired
        Shop(Environment environment) {
            this.environment = environment;
            instance = this;
        }

        String getUrl() {
            return url;
        }

        void setUrl(String url) {
            this.url = url;
        }

        void setName(String name) {
            this.hidden = name;
        }

        @PostConstruct
        void check() {
            instance = this;
            Events.SEEN_BY_OTHERS.add(CompletableFuture.supplyAsync(() -> environment.getProperty("shop.name", "")).join());
            Assert.isTrue(!hidden.startsWith("bad"), () -> "The name " + hidden + " is not allowed");
            label = hidden + " at " + url;
        }
    }

    /** Its init method starts something. */
    @ConfigurationProperties("shop")
    static class Worker {
        private static final AtomicInteger STARTED = new AtomicInteger();

        private String name = "";

        void setName(String name) {
            this.name = name;
        }

        @PostConstruct
        void start() {
            STARTED.incrementAndGet();
        }

        @PreDestroy
        void stop() {
            STARTED.decrementAndGet();
        }
    }

    static class Events {
        private static final List<String> SEEN_BY_OTHERS = new CopyOnWriteArrayList<>();

        private final BlockingQueue<ConfigChangedEvent> events = new LinkedBlockingQueue<>();

        @EventListener
        void changed(ConfigChangedEvent event) {
            events.add(event);
        }
    }

    @EnableConfigurationProperties({Pool.class, Shop.class, Worker.class})
    @Import(Events.class)
    static class App {}

    private static ConfigChangedEvent nextChange(ApplicationContext app) throws InterruptedException {
        return app.getBean(Events.class).events.take();
    }

    private void change(ApplicationContext app, String key, String value) throws InterruptedException {
        client.put(prefix + key, value);
        nextChange(app);
    }

    private static <T> T live(ApplicationContext app, Class<T> type) {
        return app.getBean(LiveProperties.class).get(type);
    }

    private static String health(ApplicationContext app) {
        return String.valueOf(app.getBean(HealthIndicator.class).health());
    }

    private static void awaitHealth(ApplicationContext app, String status) {
        // A watch that is slow to begin makes the health stale too.
        await().atMost(LIMIT).until(() -> health(app), text -> text.startsWith(status) && !text.contains("Cannot watch"));
    }

    @Test
    void aValueFollowsItsPlaceholdersFromAnySource() throws Exception {
        client.transaction().put(prefix + "db.host", "old").put(prefix + "db.url", "http://${db.host}/x")
                .put(prefix + "shop.url", "${db.url}").commit();
        try (var app = Applications.start(App.class, imported, "pool.url=${db.port:none}")) {
            assertThat(live(app, Pool.class).url()).isEqualTo("none");
            change(app, "db.host", "new");
            assertThat(live(app, Shop.class).url).isEqualTo("http://new/x");
            assertThat(app.getBean(Shop.class).url).isEqualTo("http://new/x");
            change(app, "db/port", "1");
            assertThat(live(app, Pool.class).url()).isEqualTo("1");
        }
    }

    /** Its check depends on more than the store. */
    @ConfigurationProperties("certificate")
    record Certificate(String file) {
        @PostConstruct
        void check() {
            Assert.isTrue(Files.exists(Path.of(file)), "The file is missing");
        }
    }

    @EnableConfigurationProperties(Certificate.class)
    static class CertificateApp {}

    @Test
    void aBadValueIsRefusedAlsoIfTheOldOneHasBecomeBad(@TempDir Path folder) throws Exception {
        Path old = Files.createFile(folder.resolve("old"));
        client.put(prefix + "certificate.file", old.toString());
        try (var app = Applications.start(CertificateApp.class, imported)) {
            assertThat(live(app, Certificate.class).file()).endsWith("old");
            Files.delete(old);
            client.put(prefix + "certificate.file", folder.resolve("typo").toString());
            awaitHealth(app, "STALE");
            assertThat(live(app, Certificate.class).file()).endsWith("old");
        }
    }

    @Test
    void aTransactionAcrossPrefixesIsAppliedAsAWhole(CapturedOutput log) throws Exception {
        try (var app = Applications.start(App.class, imported + "a/,optional:canvass:" + prefix + "b/")) {
            for (int size = 1; size <= 10; size++) {
                client.transaction().put(prefix + "a/pool.min", "" + size).put(prefix + "b/pool.max", "" + size).commit();
                assertThat(List.of(nextChange(app), nextChange(app))).extracting(ConfigChangedEvent::prefix)
                        .containsExactlyInAnyOrder(prefix + "a/", prefix + "b/");
                assertThat(live(app, Pool.class)).isEqualTo(new Pool(size, size, ""));
            }
            assertThat(log).doesNotContain("is not valid");

            client.put(prefix + "a/pool.min", "20");
            awaitHealth(app, "STALE");
            change(app, "b/pool.max", "20");
            assertThat(live(app, Pool.class)).isEqualTo(new Pool(20, 20, ""));
            assertThat(health(app)).startsWith("UP");
        }
    }

    @Test
    void everyRevisionOfAPrefixHasItsEvent() throws Exception {
        try (var app = Applications.start(Events.class, imported)) {
            change(app, "size", "first");
            List<Long> revisions = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                revisions.add(client.put(prefix + "size", "" + i).revision());
            }
            for (long revision : revisions) {
                assertThat(nextChange(app).revision()).isEqualTo(revision);
            }
        }
    }

    @Test
    void aBeanIsBoundAndInitializedAsAtStartup() throws Exception {
        try (var app = Applications.start(App.class, imported)) {
            Shop bean = app.getBean(Shop.class);
            bean.visits.set(7);
            client.transaction().put(prefix + "shop.url", "home").put(prefix + "shop.name", "Tea").commit();
            nextChange(app);
            assertThat(List.of(bean.label, live(app, Shop.class).label)).containsOnly("Tea at home");
            assertThat(app.getBean(Worker.class).name).isEqualTo("Tea");

            client.delete(prefix + "shop.name");
            nextChange(app);
            assertThat(bean.label).isEqualTo("default at home");
            assertThat(bean.visits).hasValue(7);
            assertThat(Shop.instance).isSameAs(bean);
            assertThat(Worker.STARTED).hasValue(1);
        }
    }

    @Test
    void aRefusedValueIsVisibleToNoOtherThreadAndStaysOnOneLine(CapturedOutput log) throws Exception {
        try (var app = Applications.start(App.class, imported)) {
            client.put(prefix + "shop.name", "bad\nsecret");
            awaitHealth(app, "STALE");
            await().atMost(LIMIT).until(() -> log.getAll().contains("The name bad secret is not allowed"));
            assertThat(health(app)).contains("is not valid").doesNotContain("secret");
            assertThat(app.getBean(Shop.class).hidden).isEqualTo("default");
            assertThat(Events.SEEN_BY_OTHERS).isNotEmpty().noneMatch(name -> name.startsWith("bad"));

            client.delete(prefix + "shop.name");
            awaitHealth(app, "UP");
        }
    }

    /** Like jasypt, which wraps every source to decrypt its values. */
    static class Wrapping {
        @Bean
        static BeanFactoryPostProcessor wrap(ConfigurableEnvironment environment) {
            return beans -> storeSources(environment).forEach(wrapped -> environment.getPropertySources().replace(
                    wrapped.getName(), new EnumerablePropertySource<Object>(wrapped.getName()) {
                        @Override
                        public String[] getPropertyNames() {
                            return wrapped.getPropertyNames();
                        }

                        @Override
                        public @Nullable Object getProperty(String name) {
                            Object value = wrapped.getProperty(name);
                            return value instanceof String text ? text.replace("ENC", "plain") : value;
                        }
                    }));
        }
    }

    static class Copying {
        @Bean
        static BeanFactoryPostProcessor copy(ConfigurableEnvironment environment) {
            return beans -> storeSources(environment).forEach(source -> {
                Map<String, Object> copy = new HashMap<>();
                Stream.of(source.getPropertyNames()).forEach(name -> copy.put(name, Objects.requireNonNull(source.getProperty(name))));
                environment.getPropertySources().replace(source.getName(), new MapPropertySource(source.getName(), copy));
            });
        }
    }

    private static Stream<EnumerablePropertySource<?>> storeSources(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(source -> source.getName().startsWith("canvass:")).map(source -> (EnumerablePropertySource<?>) source);
    }

    @Import({App.class, Wrapping.class})
    static class WrappedApp {}

    @Test
    void changesPassThroughAWrapper() throws Exception {
        try (var app = Applications.start(WrappedApp.class, imported)) {
            change(app, "shop.url", "ENC");
            assertThat(app.getBean(Shop.class).url).isEqualTo("plain");
            assertThat(app.getEnvironment().getProperty("shop.url")).isEqualTo("plain");
        }
    }

    @Test
    void aDocumentThatIsAddedLaterPassesThroughTheWrapperToo() throws Exception {
        client.put(prefix + "app.yaml", "shop.url: first");
        try (var app = Applications.start(WrappedApp.class, imported + "app.yaml")) {
            change(app, "app.yaml", "shop.url: first\n---\nshop.url: ENC");
            assertThat(app.getBean(Shop.class).url).isEqualTo("plain");
        }
    }

    @Test
    void aSourceThatWasCopiedIsReported(CapturedOutput log) {
        try (var app = Applications.start(Copying.class, imported)) {
            assertThat(log).contains(prefix + " cannot be reloaded");
            client.put(prefix + "color", "red");
            awaitHealth(app, "STALE");
        }
    }

    @RefreshScope
    static class Greeter {
        @Value("${times:1}")
        private int times;

        private final String greeting;

        Greeter(@Value("${greeting:hello}") String greeting) {
            this.greeting = greeting;
        }

        String greet() {
            return greeting.repeat(times);
        }
    }

    @RefreshScope
    @ConfigurationProperties("scoped")
    static class Scoped {
        private int size;

        int getSize() {
            return size;
        }

        void setSize(int size) {
            this.size = size;
        }
    }

    @Import({App.class, Greeter.class, Scoped.class})
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class CloudApp {}

    @Test
    void theRefreshScopeGetsValidChangesOnly() throws Exception {
        try (var app = Applications.start(CloudApp.class, imported)) {
            Greeter greeter = app.getBean(Greeter.class);
            assertThat(greeter.greet()).isEqualTo("hello");
            change(app, "greeting", "hi");
            assertThat(greeter.greet()).isEqualTo("hi");
            change(app, "scoped.size", "3");
            assertThat(List.of(app.getBean(Scoped.class).getSize(), live(app, Scoped.class).getSize())).containsOnly(3);

            client.put(prefix + "times", "twice");
            awaitHealth(app, "STALE");
            app.getBean(ContextRefresher.class).refresh();
            assertThat(greeter.greet()).isEqualTo("hi");
            change(app, "times", "2");
            assertThat(greeter.greet()).isEqualTo("hihi");
        }
    }

    @Test
    void aManualRefreshDuringAnOutageKeepsTheConfiguration() throws Exception {
        client.put(prefix + "greeting", "hi");
        try (Relay store = Relay.to(server.url());
                var app = Applications.start(
                        CloudApp.class, "spring.config.import=optional:canvass:" + prefix, "canvass.nodes=" + store.url())) {
            store.refuse();
            assertThat(app.getBean(ContextRefresher.class).refresh()).isEmpty();
            assertThat(app.getBean(Greeter.class).greet()).isEqualTo("hi");
            assertThat(app.getEnvironment().getPropertySources()).noneMatch(source -> source.getName().contains("pending"));

            // Spring Cloud's older refresher starts a second application, and copies its sources.
            app.getEnvironment().getPropertySources().replace("canvass:" + prefix, new MapPropertySource("canvass:" + prefix, Map.of()));
            app.publishEvent(new EnvironmentChangeEvent(Set.of()));
            assertThat(app.getEnvironment().getProperty("greeting")).isEqualTo("hi");

            store.heal();
            change(app, "greeting", "back");
            assertThat(app.getBean(Greeter.class).greet()).isEqualTo("back");
        }
    }

    @Test
    void aLoggerFollowsItsLevelAndReturnsToTheOneOfTheLoggingFile(@TempDir Path folder) throws Exception {
        Path logback = Files.writeString(
                folder.resolve("logback.xml"), "<configuration><logger name='shop.a' level='ERROR'/></configuration>");
        client.transaction().put(prefix + "logging/level/shop.a", "debug").put(prefix + "logging/level/sql", "trace").commit();
        try (var app = Applications.start(Events.class, "spring.config.import=optional:canvass:" + prefix,
                "logging.config=" + logback, "logging.group.both=shop.b,shop.c")) {
            assertThat(levels(app)).containsExactly(LogLevel.DEBUG, null, LogLevel.TRACE);
            change(app, "logging.level.both", "info");
            assertThat(levels(app)).containsExactly(LogLevel.DEBUG, LogLevel.INFO, LogLevel.TRACE);

            client.put(prefix + "logging.level.both", "loud");
            awaitHealth(app, "STALE");
            client.deletePrefix(prefix);
            nextChange(app);
            assertThat(levels(app)).containsExactly(LogLevel.ERROR, null, null);
        }
    }

    private static Stream<@Nullable LogLevel> levels(ApplicationContext app) {
        LoggingSystem logging = app.getBean(LoggingSystem.class);
        return Stream.of("shop.a", "shop.b", "org.hibernate.SQL").map(logging::getLoggerConfiguration)
                .map(logger -> logger == null ? null : logger.getConfiguredLevel());
    }
}
