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

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Looks for constructs that work on the build machine, but not on other supported machines. */
class PortabilityTest {
    private static final Pattern GNU_ONLY = Pattern.compile(
            "\\bdate (-d|--date|\\S*%\\d*N)|\\btar .*--(sort|mtime|owner)|\\bstat -c|\\bsed -i |\\bgrep -\\w*P|\\bfind .* -printf");

    @Test
    void noAotCacheIsUsedWithMachineCode() throws IOException {
        Map<String, String> users = files(
                "Dockerfile", "bin", "scripts", "distribution", "docker", "docs", "helm",
                "kv-service/src/main/java/io/canvass/kv/aot", "test-support/src/main");
        users.values().removeIf(text -> !text.contains("-XX:AOTCache"));
        assertThat(users).containsKeys("bin/cluster", "distribution/bin/canvass");
        users.forEach((name, text) ->
                assertThat(text).as(name).containsPattern("-XX:-AOTAdapterCaching|NO_MACHINE_CODE|@\\S*/(jvm|kvctl)\\.options|node_flags "));
        assertThat(files("distribution/jvm.options", "distribution/kvctl.options").values()).allMatch(text -> text.contains("-XX:-AOTAdapterCaching"));
    }

    @Test
    void theFlagsOfANodeStandInOneFile() throws IOException {
        Map<String, String> copies = files("Dockerfile", "bin", "scripts", "distribution", "docker", "docs", "helm",
                "kv-store/src/main/java", "kv-node/src/main/java", "kvctl/src/main/java", "kv-service/src/main/java");
        copies.values().removeIf(text -> !text.contains("MaxInlineLevel=8") && !text.contains("ProfileDelayFactor"));
        assertThat(copies.keySet()).containsExactly("distribution/jvm.options");
    }

    @Test
    void theImageHasTheSharedFlagsAndItsEnvironmentOverridesTheDefaults(@TempDir Path app) {
        run("docker/options", app.toString(), app.toString());
        String heap = "-XX:MaxRAMPercentage=30";
        String image = run("env", "JAVA_TOOL_OPTIONS=" + heap, Repository.java(), "@" + app.resolve("jvm.options"), "-XX:+PrintCommandLineFlags", "-version");
        String shared = run(Repository.java(), Repository.sharedFlags(), heap, "-XX:+PrintCommandLineFlags", "-version");
        assertThat(image).contains(heap).isEqualTo(shared);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Serial", "Parallel", "G1", "Z"})
    void aCollectorInTheEnvironmentStopsNeitherMavenNorKvctlNorAScript(String collector) {
        String options = "JAVA_TOOL_OPTIONS=-XX:+Use" + collector + "GC -Xmx64m";
        run("env", options, Repository.java(), "@.mvn/jvm.config", "-version");
        run("env", options, Repository.java(), "@distribution/kvctl.options", "-version");
        assertThat(run("env", options, "bash", "-c", ". bin/lib/common.sh && printenv JAVA_TOOL_OPTIONS"))
                .isEqualToIgnoringWhitespace("-Xmx64m");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            no_proxy=      | localhost,127.0.0.1
            no_proxy=.corp | .corp,localhost,127.0.0.1
            NO_PROXY=.corp | .corp,localhost,127.0.0.1
            no_proxy=*     | *
            """)
    void scriptsAddLoopbackToTheHostsWithoutAProxy(String variable, String hosts) {
        String script = ". bin/lib/common.sh && printenv no_proxy";
        assertThat(run("env", "no_proxy=", "NO_PROXY=", variable, "bash", "-c", script)).isEqualTo(hosts + "\n");
    }

    private static String run(String... command) {
        Shell.Result result = Shell.run(Repository.root(), Duration.ofMinutes(1), List.of(command));
        assertThat(result.exitValue()).as("%s", result).isZero();
        return result.out();
    }

    @Test
    void aLargeHostKeepsTheObjectLayoutOfTheAotCache() {
        Shell.Result flags = Shell.run(Repository.root(), Duration.ofMinutes(1), List.of(
                Repository.java(), Repository.sharedFlags(), "-XX:MaxRAM=200g", "-Xms8m", "-XX:+PrintFlagsFinal", "-version"));
        assertThat(flags.out().lines().filter(line -> line.contains(" UseCompressedOops "))).singleElement().asString().contains("= true");
    }

    @Test
    void noScriptNeedsGnuTools() throws IOException {
        Map<String, String> scripts = files("bin", "scripts");
        assertThat(scripts).containsKey("scripts/release");
        // The Kubernetes test and the build of the archive run only on Linux.
        scripts.keySet().removeIf(name -> name.contains("kubernetes") || name.equals("bin/archive"));
        scripts.forEach((name, text) -> assertThat(text.lines().filter(GNU_ONLY.asPredicate())).as(name).isEmpty());
    }

    /** ShellCheck follows the comment, so it does not notice a wrong path in the command. */
    @Test
    void eachScriptReadsTheFileThatShellCheckFollows() throws IOException {
        Pattern source = Pattern.compile("# shellcheck source=(\\S+)\n *\\. \"?(?:\\$\\w+/)?([^\"\\s]+)");
        assertThat(files(".ci", "bin", "scripts").values().stream().flatMap(text -> source.matcher(text).results()))
                .isNotEmpty()
                .allSatisfy(found -> assertThat(found.group(1)).endsWith(found.group(2)));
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
