package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the examples of the README and the quick start in a shell, on a new cluster. */
@Tag("gate")
@Order(0)
@Timeout(300)
@ExtendWith(SharedCluster.WithDefaultLog.class)
public class Readme {
    private final LocalCluster cluster;

    Readme(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void everyCommandOfTheReadmePrintsWhatTheReadmeShows(@TempDir Path folder) throws IOException {
        // The quick start comes first, because it shows the revisions of a new cluster.
        String readme = Files.readString(Repository.root().resolve("docs/getting-started.md"))
                + Files.readString(Repository.root().resolve("README.md"));
        ConsoleSession session = ConsoleSession.parse(cluster.withOurPorts(readme));
        assertThat(session.steps()).as("commands in the README").hasSizeGreaterThan(5);
        session.check(folder, Duration.ofMinutes(2), UnaryOperator.identity());
    }
}
