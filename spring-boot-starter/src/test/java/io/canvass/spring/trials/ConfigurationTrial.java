package io.canvass.spring.trials;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.CanvassException;
import io.canvass.client.Transaction;
import org.springframework.core.NestedExceptionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Changes keys and files at random while the application's connections fail. After each round it starts a new application. If that
 * starts with the current revision, the running one must soon have the same values. If it does not, the running one's
 * health must say so.
 */
final class ConfigurationTrial implements Trial {
    private static final String ROOT = "configuration/";
    private static final String IMPORT = "--spring.config.import=canvass:" + ROOT + "{application}/,optional:canvass:" + ROOT + "app.yaml";
    private static final String ON_PROFILE = "spring.config.activate.on-profile: ";
    private static final List<String> PREFIXES = List.of("application/", "application,prod/", "shop/", "shop,prod/", "shop,dev/");
    private static final List<String> FILES = List.of("app.yaml", "app-prod.yaml");
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Map<String, List<String>> VALID = new TreeMap<>(Map.ofEntries(
            Map.entry("pool.min", List.of("0", "2", "5")),
            Map.entry("pool.max", List.of("5", "9", "${limit:6}")),
            Map.entry("limit", List.of("7", "8")),
            Map.entry("pool.tags", List.of("a,b", "${db.host:none}")),
            Map.entry("db.host", List.of("one", "two", "host${limit:0}")),
            Map.entry("shop.url", List.of("fixed", "http://${db.host:none}/x")),
            Map.entry("shop.name", List.of("tea", "${greeting:coffee}")),
            Map.entry("shop.stock.tea", List.of("1", "${limit:2}")),
            Map.entry("shop.stock.jam", List.of("3", "4")),
            Map.entry("greeting", List.of("hello", "${db.host:hey}")),
            Map.entry("times", List.of("2", "3")),
            Map.entry("logging.level.trial.a", List.of("DEBUG", "ERROR")),
            Map.entry("logging.level.trial.b", List.of("TRACE", "OFF"))));
    private static final List<String> CHECKED = List.of("pool.min", "shop.name", "shop.stock.jam", "times", "logging.level.trial.a");

    private final Cluster cluster;
    private final Relay relay;
    private final Map<String, Integer> counts = new TreeMap<>();
    /** The keys that may hold an invalid value. */
    private final Set<String> suspects = new TreeSet<>();
    private Child app;
    private long stamp;

    ConfigurationTrial(Cluster cluster) throws IOException {
        this.cluster = cluster;
        this.relay = Relay.to(cluster.urls());
        commit(Map.of());
        this.app = startChild();
    }

    private Child startChild() throws IOException {
        return Child.start(cluster.folder(), ConfiguredApp.class, IMPORT, "--canvass.nodes=" + relay.url(), "--canvass.timeout=20s",
                "--canvass.config.fallback-dir=" + cluster.folder().resolve("configuration")).awaitLine(ConfiguredApp.VALUES);
    }

    @Override
    public void step(Random random) throws Exception {
        if (random.nextInt(4) == 0) {
            count(relay.disturb(random));
        }
        for (int i = random.nextInt(1, 6); i > 0; i--) {
            change(random);
        }
        if (random.nextInt(10) == 0) {
            app.pause(Duration.ofMillis(random.nextInt(200, 7000)));
            count("application pauses");
        }
        Thread.sleep(random.nextInt(200, 1200));
        relay.heal();
        // A start takes seconds of processor time, which a short run cannot spare.
        if (compare() && random.nextInt(15) == 0 && RandomTrialsIT.TIME.toSeconds() >= 60) {
            checkOutput();
            app.kill();
            app = startChild();
            count("application kills");
        }
    }

    private void change(Random random) {
        Map<String, Optional<String>> writes = new HashMap<>();
        if (random.nextInt(3) == 0) {
            suspects.forEach(key -> writes.put(key, Optional.empty()));
            suspects.clear();
        }
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            String name = pick(random, List.copyOf(VALID.keySet()));
            String key = pick(random, PREFIXES) + name.replace('.', '/');
            int kind = random.nextInt(20);
            if (kind < 8) {
                writes.put(key, Optional.of(pick(random, VALID.getOrDefault(name, List.of()))));
            } else if (kind < 13) {
                writes.put(key, Optional.empty());
            } else if (kind < 16) {
                writes.put(pick(random, FILES), Optional.of(file(random)).filter(text -> random.nextInt(4) > 0));
            } else if (kind < 17) {
                // Valid only as a whole.
                int size = random.nextInt(10, 1000);
                suspect(writes, "shop,prod/pool/min", "" + size);
                suspect(writes, "shop/pool/max", "" + size);
            } else if (kind < 19) {
                suspect(writes, pick(random, PREFIXES) + pick(random, CHECKED).replace('.', '/'), ConfiguredApp.BAD);
            } else {
                suspect(writes, pick(random, FILES), "greeting: [" + ConfiguredApp.BAD);
            }
        }
        commit(writes);
    }

    private void suspect(Map<String, Optional<String>> writes, String key, String value) {
        writes.put(key, Optional.of(value));
        suspects.add(key);
    }

    private static String file(Random random) {
        return Stream.of("", "prod", "dev").map(profile -> ON_PROFILE + profile + "\n" + VALID.entrySet().stream()
                .filter(entry -> random.nextInt(6) == 0)
                .map(entry -> entry.getKey() + ": \"" + pick(random, entry.getValue()) + "\"\n")
                .collect(Collectors.joining())).collect(Collectors.joining("---\n"));
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void commit(Map<String, Optional<String>> writes) {
        stamp++;
        Transaction transaction = cluster.client().transaction()
                .put(ROOT + "application/pool.first", "" + stamp).put(ROOT + "shop,prod/pool.second", "" + stamp);
        writes.forEach((key, value) -> value.ifPresentOrElse(
                text -> transaction.put(ROOT + key, text), () -> transaction.delete(ROOT + key)));
        transaction.commit();
        count("transactions");
    }

    /** Returns whether the store is valid. */
    private boolean compare() {
        Optional<String> expected = valuesOfANewApplication();
        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(app.isAlive()).isTrue();
            assertThat(last(ConfiguredApp.HEALTH)).matches(expected.isPresent() ? "UP.*" : "STALE.*is not valid.*");
            if (expected.isPresent()) {
                assertThat(last(ConfiguredApp.VALUES)).isEqualTo(expected.get());
            }
        });
        count(expected.isPresent() ? "equal to a new application" : "reported as invalid");
        return expected.isPresent();
    }

    private Optional<String> valuesOfANewApplication() {
        try (var fresh = ConfiguredApp.start(IMPORT, "--canvass.nodes=" + String.join(",", cluster.urls()), "--canvass.timeout=2m",
                "--logging.level.root=warn", "--logging.level.org.springframework.boot=off",
                "--logging.level.org.springframework.context=off")) {
            if (!String.valueOf(stamp).equals(fresh.getEnvironment().getProperty("pool.first"))) {
                assertThat(suspects).as("the files for which it started from the history").containsAnyElementsOf(FILES);
                return Optional.empty();
            }
            // The loggers of this JVM are shared with other applications, so the levels come from the environment.
            return Optional.of(ConfiguredApp.values(
                    fresh, logger -> Optional.ofNullable(fresh.getEnvironment().getProperty("logging.level." + logger))));
        } catch (RuntimeException e) {
            if (suspects.isEmpty() || NestedExceptionUtils.getMostSpecificCause(e) instanceof CanvassException) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private String last(String label) throws IOException {
        return app.lines().stream().filter(line -> line.startsWith(label))
                .reduce((first, second) -> second).orElseThrow().substring(label.length());
    }

    private void checkOutput() throws IOException {
        assertThat(app.lines()).filteredOn(line -> line.startsWith(ConfiguredApp.BROKEN)
                || (line.startsWith(ConfiguredApp.VALUES) && line.contains(ConfiguredApp.BAD))).isEmpty();
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    /** Even the shortest run ends with an invalid revision and its correction. */
    @Override
    public String check() throws IOException {
        Map<String, Optional<String>> writes = new HashMap<>();
        suspect(writes, "app-prod.yaml", "times: " + ConfiguredApp.BAD);
        commit(writes);
        assertThat(compare()).isFalse();
        commit(suspects.stream().collect(Collectors.toMap(key -> key, key -> Optional.empty())));
        suspects.clear();
        assertThat(compare()).isTrue();
        checkOutput();
        assertThat(stamp).as("transactions").isGreaterThan(3);
        return counts.toString();
    }

    @Override
    public void close() throws IOException {
        app.close();
        relay.close();
    }
}
