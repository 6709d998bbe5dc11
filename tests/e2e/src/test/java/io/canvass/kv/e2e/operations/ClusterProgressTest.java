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
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** What {@code bin/cluster up} prints during a build, with a stand-in for Maven. */
@Tag("full")
class ClusterProgressTest {
    @TempDir
    private Path checkout;

    @Test
    void aFailedBuildShowsItsStepAndMavensErrorsAsPlainLines() throws IOException {
        FileSystemUtils.copyRecursively(Repository.root().resolve("bin"), checkout.resolve("bin"));
        Path maven = Files.writeString(checkout.resolve("mvn"), "#!/bin/sh\necho '[INFO] Scanning'\necho '[ERROR] No network'\nexit 1\n");
        Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwx------"));

        Shell.Result up = Shell.run(checkout, Duration.ofMinutes(1), List.of("env", "CANVASS_JAR=", "TERM=xterm",
                "PATH=" + checkout + ":" + System.getenv("PATH"), "JAVA_HOME=" + System.getProperty("java.home"), "bin/cluster", "up"));

        assertThat(up.exitValue()).as("%s", up).isEqualTo(1);
        assertThat(up.out()).isEmpty();
        assertThat(up.err()).startsWith("[1/3] Building")
                .contains("\n[ERROR] No network\n", "target/cluster-build.log")
                .doesNotContain("Scanning", "\r", "\033");
        assertThat(checkout.resolve("target/cluster-build.log")).content().contains("Scanning");
    }
}
