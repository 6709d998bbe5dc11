package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** {@code scripts/check --repeat} in a small repository, with a stand-in for Maven. */
@Tag("full")
class RepeatScriptTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String REPOSITORY = """
            mkdir -p tools m/src/test/java/p m/target/surefire-reports
            cp -R "$1/bin" "$1/scripts" .
            ln -s "$1/.ci" .ci
            cd m/src/test/java/p
            echo 'class OldTest {}' >OldTest.java
            git init -q ../../../../.. && git add . && git -c user.name=t -c user.email=t@t commit -qm Old
            echo 'class NewTest {}' >NewTest.java
            echo '@Test' >InSuite.java
            echo 'class Helper {}' >Helper.java
            printf 'abstract class Base {\\n@Test' >Base.java
            """;
    /** Records its arguments and the script's processes. A report's date must differ from the round's. */
    private static final String MAVEN = """
            #!/bin/bash
            echo "$*" >>calls
            pgrep -P $PPID >processes
            round=$(wc -l <calls)
            report=m/target/surefire-reports/TEST-p.NewTest.xml
            echo '<testsuite name="p.NewTest" time="1" tests="3" skipped="'"${SKIPPED:-0}"'">' >$report
            touch -t 210001010000 $report
            eval "${THEN:-}"
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void createRepository() throws IOException {
        List<String> command = List.of("bash", "-ec", REPOSITORY, "-", Repository.root().toString());
        assertThat(Shell.run(folder, PATIENCE, command).exitValue()).isZero();
        assertThat(Files.writeString(folder.resolve("tools/mvn"), MAVEN).toFile().setExecutable(true)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''             | -Dtest=none,p/NewTest -Dit.test=none,p/InSuite | verify
            HEAD           | -Dtest=none,p/NewTest -Dit.test=none,p/InSuite | verify
            OldTest        | -Dtest=none,p/OldTest -Dit.test=none           | test
            p.OldTest#some | -Dtest=none,p/OldTest#some -Dit.test=none      | test
            """)
    void theChangedOrNamedTestClassesAreRun(String names, String selection, String goal) throws IOException {
        Shell.Result result = repeat("", "--seconds 1 " + names);

        assertThat(result.exitValue()).as("%s", result).isZero();
        assertThat(result.out()).contains("Round 1: 3 tests passed", "NOT RUN: ").doesNotContain("NOT RUN: NewTest");
        assertThat(calls().getFirst()).contains(selection + " ").endsWith(" " + goal);
        awaitNoProcess();
    }

    @Test
    void theFirstFailureEndsTheRepetitions() throws IOException {
        Shell.Result result = repeat("THEN='[ $round -lt 3 ] || { echo Expected 1; false; }'", "--seconds 9999");

        assertThat(result.exitValue()).isEqualTo(1);
        assertThat(result.out()).contains("Round 2: ", "Expected 1");
        assertThat(result.err()).contains("round 3 failed");
        assertThat(calls()).hasSize(3);
        awaitNoProcess();
    }

    @Test
    void aRoundWithoutATestIsAFailure() {
        Shell.Result result = repeat("SKIPPED=3", "");

        assertThat(result.exitValue()).isEqualTo(1);
        assertThat(result.err()).contains("no test ran");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill -TERM $PPID; exec sleep 999", "kill -KILL $PPID"})
    void noProcessOutlivesTheScript(String signal) throws IOException {
        assertThat(repeat("THEN='" + signal + "'", "--seconds 9999").exitValue()).isNotZero();

        awaitNoProcess();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Helper", "Base", "NewTest Missing", "'*'", "--seconds", "--seconds 0", "--second 1"})
    void wrongArgumentsRunNothing(String arguments) {
        assertThat(repeat("", arguments).exitValue()).isEqualTo(2);
        assertThat(folder.resolve("calls")).doesNotExist();
    }

    private Shell.Result repeat(String variables, String arguments) {
        String command = variables + " PATH=$PWD/tools:$PATH scripts/check --repeat --no-build " + arguments;
        return Shell.run(folder, PATIENCE, List.of("bash", "-c", command));
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(folder.resolve("calls"));
    }

    private void awaitNoProcess() throws IOException {
        List<String> processes = Files.readAllLines(folder.resolve("processes"));
        assertThat(processes).as("Maven and a busy loop").hasSizeGreaterThan(1);
        List<String> states = List.of("ps", "-o", "state=", "-p", String.join(",", processes));
        await().atMost(PATIENCE).until(() -> Shell.run(folder, PATIENCE, states).out().matches("[Z\\s]*"));
    }
}
