package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** When {@code bin/cluster} trains an AOT cache, with a stand-in for {@code java}. */
@Tag("full")
class ClusterCacheTest {
    private static final String JAVA = """
            #!/bin/sh
            case "$*" in
                -Djarmode=tools*) mkdir "$6" ;;
                *"aot.Train "*) echo cache >"$6"; echo "$7 seconds" >>"$JAVA_HOME/trainings" ;;
            esac
            """;

    @TempDir
    private Path folder;

    @Test
    void aCacheIsTrainedOnlyOnRequestAndIsThenUsedWithoutOne() throws IOException {
        Path java = Files.writeString(Files.createDirectory(folder.resolve("bin")).resolve("java"), JAVA);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"25\"\n");
        Files.createFile(folder.resolve("canvass.jar"));

        assertThat(nodeCommand("")).doesNotContain("-XX:AOTCache");
        assertThat(folder.resolve("trainings")).doesNotExist();

        String trained = nodeCommand("24");
        assertThat(trained).contains("-XX:AOTCache");
        assertThat(nodeCommand("")).isEqualTo(trained);
        assertThat(folder.resolve("trainings")).hasContent("24 seconds");
    }

    private String nodeCommand(String trainSeconds) {
        Shell.Result command = Shell.run(Repository.root(), Duration.ofMinutes(1), List.of(
                "env", "CANVASS_TRAIN_SECONDS=" + trainSeconds, "CANVASS_JAR=" + folder.resolve("canvass.jar"),
                "JAVA_HOME=" + folder, "bin/cluster", "command", "--dir", folder.resolve("cluster").toString()));
        assertThat(command.exitValue()).as("%s", command).isZero();
        return command.out();
    }
}
