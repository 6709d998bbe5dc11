package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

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

/** Runs the examples of the API guide in a shell. Requires curl and jq. */
@Timeout(300)
@Tag("gate")
@Order(0)
@ExtendWith(SharedCluster.class)
public class Guide {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** In reading order: each page continues with the data of the previous one. */
    private static final List<String> PAGES = List.of(
            "api/README.md", "api/keys.md", "api/writes.md", "api/retries.md", "api/leases-and-locks.md",
            "api/watch.md", "api/recipes.md");

    private final LocalCluster cluster;

    @TempDir
    private Path folder;

    Guide(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void everyCommandOfTheGuidePrintsWhatTheGuideShows() throws IOException {
        StringBuilder guide = new StringBuilder();
        for (String page : PAGES) {
            guide.append(Files.readString(Repository.root().resolve("docs").resolve(page)));
        }
        ConsoleSession session = ConsoleSession.parse(cluster.withOurPorts(guide.toString()));
        assertThat(session.steps()).as("commands in the guide").hasSizeGreaterThan(80);
        session.check(folder, LIMIT, GuideMasks::masked);
    }
}
