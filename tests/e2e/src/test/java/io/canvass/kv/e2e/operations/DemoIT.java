package io.canvass.kv.e2e.operations;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@code bin/demo} as a user would. */
@Timeout(600)
@Tag("full")
class DemoIT {
    @TempDir
    private Path folder;

    @Test
    void showsAnElectionWithoutPreVoteNoneWithItAndAFailoverAndThenCleansUp() {
        // A long timeout prevents unplanned elections while other tests run.
        Shell.Result demo = Shell.run(folder, Duration.ofMinutes(8), List.of(
                "env", "CANVASS_JAR=" + Repository.jar(), ClusterScriptIT.quickNodes(), "JAVA_HOME=" + System.getProperty("java.home"),
                "TMPDIR=" + folder, Repository.root().resolve("bin/demo").toString(), "--election-ms", "4000"));

        assertThat(demo.exitValue()).as("%s", demo).isZero();
        assertThat(demo.out()).containsSubsequence("=> The epoch rose", "=> The epoch is unchanged", "=> The first write succeeded");
        assertThat(folder).isEmptyDirectory();
        assertThat(ProcessHandle.allProcesses().map(process -> process.info().commandLine().orElse("")))
                .noneMatch(line -> line.contains(folder.toString()));
    }
}
