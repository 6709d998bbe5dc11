package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

import io.canvass.kv.e2e.harness.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the commands of specified-lines.md in a shell, against a new node. Requires curl and jq. */
@Timeout(300)
@Tag("full")
class SpecifiedLinesIT {
    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(1);

    @Test
    void everySpecifiedCommandGetsItsRequiredResponse(@TempDir Path folder) throws IOException {
        try (var lines = SpecifiedLinesIT.class.getResourceAsStream("specified-lines.md")) {
            assertThat(lines).isNotNull();
            ConsoleSession session = ConsoleSession.parse(cluster.withOurPorts(new String(lines.readAllBytes(), StandardCharsets.UTF_8)));
            assertThat(session.steps()).hasSizeGreaterThan(14);
            session.check(folder, Duration.ofMinutes(3), GuideMasks::masked);
        }
    }
}
