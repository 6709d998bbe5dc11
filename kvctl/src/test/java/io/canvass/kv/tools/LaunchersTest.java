package io.canvass.kv.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the launchers of the checkout, the archive and the image with a {@code java} that prints its arguments. */
@EnabledOnOs(OS.LINUX)
class LaunchersTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath();

    private Path home;

    /** A CI server may put "=" into a folder's name. {@code env} takes such a path for a variable. */
    @BeforeEach
    void install(@TempDir Path folder) throws IOException {
        home = folder.resolve("os=linux");
        Path java = script("runtime/bin/java", "#!/bin/sh\necho \"$LC_ALL\" \"$@\"\n");
        Files.copy(Path.of(System.getProperty("java.home"), "release"), home.resolve("runtime/release"));
        script("app/canvass.jar", "");
        for (String name :
                List.of("bin/kvctl", "bin/canvass", "share/cache.sh", "share/service.sh", "share/install.sh")) {
            script(name, Files.readString(ROOT.resolve("distribution/" + name)));
        }
        script("image", Files.readString(ROOT.resolve("docker/kvctl")).replace("/app/bin/tool-java", java.toString()));
    }

    private Path script(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    @ParameterizedTest
    @CsvSource({
        "snapshot save file, 4", "--context prod snapshot verify file, 4", "restore file, 4", "export, 4",
        "import -, 4", "migrate-etcd copy, 4", "undo app/, 4", "get snapshots/import, 1", "status, 1", "--help, 1"
    })
    void onlyCommandsThatMoveMuchDataGetTheOptimizingCompiler(String command, int level) {
        assertThat(launch(command)).allSatisfy(out -> assertThat(out)
                .contains("/kvctl.options -XX:TieredStopAtLevel=" + level + " ")
                .endsWith(" kvctl " + command + "\n"));
    }

    @Test
    void theJvmGetsAUtf8LocaleAndLearnsTheCallers() {
        assertThat(launch("status")).allSatisfy(out -> assertThat(out).startsWith("C.UTF-8 ").contains(" -Dcanvass.caller.lc-all=POSIX "));
    }

    @ParameterizedTest
    @CsvSource({"run, -XX:AOTCache=", "check, kvctl check-settings"})
    void aNodeStartsWithItsCacheAndWithoutTheEnvironmentsFlags(String command, String argument) throws IOException {
        script("runtime/bin/java", "#!/bin/sh\necho \"[${JAVA_TOOL_OPTIONS:-}]\" \"$@\"\n");
        script("app/canvass.aot", "a cache");
        List<String> words = List.of("env", "JAVA_TOOL_OPTIONS=-Xmx1g", "bin/canvass", command);
        assertThat(Shell.run(home, Duration.ofMinutes(1), words).out())
                .startsWith("[] ")
                .contains(argument, " -Xmx1g ");
    }

    private List<String> launch(String command) {
        return Stream.of(ROOT.resolve("bin/kvctl"), home.resolve("bin/kvctl"), home.resolve("image"))
                .map(launcher -> Shell.run(home, Duration.ofMinutes(1), List.of(
                        "env", "LC_ALL=POSIX", "JAVA_HOME=" + home.resolve("runtime"), "CANVASS_JAR=app/canvass.jar",
                        "KVCTL_URL=http://127.0.0.1:1", "sh", "-c", "\"$0\" " + command, launcher.toString())).out())
                .toList();
    }
}
