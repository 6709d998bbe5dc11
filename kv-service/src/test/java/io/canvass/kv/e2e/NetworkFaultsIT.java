package io.canvass.kv.e2e;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs {@link NetworkFaults} in a JVM with its own network, mounts and processes. The machine's network is not changed, and
 * the kernel removes the nodes and their namespaces when that JVM ends. {@code -Dcanvass.network.full=true} selects the default
 * election timeout and long faults.
 */
@Timeout(1200)
@EnabledIf(value = "mayCreateNamespaces", disabledReason = "this user may not create network namespaces")
@Tag("promise")
class NetworkFaultsIT {
    @TempDir
    private Path folder;

    static boolean mayCreateNamespaces() {
        try {
            Shell.Result result = Shell.run(Repository.root(), Duration.ofMinutes(1), unshare("mount", "-t", "tmpfs", "none", "/run"));
            System.out.print(result.err());
            return result.exitValue() == 0;
        } catch (UncheckedIOException _) {
            // Only Linux has unshare.
            return false;
        }
    }

    @Test
    void onlyALeaderThatIsCutOffOrKilledIsReplaced() {
        boolean full = Boolean.getBoolean("canvass.network.full");
        // A long election timeout prevents unplanned elections while other tests run.
        List<String> command = unshare(
                Repository.java(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx128m",
                "-cp", System.getProperty("java.class.path"),
                NetworkFaults.class.getName(), full ? "PT1S" : "PT6S", full ? "PT1M" : "PT2S");
        command.addAll(Repository.application());

        Shell.Result result = Shell.run(folder, Duration.ofMinutes(15), command);

        System.out.print(result.out());
        assertThat(result.exitValue()).as("%s", result.err()).isZero();
    }

    private static List<String> unshare(String... command) {
        List<String> line = new ArrayList<>(List.of("unshare", "--net", "--mount-proc", "--pid", "--fork", "--kill-child"));
        if (!"root".equals(System.getProperty("user.name"))) {
            line.add("--map-root-user");
        }
        line.addAll(List.of(command));
        return line;
    }
}
