package io.canvass.spring;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.canvass.client.CanvassClient;
import io.canvass.spring.config.ConfigChangedEvent;
import io.canvass.spring.config.LiveProperties;
import io.canvass.spring.internal.ConfigStatus;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Checking a change has no side effects, and applying it touches only what it changes. */
@CanvassTest
@Timeout(300)
@Tag("full")
class ConfigCheckIT {
    private final String prefix = UUID.randomUUID() + "/";
    private final CanvassClient client;

    ConfigCheckIT(CanvassServer server) {
        client = server.client();
    }

    static class Journal {
        final List<String> lines = new CopyOnWriteArrayList<>();
        final BlockingQueue<ConfigChangedEvent> events = new LinkedBlockingQueue<>();

        @EventListener
        void changed(ConfigChangedEvent event) {
            events.add(event);
        }
    }

    static class Connection {
        private final Journal journal;
        private final String value;

        Connection(Journal journal, String value) {
            this.journal = journal;
            this.value = value;
            journal.lines.add("open " + value);
        }

        String value() {
            return value;
        }

        @PreDestroy
        void end() {
            journal.lines.add("close " + value);
        }

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void poll() {}
    }

    @ConfigurationProperties("node")
    static class Node {
        private final Journal journal;
        private String id = "";
        private String color = "";
        private boolean painted;

        @Autowired
        Node(Journal journal) {
            this.journal = journal;
        }

        void setId(String id) {
            this.id = id;
        }

        void setColor(String color) {
            this.color = color;
        }

        @PostConstruct
        void derive() {
            journal.lines.add("init " + color);
            painted = !color.isEmpty();
        }
    }

    @ConfigurationProperties("pool")
    record Pool(int size, String id) {}

    @Configuration
    @EnableScheduling
    @Import(Journal.class)
    @EnableConfigurationProperties({Node.class, Pool.class})
    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class App {
        private final Journal journal;
        private final Environment environment;

        App(Journal journal, Environment environment) {
            this.journal = journal;
            this.environment = environment;
        }

        @Bean
        @RefreshScope
        Connection limit(@Value("${limit:1}") int limit) {
            return new Connection(journal, "limit " + limit);
        }

        @Bean
        @RefreshScope
        Connection endpoint() {
            return new Connection(journal, environment.getProperty("url", "/good"));
        }

        @Bean
        @RefreshScope
        Connection caller() {
            Assert.state(!journal.lines.contains("outage"), "The peer is down");
            return new Connection(journal, "caller " + URI.create(endpoint().value()));
        }

        @Bean
        @RefreshScope
        Connection painter(Node node) {
            return new Connection(journal, "painter " + node.color);
        }

        @Bean
        @RefreshScope
        Connection pooled(LiveProperties live) {
            return new Connection(journal, "pool " + live.get(Pool.class).size());
        }

        @Bean
        @RefreshScope
        Connection router() {
            return new Connection(journal,
                    "routes " + Binder.get(environment).bind("routes", Bindable.mapOf(String.class, String.class)).orElseGet(Map::of));
        }
    }

    private ConfigurableApplicationContext start() {
        client.put(prefix + "node.color", "red");
        var app = Applications.start(
                App.class, "spring.config.import=canvass:" + prefix, "node.id=${random.uuid}", "pool.id=p-${node.id}");
        app.getBean(Journal.class).lines.clear();
        return app;
    }

    /** Returns what the beans did. */
    private List<String> change(ApplicationContext app, String key, String value) throws InterruptedException {
        Journal journal = app.getBean(Journal.class);
        journal.lines.removeIf(line -> !line.equals("outage"));
        client.put(prefix + key, value);
        journal.events.take();
        return journal.lines;
    }

    private void refuse(ApplicationContext app, String key, String value) throws InterruptedException {
        client.transaction().put(prefix + "node.color", "blue").put(prefix + key, value).commit();
        ConfigStatus status = app.getBean(ConfigStatus.class);
        await().forever().until(() -> status.problem(Duration.ZERO).orElse("").contains("is not valid")
                || !app.getBean(Journal.class).events.isEmpty());
        assertThat(status.problem(Duration.ZERO).orElse("applied")).contains("is not valid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit", "pool.size"})
    void aRefusedRevisionCreatesInitializesAndDestroysNothing(String key) throws Exception {
        try (var app = start()) {
            refuse(app, key, "5x");
            assertThat(app.getBean(Journal.class).lines).isEmpty();
        }
    }

    /** Records each object whose init method has run. */
    static class Initialized {
        final List<Object> objects = new CopyOnWriteArrayList<>();
    }

    @ConfigurationProperties("gate")
    static class Gate {
        final Initialized initialized;
        int width;

        @Autowired
        Gate(Initialized initialized) {
            this.initialized = initialized;
        }

        void setWidth(int width) {
            this.width = width;
        }

        @PostConstruct
        void init() {
            initialized.objects.add(this);
            Assert.isTrue(width >= 0, "The width is negative");
        }
    }

    @ConfigurationProperties("fence")
    static class Fence {
        private final Gate gate;

        @Autowired
        Fence(Gate gate) {
            this.gate = gate;
        }

        @PostConstruct
        void init() {
            Assert.isTrue(gate.width < 100, "The gate is too wide");
        }
    }

    @Import({Journal.class, Initialized.class})
    @EnableConfigurationProperties({Gate.class, Fence.class})
    static class GateApp {}

    private ConfigurableApplicationContext startGate() {
        var app = Applications.start(GateApp.class, "spring.config.import=optional:canvass:" + prefix);
        app.getBean(Initialized.class).objects.clear();
        return app;
    }

    @Test
    void anInitMethodRunsOnceForEachRevision() throws Exception {
        try (var app = startGate()) {
            List<Object> initialized = app.getBean(Initialized.class).objects;
            change(app, "gate.width", "1");
            assertThat(initialized).containsExactly(app.getBean(LiveProperties.class).get(Gate.class));
            refuse(app, "gate.width", "-1");
            assertThat(initialized).extracting("width").containsExactly(1, -1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 100})
    void afterAnInitMethodRefusesOnlyTheSnapshotInUseIsInitialized(int width) throws Exception {
        try (var app = startGate()) {
            refuse(app, "gate.width", String.valueOf(width));
            Gate inUse = app.getBean(LiveProperties.class).get(Gate.class);
            assertThat(app.getBean(Initialized.class).objects).endsWith(inUse).extracting("width").containsExactly(width, 0);
        }
    }

    @ConfigurationProperties("gate")
    static class OnlyGate extends Gate {
        @Autowired
        OnlyGate(Initialized initialized) {
            super(initialized);
        }

        @PostConstruct
        void register() {
            Assert.state(initialized.objects.size() == 1, "A gate is registered already");
        }
    }

    @Import({Journal.class, Initialized.class})
    @EnableConfigurationProperties(OnlyGate.class)
    static class OnlyGateApp {}

    @Test
    void anInitMethodThatWorksOnlyOnceHoldsUpNoChange() throws Exception {
        try (var app = Applications.start(OnlyGateApp.class, "spring.config.import=optional:canvass:" + prefix)) {
            change(app, "gate.width", "1");
            change(app, "gate.width", "2");
            assertThat(List.of(app.getBean(Gate.class), app.getBean(LiveProperties.class).get(Gate.class))).extracting("width").containsOnly(2);
        }
    }

    @Test
    void aValueThatOnlyABeanRejectsIsTakenBack() throws Exception {
        try (var app = start()) {
            refuse(app, "url", "/not a url");
            assertThat(app.getBean("caller", Connection.class).value()).isEqualTo("caller /good");
            assertThat(app.getBean("painter", Connection.class).value()).isEqualTo("painter red");
            assertThat(app.getBean(LiveProperties.class).get(Node.class).color).isEqualTo("red");
            assertThat(app.getEnvironment().getProperty("url")).isNull();
            assertThat(app.getBean(GenericScope.class).getErrors()).isEmpty();
            assertThat(change(app, "url", "/new")).contains("open caller /new", "open painter blue");
        }
    }

    @Test
    void aBeanThatFailsWithAnyValuesHoldsUpNoChange() throws Exception {
        try (var app = start()) {
            app.getBean(Journal.class).lines.add("outage");
            change(app, "url", "/new").clear();
            assertThat(app.getBean(GenericScope.class).getErrors()).isEmpty();
            assertThat(app.getBean("caller", Connection.class).value()).isEqualTo("caller /new");
        }
    }

    @Test
    void onlyTheBeansThatUseAChangedValueAreCreatedAgain() throws Exception {
        try (var app = start()) {
            assertThat(change(app, "logging.level.check", "debug")).isEmpty();
            assertThat(change(app, "limits", "2")).isEmpty();
            assertThat(change(app, "node.id", "outranked by the argument")).isEmpty();
            assertThat(change(app, "limit", "${limits}")).containsExactly("close limit 1", "open limit 2");
            assertThat(change(app, "limits", "3")).containsExactly("close limit 2", "open limit 3");
            assertThat(change(app, "url", "/new")).containsExactly("close /good", "close caller /good", "open /new", "open caller /new");
            assertThat(change(app, "node.color", "blue")).containsExactly("init blue", "close painter red", "open painter blue");
            assertThat(change(app, "pool.size", "4")).containsExactly("close pool 0", "open pool 4");
            assertThat(change(app, "routes.a", "b")).containsExactly("close routes {}", "open routes {a=b}");
        }
    }

    @RefreshScope
    static class LateReader {
        private final Map<String, String> cache = new HashMap<>();
        private final Environment environment;

        LateReader(Environment environment) {
            this.environment = environment;
            cache.put("shape", environment.getProperty("shape", "none"));
        }

        String color() {
            return cache.computeIfAbsent("color", name -> environment.getProperty(name, "none"));
        }
    }

    @RefreshScope(proxyMode = ScopedProxyMode.NO)
    static class WithoutProxy {
        @Value("${size:1}")
        private int size;
    }

    @Import({Journal.class, LateReader.class, WithoutProxy.class})
    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class UnusualApp {}

    @Test
    void beansThatReadLateOrHaveNoProxyAreRefreshedToo() throws Exception {
        try (var app = Applications.start(UnusualApp.class, "spring.config.import=optional:canvass:" + prefix)) {
            assertThat(app.getBean(LateReader.class).color()).isEqualTo("none");
            change(app, "color", "red");
            assertThat(app.getBean(LateReader.class).color()).isEqualTo("red");
            change(app, "size", "2");
            assertThat(app.getBean(WithoutProxy.class).size).isEqualTo(2);
        }
    }

    @Test
    void scheduledMethodsGoOnAfterARefresh() throws Exception {
        try (var app = start()) {
            ScheduledTaskHolder scheduler = app.getBean(ScheduledTaskHolder.class);
            int tasks = scheduler.getScheduledTasks().size();
            change(app, "limit", "2");
            assertThat(scheduler.getScheduledTasks()).isNotEmpty().hasSize(tasks);
        }
    }

    @Test
    void aDerivedValueReturnsToItsDefault() throws Exception {
        try (var app = start()) {
            assertThat(app.getBean(Node.class).painted).isTrue();
            change(app, "node.color", "");
            assertThat(app.getBean(Node.class).painted).isFalse();
        }
    }

    @Test
    void anUnchangedRandomPropertyKeepsItsValue() throws Exception {
        try (var app = start()) {
            LiveProperties live = app.getBean(LiveProperties.class);
            String id = app.getBean(Node.class).id;
            assertThat(live.get(Node.class).id).isEqualTo(id);
            change(app, "node.color", "blue");
            change(app, "pool.size", "2");
            assertThat(List.of(live.get(Node.class).id, app.getBean(Node.class).id)).containsOnly(id);
            assertThat(live.get(Pool.class).id()).isEqualTo(app.getBean(Pool.class).id());
        }
    }
}
