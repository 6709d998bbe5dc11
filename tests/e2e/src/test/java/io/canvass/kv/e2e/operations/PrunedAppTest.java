package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which folders of earlier jars {@code bin/lib/prepare-app} deletes, with stand-ins for {@code java} and {@code ps}. */
class PrunedAppTest {
    @TempDir
    private Path folder;

    @Test
    void theFolderOfARunningNodeIsKeptHoweverManyProcessesFollow() throws IOException {
        Path used = Files.createDirectory(folder.toRealPath().resolve("canvass-app-1"));
        Path unused = Files.createDirectory(folder.resolve("canvass-app-2"));
        prepare("echo 'java -jar " + used + "/canvass.jar'; seq 1 100000");
        assertThat(used).exists();
        assertThat(unused).doesNotExist();
    }

    @Test
    void everyFolderIsKeptIfPsFails() throws IOException {
        Path old = Files.createDirectory(folder.resolve("canvass-app-1"));
        prepare("exit 1");
        assertThat(old).exists();
    }

    private void prepare(String ps) throws IOException {
        script("ps", ps);
        Path java = script("java", "if [ \"$1\" = -Djarmode=tools ]; then mkdir \"$6\"; fi");
        Path jar = Files.createFile(folder.resolve("canvass.jar"));
        Shell.Result prepared = Shell.run(Repository.root(), Duration.ofMinutes(1), List.of(
                "env", "PATH=" + folder + ":" + System.getenv("PATH"), "bin/lib/prepare-app", java.toString(), jar.toString()));
        assertThat(prepared.exitValue()).as("%s", prepared).isZero();
    }

    private Path script(String name, String body) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + body + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
