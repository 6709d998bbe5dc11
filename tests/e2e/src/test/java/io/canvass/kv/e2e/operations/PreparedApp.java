package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests {@code bin/lib/prepare-app}. The JVM silently ignores a startup cache that does not match the jar. */
@Tag("long")
@Tag("alone")
class PreparedApp {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir
    private Path folder;

    @Test
    void theCacheOfACopiedCheckoutIsRebuilt() throws IOException {
        Path jar = Files.copy(Repository.jar(), folder.resolve("service.jar"));
        Path prepared = prepare(jar);
        assertThat(usesCache(prepared)).as("the cache when it is new").isTrue();

        Path copy = Files.createDirectory(folder.resolve("copy"));
        Files.copy(jar, copy.resolve("service.jar"));
        Path app = copy.resolve(prepared.getFileName());
        FileSystemUtils.copyRecursively(prepared, app);
        // Copying a checkout changes the modification time.
        Files.setLastModifiedTime(app.resolve("canvass.jar"), FileTime.from(Instant.now()));
        assertThat(usesCache(app)).as("the cache of the copy").isFalse();

        assertThat(prepare(copy.resolve("service.jar"))).isEqualTo(app);
        assertThat(usesCache(app)).as("the cache of the copy once it is prepared").isTrue();
    }

    private static Path prepare(Path jar) {
        List<String> command = new ArrayList<>(List.of(
                Repository.root().resolve("bin/lib/prepare-app").toString(), Repository.java(), jar.toString()));
        command.addAll(Repository.jvmFlags());
        Shell.Result prepared = Shell.run(Repository.root(), LIMIT, command);
        assertThat(prepared.exitValue()).as("%s", prepared).isZero();
        return Path.of(prepared.out().strip());
    }

    private static boolean usesCache(Path app) {
        List<String> command = new ArrayList<>(List.of(Repository.java(), Repository.sharedFlags(), "-XX:-UseG1GC"));
        command.addAll(Repository.jvmFlags());
        command.addAll(List.of("-XX:AOTMode=on", "-XX:AOTCache=" + app.resolve("canvass.aot"), "-cp",
                app.resolve("canvass.jar").toString(), "-version"));
        return Shell.run(Repository.root(), LIMIT, command).exitValue() == 0;
    }
}
