package io.canvass.chart;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks docker-compose.yml for constructs that fail on some engines. scripts/test-compose runs it on a real engine. */
@Tag("full")
class ComposeFileTest {
    private final Map<String, Map<String, Object>> services = services();

    @SuppressWarnings("unchecked")
    private static Map<String, Map<String, Object>> services() {
        String file = Chart.text(Chart.repository().resolve("docker-compose.yml"));
        return (Map<String, Map<String, Object>>) Objects.requireNonNull(Chart.yaml(file).get("services"));
    }

    /** Concurrent builds of one tag can fail with "already exists". */
    @Test
    void eachImageIsBuiltByOneService() {
        List<Object> built = services.values().stream()
                .filter(service -> service.containsKey("build"))
                .map(service -> service.getOrDefault("image", ""))
                .toList();
        assertThat(built).hasSize(1).doesNotHaveDuplicates();
        assertThat(services.values()).filteredOn(service -> built.contains(service.get("image"))).hasSize(3);
    }

    /** Podman builds the image without its health check, and docker/chaos waits for healthy nodes. */
    @Test
    void eachNodeHasAHealthCheck() {
        for (String node : List.of("kv-1", "kv-2", "kv-3")) {
            assertThat(services.get(node)).containsKey("healthcheck");
        }
    }

    /** Maven reads every module's POM, even for modules that it does not build. */
    @Test
    void theBuildContextIncludesEveryDefaultModule() {
        assertThat(modulesBelow("")).contains("proto/etcd/")
                .allSatisfy(module -> assertThat(sent()).contains("!" + module + "pom.xml"));
    }

    /** See https://github.com/moby/moby/issues/30018. */
    @Test
    void theBuildContextNeedsNoWildcards() {
        assertThat(sent()).isNotEmpty().allMatch(line -> line.matches("![\\w./-]+"));
    }

    private static List<String> sent() {
        return Chart.text(Chart.repository().resolve(".dockerignore")).lines()
                .filter(line -> line.startsWith("!"))
                .toList();
    }

    private static List<String> modulesBelow(String folder) {
        List<String> modules = new ArrayList<>();
        Pattern.compile("<module>(.+)</module>")
                .matcher(Chart.text(Chart.repository().resolve(folder + "pom.xml"))
                        .replaceAll("(?s)<profiles>.*</profiles>", ""))
                .results()
                .map(found -> folder + found.group(1) + "/")
                .forEach(module -> {
                    modules.add(module);
                    modules.addAll(modulesBelow(module));
                });
        return modules;
    }

    /** The container engine's default logging driver, such as journald, may reject the max-size option. */
    @Test
    void loggingOptionsNameTheirDriver() {
        assertThat(services.values())
                .filteredOn(service -> service.containsKey("logging"))
                .hasSize(3)
                .allMatch(service -> service.get("logging") instanceof Map<?, ?> logging && logging.containsKey("driver"));
    }
}
