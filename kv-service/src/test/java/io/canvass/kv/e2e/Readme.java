package io.canvass.kv.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the examples of the README and the quick start in a shell. No other cluster starts in the first tier. */
@Timeout(300)
class ReadmeIT {
    /** A long timeout prevents unplanned elections, which would change the documented output. */
    @RegisterExtension
    private final LocalCluster cluster =
            LocalCluster.ofRelease(Repository::applicationWithoutCache, (_, _) -> Map.of(), 3, "--kv.raft.election-timeout=5s");

    @TempDir
    private Path folder;

    @Test
    void everyCommandOfTheReadmePrintsWhatTheReadmeShows() throws IOException {
        String readme = Files.readString(Repository.root().resolve("README.md"))
                + Files.readString(Repository.root().resolve("docs/getting-started.md"));
        ConsoleSession session = ConsoleSession.parse(cluster.withOurPorts(readme));
        assertThat(session.steps()).as("commands in the README").hasSizeGreaterThan(5);
        session.check(folder, Duration.ofMinutes(2), UnaryOperator.identity());
    }
}
