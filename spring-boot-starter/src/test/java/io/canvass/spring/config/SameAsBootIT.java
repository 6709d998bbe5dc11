package io.canvass.spring.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.Entry;
import io.canvass.client.Transaction;
import io.canvass.spring.CanvassAutoConfiguration;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SimpleCommandLinePropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Puts the same random files on disk and in the store. What Spring Boot binds from the disk is right, in values and in order.
 * {@code -Dconfig.cases} and {@code -Dconfig.seed} choose the cases.
 */
@CanvassTest
@Tag("full")
@Timeout(3600)
class SameAsBootIT {
    private static final int CASES = Integer.getInteger("config.cases", 200);
    private static final long FIRST_SEED = Long.getLong("config.seed", 0);
    private static final int CHANGES = 3;

    private final String prefix = UUID.randomUUID() + "/";
    private final Map<String, String> written = new HashMap<>();
    private final Set<Long> disagreements = new TreeSet<>();
    private final CanvassServer server;
    private long stamp;

    @TempDir
    private Path folder;

    SameAsBootIT(CanvassServer server) {
        this.server = server;
    }

    @AfterEach
    void noSeedDisagrees() {
        assertThat(disagreements).as("The seeds that disagree. The output has their files").isEmpty();
    }

    record Server(Map<String, String> labels) {}

    @ConfigurationProperties("app")
    record Values(
            String name, int maxSize, List<String> tags, Set<String> zones, Map<String, String> rules,
            Map<Integer, String> shipping, Map<String, List<String>> groups, List<Server> servers) {}

    @ConfigurationProperties("app")
    static class Mutable {
        private final Map<String, String> rules = new LinkedHashMap<>();
        private final Set<String> zones = new LinkedHashSet<>();
        private Map<Integer, String> shipping = new LinkedHashMap<>();
        private List<Server> servers = List.of();
        private String name = "";

        Map<String, String> getRules() {
            return rules;
        }

        Set<String> getZones() {
            return zones;
        }

        Map<Integer, String> getShipping() {
            return shipping;
        }

        void setShipping(Map<Integer, String> shipping) {
            this.shipping = shipping;
        }

        void setServers(List<Server> servers) {
            this.servers = servers;
        }

        void setName(String name) {
            this.name = name;
        }

        @Override
        public String toString() {
            return List.of(name, rules, zones, shipping, servers).toString();
        }
    }

    @EnableConfigurationProperties({Values.class, Mutable.class})
    static class App {}

    /** Leaves out the watches and the auto-configuration, which take most of an application's time. */
    @Test
    void randomConfigurationsAgreeAtStartupAndAfterEachChange() throws IOException {
        LoggingSystem.get(getClass().getClassLoader()).setLogLevel(null, LogLevel.WARN);
        int effective = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed++) {
            RandomConfiguration files = create(seed);
            ConfigurableEnvironment environment = load(arguments(files, Location.SCHEME + prefix));
            Imports imports = ImportListener.read(environment).orElseThrow();
            try (var app = new AnnotationConfigApplicationContext()) {
                LiveProperties live = new LiveProperties(app.getBeanFactory(), imports);
                app.setEnvironment(environment);
                app.getBeanFactory().registerSingleton(Imports.BEAN, imports);
                app.getBeanFactory().registerSingleton("live", live);
                app.getBeanFactory().registerSingleton("names", ConfigReloadAutoConfiguration.canvassFreshNames());
                app.register(App.class);
                app.refresh();
                Updater updater = new Updater(app, live, new RandomValues(environment, imports), Optional.empty());
                String last = compare(app, files, seed, 0);
                for (int change = 1; change <= (seed % 8 == 0 ? CHANGES : 2); change++) {
                    files.change();
                    store(files);
                    updater.apply(new Feed.Revision(change, snapshot(imports)));
                    String values = compare(app, files, seed, change);
                    effective += values.equals(last) ? 0 : 1;
                    last = values;
                }
            }
            if ((seed + 1) % 100 == 0) {
                System.out.printf("Seeds %d to %d: %s disagree, %d changes altered a bound value%n", FIRST_SEED, seed, disagreements, effective);
            }
        }
        assertThat(effective).isGreaterThanOrEqualTo(CASES / 2);
    }

    @Test
    void wholeApplicationsAgreeToo() throws Exception {
        for (long seed = FIRST_SEED; seed <= FIRST_SEED + Math.min(100, CASES / 20); seed++) {
            RandomConfiguration files = create(seed);
            BlockingQueue<Long> applied = new LinkedBlockingQueue<>();
            try (var app = new SpringApplicationBuilder(App.class, WithStarter.class)
                    .properties("spring.main.banner-mode=off", "logging.level.root=warn", "spring.docker.compose.enabled=false")
                    .properties("spring.config.additional-location=canvass:" + prefix + "stamp/")
                    .run(arguments(files, "canvass:" + prefix))) {
                app.addApplicationListener(ApplicationListener.forPayload(event -> {
                    if (event instanceof ConfigChangedEvent changed && changed.prefix().endsWith("stamp/")) {
                        applied.add(changed.revision());
                    }
                }));
                compare(app, files, seed, 0);
                for (int change = 1; change <= CHANGES; change++) {
                    files.change();
                    store(files);
                    assertThat(applied.poll(2, TimeUnit.MINUTES)).as("seed %d, change %d", seed, change).isNotNull();
                    compare(app, files, seed, change);
                }
            }
        }
    }

    @ImportAutoConfiguration({CanvassAutoConfiguration.class, ConfigReloadAutoConfiguration.class})
    static class WithStarter {}

    private RandomConfiguration create(long seed) throws IOException {
        RandomConfiguration files = new RandomConfiguration(seed);
        Files.createDirectories(folder.resolve("secrets"));
        for (Map.Entry<String, String> file : files.local.entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
        store(files);
        return files;
    }

    private void store(RandomConfiguration files) throws IOException {
        Transaction transaction = server.client().transaction().put(prefix + "stamp/stamp", String.valueOf(stamp++));
        for (String name : Set.copyOf(written.keySet())) {
            if (!files.stored.containsKey(name)) {
                written.remove(name);
                Files.delete(folder.resolve(name));
                transaction.delete(prefix + name);
            }
        }
        for (Map.Entry<String, String> file : files.stored.entrySet()) {
            if (!file.getValue().equals(written.put(file.getKey(), file.getValue()))) {
                Files.writeString(folder.resolve(file.getKey()), file.getValue());
                transaction.put(prefix + file.getKey(), file.getValue());
            }
        }
        transaction.commit();
    }

    private Snapshot snapshot(Imports imports) {
        List<Entry> entries = server.client().list(prefix).toList();
        return new Snapshot(Optional.empty(), imports.locations().stream().collect(Collectors.toMap(
                location -> location, location -> location.texts(entries.stream().filter(entry -> location.contains(entry.key())).toList()))));
    }

    private String[] arguments(RandomConfiguration files, String from) {
        Stream<String> common = Stream.of("from=" + from, "disk=" + folder + "/", "spring.config.location=" + folder + "/application.yaml",
                "canvass.nodes=" + server.url(), "canvass.timeout=60s");
        return Stream.concat(common, files.arguments.stream()).map(argument -> "--" + argument).toArray(String[]::new);
    }

    private static ConfigurableEnvironment load(String[] arguments) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments));
        ConfigurationPropertySources.attach(environment);
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return environment;
    }

    /** Compares text, because maps and sets are equal in any order. */
    private String compare(ConfigurableApplicationContext app, RandomConfiguration files, long seed, int change) {
        ConfigurableEnvironment disk = load(arguments(files, "file:" + folder + "/"));
        Binder boot = Binder.get(disk);
        Mutable mutable = boot.bindOrCreate("app", Mutable.class);
        String expected = text(disk, boot.bindOrCreate("app", Values.class), mutable, mutable);
        LiveProperties live = app.getBean(LiveProperties.class);
        String actual = text(app.getEnvironment(), live.get(Values.class), live.get(Mutable.class), app.getBean(Mutable.class));
        if (!actual.equals(expected)) {
            disagreements.add(seed);
            System.out.printf("Seed %d after %d changes%nFrom disk:%n%s%nFrom the store:%n%s%n%s%n", seed, change, expected, actual, files);
        }
        return expected;
    }

    private static String text(Environment environment, Object... bound) {
        return Stream.concat(Stream.of(bound), Stream.of("url", "app.max-size", "app.tags[1]").map(environment::getProperty))
                .map(String::valueOf).collect(Collectors.joining("\n"));
    }
}
