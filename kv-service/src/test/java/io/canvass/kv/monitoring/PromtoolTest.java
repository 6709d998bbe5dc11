package io.canvass.kv.monitoring;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Checks the alert rules with promtool, if it is installed (Debian package {@code prometheus}). */
@Timeout(120)
@Tag("full")
class PromtoolTest {
    private static final Path MONITORING = monitoring();

    @Test
    void promtoolAcceptsTheRules() throws Exception {
        assertThat(promtool("check", "rules", "alerts.yaml")).contains("SUCCESS: 38 rules found");
    }

    @Test
    void eachRuleFiresOnlyOnItsCause() throws Exception {
        assertThat(promtool("test", "rules", "alerts-test.yaml")).contains("SUCCESS").doesNotContain("FAILED");
    }

    @Test
    void theLossOfTheOnlyClusterIsReportedForLongerThanADay() throws Exception {
        assertThat(promtool("test", "rules", "alerts-long-test.yaml")).contains("SUCCESS").doesNotContain("FAILED");
    }

    @Test
    void aRuleThatDoesNotFireIsNoticed(@TempDir Path spoilt) throws Exception {
        String rules = Files.readString(MONITORING.resolve("alerts.yaml"));
        Files.writeString(spoilt.resolve("alerts.yaml"),
                rules.replace("kv_raft_damaged == 1", "vector(0) == 1").replace("kv_raft_apply_lag > 10000", "vector(0) == 1"));
        // Keeps the file's head and the tests of the two rules.
        Files.writeString(spoilt.resolve("alerts-test.yaml"),
                Arrays.stream(Files.readString(MONITORING.resolve("alerts-test.yaml")).split("(?m)^(?=  - name: )"))
                        .filter(part -> part.contains("rule_files:") || part.matches("(?s)  - name: Canvass(Corrupt|ApplyLag) .*"))
                        .collect(Collectors.joining()));
        Process process = start(spoilt, List.of("test", "rules", "alerts-test.yaml"));
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isNotZero();
        assertThat(output).contains("FAILED", "CanvassCorrupt", "CanvassApplyLag");
    }

    private static String promtool(String... arguments) throws IOException, InterruptedException {
        Process process = start(MONITORING, List.of(arguments));
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
        return output;
    }

    static Process start(Path directory, List<String> arguments) throws IOException {
        Optional<Path> tool = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "promtool"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(tool.isPresent(), "Skipped: promtool is not on the PATH; Debian's package prometheus has it");
        String[] command = new String[arguments.size() + 1];
        command[0] = tool.orElseThrow().toString();
        for (int i = 0; i < arguments.size(); i++) {
            command[i + 1] = arguments.get(i);
        }
        return new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    }

    private static Path monitoring() {
        Path here = Path.of("").toAbsolutePath();
        Path above = here.getParent();
        boolean inModule = above != null && Files.exists(above.resolve("monitoring"));
        return (inModule ? above : here).resolve("monitoring");
    }
}
