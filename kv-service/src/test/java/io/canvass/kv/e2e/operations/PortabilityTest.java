package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Shell;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Looks for constructs that work on the build machine, but not on other supported machines. */
class PortabilityTest {
    private static final Pattern GNU_ONLY = Pattern.compile(
            "\\bdate (-d|--date|\\S*%\\d*N)|\\btar .*--(sort|mtime|owner)|\\bstat -c|\\bsed -i |\\bgrep -\\w*P|\\bfind .* -printf");

    @Test
    void noAotCacheIsUsedWithMachineCode() throws IOException {
        Map<String, String> users = files("Dockerfile", "bin", "docs", "helm", "kv-service/src/main/java/io/canvass/kv/aot", "test-support/src/main");
        users.values().removeIf(text -> !text.contains("-XX:AOTCache"));
        users.computeIfPresent("Dockerfile", (_, text) -> text.contains("\"@/app/jvm.options\", \"-XX:AOTCache") ? null : text);
        users.putAll(files("docker/jvm.options"));
        assertThat(users).containsKeys("bin/cluster", "docs/operate/performance.md");
        assertThat(users.keySet()).allMatch(name -> users.getOrDefault(name, "").contains("-XX:-AOTAdapterCaching"));
    }

    @Test
    void aLargeHostKeepsTheObjectLayoutOfTheAotCache() {
        Shell.Result flags = Shell.run(Repository.root(), Duration.ofMinutes(1), List.of(
                Repository.java(), "-XX:Flags=docker/heap.flags", "-XX:MaxRAM=200g", "-Xms8m", "-XX:+PrintFlagsFinal", "-version"));
        assertThat(flags.out().lines().filter(line -> line.contains(" UseCompressedOops "))).singleElement().asString().contains("= true");
    }

    @Test
    void noScriptNeedsGnuTools() throws IOException {
        Map<String, String> scripts = files("bin");
        assertThat(scripts).containsKey("bin/release");
        // The Kubernetes test runs only on Linux.
        scripts.keySet().removeIf(name -> name.contains("kubernetes"));
        scripts.forEach((name, text) -> assertThat(text.lines().filter(GNU_ONLY.asPredicate())).as(name).isEmpty());
    }

    /** The text of each file below these paths, by its name. */
    private static Map<String, String> files(String... paths) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        for (String path : paths) {
            try (Stream<Path> found = Files.walk(Repository.root().resolve(path))) {
                for (Path file : found.filter(Files::isRegularFile).toList()) {
                    texts.put(Repository.root().relativize(file).toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
                }
            }
        }
        return texts;
    }
}
