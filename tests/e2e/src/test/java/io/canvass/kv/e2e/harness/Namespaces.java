package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.Shell;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs a scenario in a JVM with its own network, mounts and processes. The machine's network is not changed, so several can run
 * side by side. The kernel removes the nodes and their namespaces when that JVM ends.
 */
public final class Namespaces {
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(1);

    private Namespaces() {}

    public static boolean mayCreate() {
        return succeeds("mount -t tmpfs none /run");
    }

    /** Whether this machine can run a {@link ZonedCluster}. */
    public static boolean mayDelayLinks() {
        return succeeds("mount -t tmpfs none /run && : <>/dev/net/tun") && FaultySync.missing().isEmpty();
    }

    /**
     * Runs the class's {@code main} method, prints its output, and requires that it succeeds. Its working directory is a new folder
     * in {@code target/clusters}, where the logs remain. It inherits the properties that begin with {@code canvass}.
     */
    public static void run(Class<?> scenario, Duration limit, List<String> arguments, List<String> application)
            throws IOException, InterruptedException {
        run(List.of("-XX:TieredStopAtLevel=1"), scenario, limit, arguments, application);
    }

    /** @param compilerFlags for the scenario's JVM */
    public static void run(List<String> compilerFlags, Class<?> scenario, Duration limit, List<String> arguments, List<String> application)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(
                Files.createDirectories(Repository.root().resolve("tests/e2e/target/clusters")), scenario.getSimpleName() + "-");
        List<String> command = unshare(
                Repository.java(), "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xms128m", "-Xmx1g", "-Xmn32m",
                "-XX:MetaspaceSize=256m", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                "-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), NamespacedNode.hosts()),
                "-cp", System.getProperty("java.class.path"));
        command.addAll(compilerFlags);
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("canvass."))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.add(scenario.getName());
        command.addAll(arguments);
        command.addAll(application);
        System.out.println("The logs are in " + folder);
        Process process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
        Thread printer = Thread.ofPlatform().start(() -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(System.out::println));
        try {
            assertThat(process.waitFor(limit)).as("%s ended within %s", scenario.getSimpleName(), limit).isTrue();
            printer.join(COMMAND_LIMIT);
            assertThat(process.exitValue()).as("the exit status of %s; see its output and %s", scenario.getSimpleName(), folder).isZero();
        } finally {
            process.destroyForcibly().waitFor();
            Shell.run(folder, COMMAND_LIMIT, List.of("sh", "-c", "rm -rf kv-? kv-10"));
        }
    }

    /** Runs a script that must succeed, and returns its output. The tools are in sbin, which is not on every user's path. */
    public static String shell(String script) {
        assertThat(ProcessHandle.current().pid()).as("the process ID of a JVM that unshare started").isOne();
        Shell.Result result =
                Shell.run(Path.of("").toAbsolutePath(), COMMAND_LIMIT, List.of("bash", "-c", "PATH=$PATH:/usr/sbin:/sbin; " + script));
        assertThat(result.exitValue()).as("%s: %s", script, result).isZero();
        return result.out();
    }

    private static boolean succeeds(String script) {
        try {
            Shell.Result result = Shell.run(Repository.root(), COMMAND_LIMIT, unshare("sh", "-c", script));
            System.out.print(result.err());
            return result.exitValue() == 0;
        } catch (UncheckedIOException _) {
            // Only Linux has unshare.
            return false;
        }
    }

    /** The command line that runs a command as the first process of new namespaces. */
    public static List<String> unshare(String... command) {
        List<String> line = new ArrayList<>(List.of("unshare", "--net", "--mount-proc", "--pid", "--fork", "--kill-child"));
        if (!"root".equals(System.getProperty("user.name"))) {
            line.add("--map-root-user");
        }
        line.addAll(List.of(command));
        return line;
    }
}
