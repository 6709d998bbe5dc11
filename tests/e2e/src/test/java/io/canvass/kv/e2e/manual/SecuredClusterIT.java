package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the archive without systemd. {@link InstalledCluster} installs it. */
@Timeout(1800)
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the archive is for Linux")
class SecuredClusterIT {
    private static final Duration LIMIT = Duration.ofMinutes(12);
    static final Path HOSTS = Repository.root().resolve("tests/e2e/src/test/resources/hosts");

    @TempDir
    private Path folder;

    @Test
    void theArchiveRunsASecuredClusterOnLoopback() throws IOException {
        String teams = Files.readString(Repository.root().resolve("docs/operate/teams.md"));
        assertThat(ConsoleSession.parse(teams).steps()).isNotEmpty();
        followOnLoopback(Files.readString(HOSTS.resolve("loopback.md")) + teams);
    }

    @Test
    void theLauncherTrainsOnceIfTheCacheDoesNotFit() throws IOException {
        followOnLoopback("""
                <!-- session -->
                ```console
                $ tar -xzf canvass-*.tar.gz
                $ start() {
                >   JAVA_TOOL_OPTIONS='-XX:+UseSerialGC -XX:-UseCompressedOops' canvass/bin/canvass run --server.port=$PORT --kv.peer.port=$PEER_PORT >log 2>&1 &
                >   canvass/bin/kvctl status --url http://127.0.0.1:$PORT --wait 5m >/dev/null
                >   grep -o -m 1 /.cache/canvass/aot /proc/$!/maps
                >   kill $!
                >   wait
                >   sed -n /AOT/p log
                > }
                $ start
                /.cache/canvass/aot
                canvass: The AOT cache does not fit …
                $ start
                /.cache/canvass/aot
                ```
                """);
    }

    /** The trap ends the nodes, also after a timeout. */
    private void followOnLoopback(String document) throws IOException {
        Path cleanup = Files.writeString(folder.resolve("cleanup"), "trap 'kill -KILL $(jobs -p) 2>/dev/null || true; wait' EXIT");
        provideArchive(folder);
        List<String> shell = List.of(
                "env", "-i", "PATH=/usr/bin:/bin", "LANG=C.UTF-8", "HOME=" + folder, "BASH_ENV=" + cleanup,
                "PORT=" + Ports.next(), "PEER_PORT=" + Ports.next(),
                "timeout", LIMIT.minusMinutes(1).toSeconds() + "s", "bash", "-e");
        ConsoleSession.parse(document).check(shell, folder, LIMIT, UnaryOperator.identity());
    }

    /** Puts the archive into the folder. */
    static void provideArchive(Path folder) throws IOException {
        String given = System.getProperty("canvass.archive", "");
        if (given.isEmpty()) {
            Shell.Result built = Shell.run(Repository.root(), LIMIT, List.of(
                    "env", "JAVA_HOME=" + System.getProperty("java.home"), "CANVASS_JAR=" + Repository.jar(), "bin/archive", "--quick", folder.toString()));
            assertThat(built.exitValue()).as("%s", built).isZero();
        } else {
            Files.copy(Path.of(given), folder.resolve("canvass-given.tar.gz"));
        }
    }
}
