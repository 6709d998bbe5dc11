package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** How {@code .ci/run} judges its steps, and shares the machine. */
@Tag("full")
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

    @ParameterizedTest
    @CsvSource({
        "OtherTest, 15.0, false", "OtherTest, 15.1, true", "OtherTest, 1200, true", "GuaranteesIT, 99, false",
        "GuaranteesIT$Nested, 99, false", "ReleasedNamesTest, 99, false", "SignInIT, 99, true", "NamesTest, 99, true"
    })
    void aSlowClassThatTestsNoPromiseIsNamedAndFailsNothing(String name, String seconds, boolean named)
            throws IOException {
        Files.createSymbolicLink(folder.resolve("docs"), Repository.root().resolve("docs"));
        Path reports = Files.createDirectories(folder.resolve("m/target/surefire-reports"));
        String report = "<testsuite name=\"p.%s\" time=\"%s\" tests=\"%d\" skipped=\"0\">";
        Files.writeString(reports.resolve("TEST-class.xml"), report.formatted(name, seconds, 1));
        Files.writeString(reports.resolve("TEST-suite.xml"), report.formatted("SuiteIT", "999", 0));

        Shell.Result result = run("gate_step touch -t 200001010000 $TIER_BEGUN");

        assertThat(result.out().lines().filter(line -> line.startsWith("SLOW: ")))
                .hasSize(named ? 1 : 0).allMatch(line -> line.contains(" s in p." + name + ". "));
        assertThat(result.exitValue()).isZero();
    }

    @Test
    void aSecondRunSaysThatItWaitsAndBeginsAfterTheFirst() throws IOException {
        Shell.Result result = run("""
                first() {
                    env -u CANVASS_CI_LOCK bash -c '. .ci/steps.sh; with_lock lock echo second' >>log &
                    until grep -qs Waiting log; do sleep 0.05; done
                    flock -n lock true || echo first >>log
                }
                (with_lock lock first)
                until grep -q second log; do sleep 0.05; done
                cat log""");

        assertThat(result.out()).containsPattern("^Another .ci/run .* Waiting .*\nfirst\nsecond\n");
    }

    @Test
    void aNestedRunDoesNotWait() throws IOException {
        assertThat(run("with_lock lock bash -c '. .ci/steps.sh; with_lock lock echo nested'").out())
                .startsWith("nested\n");
    }

    @Test
    void aProgramThatIsLeftBehindDoesNotHoldTheLock() throws IOException {
        Shell.Result result = run("""
                (with_lock lock step sh -c 'sleep 99 >/dev/null 2>&1 & echo $! >left')
                flock -n lock echo free || true
                kill "$(cat left)\"""");

        assertThat(result.out()).contains("\nfree\n");
        assertThat(result.exitValue()).isZero();
    }

    @Test
    void anErrorEndsARunThatHoldsTheLock() throws IOException {
        Shell.Result result = run("broken() { false; echo continued; }; with_lock lock broken");

        assertThat(result.out()).isEmpty();
        assertThat(result.exitValue()).isEqualTo(1);
    }

    private Shell.Result run(String steps) throws IOException {
        Files.createSymbolicLink(folder.resolve(".ci"), Repository.root().resolve(".ci"));
        String script = "set -euo pipefail; . .ci/steps.sh; " + steps + "; finish; all_passed";
        return Shell.run(folder, Duration.ofMinutes(1),
                List.of("env", "-i", "PATH=" + System.getenv("PATH"), "bash", "-c", script));
    }
}
