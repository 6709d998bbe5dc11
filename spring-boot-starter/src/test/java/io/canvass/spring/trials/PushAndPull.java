package io.canvass.spring.trials;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

import io.canvass.spring.CanvassAutoConfiguration;
import io.canvass.spring.config.ConfigReloadAutoConfiguration;
import io.canvass.spring.config.LiveProperties;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Each push writes its round's number to all files, so a mix of two pushes shows as two numbers. */
final class PushAndPull {
    private static final int FILES = 200;
    private static final int FILES_AFTER_PRUNING = 150;
    private static final int LAST_ROUND = 3;
    private static final List<String> STATES = List.of("200 1", "200 2", "150 3");
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Cluster cluster;
    private final Path folder;
    private final Set<String> seenByApplication = ConcurrentHashMap.newKeySet();
    private volatile boolean over;

    @ConfigurationProperties("shop")
    record Shop(Map<String, Integer> files) {}

    @ImportAutoConfiguration({CanvassAutoConfiguration.class, ConfigReloadAutoConfiguration.class})
    @EnableConfigurationProperties(Shop.class)
    static class App {}

    PushAndPull(Cluster cluster) {
        this.cluster = cluster;
        this.folder = cluster.folder();
    }

    /** Needs all nodes, and leaves one of them dead. */
    void run() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            push(1, () -> {});
            Process pull = cluster.kvctl("pull", "app/", "pulled", "--watch", "--",
                            "sh", "-c", "cat pulled/shop/files/* | sort | uniq -c >> seen")
                    .redirectOutput(folder.resolve("pull.log").toFile())
                    .start();
            try (ConfigurableApplicationContext app = startApplication()) {
                LiveProperties live = app.getBean(LiveProperties.class);
                app.addApplicationListener(ApplicationListener.forPayload(event -> look(live)));
                Future<Integer> looks = threads.submit(repeated(() -> look(live)));
                awaitRound(1);
                Future<Integer> reads = threads.submit(repeated(this::readFiles));

                String leader = cluster.client().admin().status().leader().orElseThrow();
                push(2, () -> cluster.kill(Integer.parseInt(leader.substring("kv-".length()))));
                awaitRound(2);
                push(LAST_ROUND, () -> {});
                awaitRound(LAST_ROUND);

                over = true;
                assertThat(List.of(looks.get(), reads.get())).allMatch(count -> count > 0);
                assertThat(cluster.client().admin().status().leader()).isPresent().get().isNotEqualTo(leader);
                assertThat(cluster.client().get("app/shop/files/f0").orElseThrow().version()).isEqualTo(LAST_ROUND);
            } finally {
                pull.destroyForcibly().waitFor();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(seenByCommand()).isEqualTo(STATES);
        assertThat(seenByApplication).containsExactlyInAnyOrderElementsOf(STATES);
    }

    private ConfigurableApplicationContext startApplication() {
        return new SpringApplicationBuilder(App.class)
                .properties("spring.main.banner-mode=off", "spring.docker.compose.enabled=false")
                .properties("canvass.timeout=120s")
                .run("--spring.config.import=canvass:app/", "--canvass.nodes=" + String.join(",", cluster.urls()));
    }

    /** @param fault runs when kvctl has compared the files, and sends its transaction */
    private void push(int round, Runnable fault) throws IOException, InterruptedException {
        Path files = Files.createDirectories(folder.resolve("round-" + round + "/shop/files"));
        for (int i = 0; i < (round == LAST_ROUND ? FILES_AFTER_PRUNING : FILES); i++) {
            Files.writeString(files.resolve("f" + i), round + "\n");
        }
        Process push = cluster.kvctl("push", "round-" + round, "app/", "--prune", "--diff=none").start();
        StringBuilder output = new StringBuilder();
        try (BufferedReader lines = push.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.append(line).append('\n');
                if (line.startsWith("Compared with")) {
                    fault.run();
                }
            }
            assertThat(push.waitFor()).as("%s", output).isZero();
        } finally {
            push.destroyForcibly();
        }
    }

    private void awaitRound(int round) {
        String state = STATES.get(round - 1);
        await("round " + round + " in " + folder).atMost(LIMIT)
                .until(() -> seenByApplication.contains(state) && seenByCommand().contains(state));
    }

    private List<String> seenByCommand() throws IOException {
        Path seen = folder.resolve("seen");
        return Files.exists(seen) ? Files.readAllLines(seen).stream().map(String::strip).toList() : List.of();
    }

    private void look(LiveProperties live) {
        live.get(Shop.class).files().values().stream()
                .collect(Collectors.groupingBy(round -> round, Collectors.counting()))
                .forEach((round, count) -> seenByApplication.add(count + " " + round));
    }

    /** Once one file has shown a round, no file may show an earlier one. A pruned file shows the last round. */
    private void readFiles() throws IOException {
        int newest = 0;
        for (int i = 0; i < 2 * FILES; i++) {
            int round;
            try {
                round = Integer.parseInt(Files.readString(folder.resolve("pulled/shop/files/f" + i % FILES)).strip());
            } catch (NoSuchFileException e) {
                assertThat(i % FILES).as("%s", e).isGreaterThanOrEqualTo(FILES_AFTER_PRUNING);
                round = LAST_ROUND;
            }
            assertThat(round).as("file %d", i % FILES).isGreaterThanOrEqualTo(newest);
            newest = round;
        }
    }

    private interface Check {
        void run() throws IOException;
    }

    private Callable<Integer> repeated(Check check) {
        return () -> {
            int count = 0;
            for (; !over; count++) {
                check.run();
                Thread.sleep(10);
            }
            return count;
        };
    }
}
