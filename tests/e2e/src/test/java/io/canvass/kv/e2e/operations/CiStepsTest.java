package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** How {@code .ci/run} judges its steps. */
class CiStepsTest {
    @TempDir
    private Path folder;

    @Test
    void aFailureEndsItsStepButHidesNoOther() throws IOException {
        Shell.Result result = run("broken() { false; echo continued; }; step broken; step true");

        assertThat(result.out()).containsPattern("FAILED .* broken\npassed .* true").doesNotContain("continued");
        assertThat(result.exitValue()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "STRICT=, 0", "STRICT=yes, 1", "STRICT=yes CANVASS_MAY_SKIP=other, 1", "STRICT=yes CANVASS_MAY_SKIP=root, 0"
    })
    void aSkipIsReportedAndFailsAStrictRun(String settings, int status) throws IOException {
        Shell.Result result = run(settings + "; lacking() { echo '  SKIPPED: no root'; }; step lacking");

        assertThat(result.out()).contains(" lacking\nSKIPPED: no root\nTotal");
        assertThat(result.exitValue()).isEqualTo(status);
    }

    private Shell.Result run(String steps) throws IOException {
        Files.createSymbolicLink(folder.resolve(".ci"), Repository.root().resolve(".ci"));
        String script = "set -euo pipefail; . .ci/steps.sh; " + steps + "; finish; all_passed";
        return Shell.run(folder, Duration.ofMinutes(1),
                List.of("env", "-i", "PATH=" + System.getenv("PATH"), "bash", "-c", script));
    }
}
