package io.canvass.spring;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Transaction;
import io.canvass.spring.config.ConfigChangedEvent;
import io.canvass.spring.config.LiveProperties;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** An application neither uses a broken, emptied or half-changed configuration, nor fails to start because of one. */
@CanvassTest
@Timeout(300)
@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ConfigMistakesIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int KEYS = 200;

    private final String prefix = UUID.randomUUID() + "/";
    private final CanvassClient client;

    @TempDir
    private Path copies;

    ConfigMistakesIT(CanvassServer server) {
        client = server.client();
    }

    @ConfigurationProperties("shop")
    record Shop(@Nullable String color, Map<String, String> items, @Nullable Integer size) {}

    @EnableConfigurationProperties(Shop.class)
    static class App {
        final BlockingQueue<Shop> seen = new LinkedBlockingQueue<>();
        private final LiveProperties properties;

        App(LiveProperties properties) {
            this.properties = properties;
        }

        @EventListener(ConfigChangedEvent.class)
        void changed() {
            seen.add(properties.get(Shop.class));
        }
    }

    private ConfigurableApplicationContext start(String location) {
        return Applications.start(App.class,
                "spring.config.import=canvass:" + prefix + location, "canvass.config.fallback-dir=" + copies);
    }

    private static Shop shop(ApplicationContext app) {
        return app.getBean(LiveProperties.class).get(Shop.class);
    }

    private static void awaitHealth(ApplicationContext app, String... parts) {
        await().pollDelay(Duration.ZERO).atMost(LIMIT).untilAsserted(
                () -> assertThat(String.valueOf(app.getBean(HealthIndicator.class).health())).contains(parts));
    }

    /** A mistake that is missing from a row deletes the key. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "a.yaml|a.yaml|shop.color: %s|'shop:\n\tcolor: red'|in line 2",
        "a.yaml|a.yaml|shop.color: %s|'# The shopshop:  color: red'|no properties left",
        "a.yaml|a.yaml|shop.color: %s|'spring.config.activate.on-profile: default'|no properties left",
        "a.yaml|a.yaml|shop.color: %s|'spring.config.activate.on-profile: dev\nsize: 1'|no properties left",
        "a.yaml|a.yaml|shop.color: %s||was not found",
        "{application}.properties|application.properties|shop.color=%s|shop.color=C:\\users|is malformed",
        "a.properties|a.properties|shop.color=%s|shop.color=grün|Save it as UTF-8",
        "a.properties|a.properties|shop.color=%s|''|no properties left",
        "a/|a/shop/color|%s||was not found"})
    void instancesKeepAndStartWithTheLastValidValuesUntilTheStoreIsCorrected(
            String location, String key, String valid, @Nullable String mistake, String reason) throws Exception {
        client.put(prefix + key, valid.replace("%s", "grey"));
        try (var running = start(location)) {
            client.put(prefix + key, valid.replace("%s", "green"));
            assertThat(running.getBean(App.class).seen.take().color()).isEqualTo("green");
            if (mistake == null) {
                client.delete(prefix + key);
            } else {
                client.put(prefix + key, mistake.getBytes(StandardCharsets.ISO_8859_1));
            }
            awaitHealth(running, "STALE", reason);
            assertThat(shop(running).color()).isEqualTo("green");
        }
        try (var next = start(location)) {
            assertThat(next.getBean(Shop.class).color()).isEqualTo("green");
            awaitHealth(next, "STALE", "from the fallback copy", reason);

            client.put(prefix + key, valid.replace("%s", "blue"));
            assertThat(next.getBean(App.class).seen.take().color()).isEqualTo("blue");
            awaitHealth(next, "UP");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop: [", "spring.profiles: a", "spring.config.activate.on-profile: 'a &| b'\nsize: 1"})
    void aNewInstanceStartsFromTheNewestValidRevision(String mistake) throws Exception {
        for (String text : List.of("shop.color: grey", "shop.color: green", "", "\tshop")) {
            client.put(prefix + "application.yml", text);
        }
        client.delete(prefix + "application.yml");
        client.transaction().put(prefix + "application.yml", mistake)
                .put(prefix + "application.properties", "shop.color=red").commit();
        try (var app = start("*")) {
            assertThat(app.getBean(Shop.class).color()).isEqualTo("green");
            awaitHealth(app, "STALE", "from the history", "application.yml");

            client.put(prefix + "application.yml", "size: 1");
            assertThat(app.getBean(App.class).seen.take().color()).isEqualTo("red");
            awaitHealth(app, "UP");
        }
        client.put(prefix + "application.properties", "shop.color=newer than the copy");
        client.put(prefix + "application.yml", mistake);
        try (var app = start("*")) {
            assertThat(app.getBean(Shop.class).color()).isEqualTo("newer than the copy");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "a.yaml|'shop: {color: red, size: 7o}'", "a.yaml|logging.level.shop: lound", "b/shop/size|7o"})
    void aStartFromTheHistorySkipsValuesOfTheWrongType(String key, String mistake) throws Exception {
        client.put(prefix + "a.yaml", "shop.color: grey");
        client.put(prefix + "a.yaml", "shop.size: 7\n---\nshop.color: green");
        client.put(prefix + key, mistake.getBytes(StandardCharsets.ISO_8859_1));
        client.put(prefix + "a.yaml", "shop: [");
        try (var app = start("a.yaml,optional:canvass:" + prefix + "b/")) {
            assertThat(app.getBean(Shop.class).color()).isEqualTo("green");
            assertThat(shop(app).size()).isEqualTo(7);
            awaitHealth(app, "STALE", "from the history");

            client.transaction().delete(prefix + "b/shop/size").put(prefix + "a.yaml", "shop.color: blue").commit();
            assertThat(app.getBean(App.class).seen.take().color()).isEqualTo("blue");
            awaitHealth(app, "UP");
        }
    }

    @Test
    void theCopyIsUsedIfTheHistoryHasOnlyValuesOfTheWrongType() throws Exception {
        client.put(prefix + "a.yaml", "shop.color: grey");
        try (var running = start("a.yaml")) {
            client.put(prefix + "a.yaml", "shop.color: green");
            assertThat(running.getBean(App.class).seen.take().color()).isEqualTo("green");
        }
        client.put(prefix + "a.yaml", "shop.color: beyond the search");
        IntStream.range(0, 100).forEach(i -> client.put(prefix + "a.yaml", "shop: [" + i));
        client.put(prefix + "a.yaml", "shop.size: 7o");
        client.put(prefix + "a.yaml", "shop: [");
        try (var app = start("a.yaml")) {
            assertThat(app.getBean(Shop.class).color()).isEqualTo("green");
        }
    }

    @Test
    void theHistoryIsSearchedForAHundredVersions() {
        client.put(prefix + "a.yaml", "shop.color: green");
        IntStream.range(0, 100).forEach(i -> client.put(prefix + "a.yaml", "shop: [" + i));
        start("a.yaml").close();
        client.put(prefix + "a.yaml", "shop: [");
        assertThatThrownBy(() -> start("a.yaml").close()).hasMessageContaining("is malformed");
    }

    @Test
    void withoutAValidVersionAMalformedFileStopsTheStartAndAnEmptyOneIsNamed(CapturedOutput log) {
        client.put(prefix + "a.yaml", "shop: [");
        assertThatThrownBy(() -> start("a.yaml").close()).hasMessageContaining("is malformed");
        client.put(prefix + "a.yaml", "# To be filled");
        try (var app = start("a.yaml")) {
            awaitHealth(app, "UP");
            assertThat(log).containsPattern("WARN.*a.yaml has no properties");
        }
    }

    /** Half of the keys are under a prefix, and the rest under another one and in a file. */
    private void writeAll(int value) {
        Transaction transaction = client.transaction().put(prefix + "c.yaml",
                ("\uFEFFshop.items:\r\n  file: " + value + "\r\n").getBytes(StandardCharsets.UTF_16LE));
        IntStream.range(1, KEYS)
                .forEach(i -> transaction.put(prefix + "ab".charAt(i % 2) + "/shop/items/k" + i, "" + value));
        transaction.commit();
    }

    @Test
    void aLargeTransactionIsSeenAsAWholeAtStartupAndLater() throws Exception {
        writeAll(0);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<?> writer = CompletableFuture.runAsync(() -> {
            for (int value = 1; !done.get(); value++) {
                writeAll(value);
            }
        });
        try {
            for (int i = 0; i < 3; i++) {
                try (var app = start("a/,canvass:" + prefix + "b/,canvass:" + prefix + "c.yaml")) {
                    assertWhole(app.getBean(Shop.class));
                    for (int event = 0; event < 9; event++) {
                        assertWhole(app.getBean(App.class).seen.take());
                    }
                }
            }
        } finally {
            done.set(true);
            writer.join();
        }
    }

    private static void assertWhole(Shop shop) {
        assertThat(shop.items()).hasSize(KEYS);
        assertThat(Set.copyOf(shop.items().values())).hasSize(1);
    }
}
