package io.canvass.kv.e2e;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the examples of the API guide in a shell. Requires curl and jq. */
@Timeout(300)
@Tag("promise")
class GuideIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** In reading order: each page continues with the data of the previous one. */
    private static final List<String> PAGES =
            List.of("api.md", "api/keys.md", "api/writes.md", "api/leases-and-locks.md", "api/watch.md", "api/recipes.md");

    /** A long timeout prevents unplanned elections, which would change the documented output. */
    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(3, "--kv.raft.election-timeout=3s");

    /** Matches a curl command in a table's second column. */
    private static final Pattern LINE_HERE = Pattern.compile("\\| `((?:printf .*)?curl .*)` \\|$", Pattern.MULTILINE);

    private static final String STATUS_ONLY = """
            $ curl() { command curl -s --max-time 60 -o answer -w '%{http_code}\\n' "$@"; }
            """;

    @TempDir
    private Path folder;

    @Test
    void everyCommandOfTheGuidePrintsWhatTheGuideShows() throws IOException {
        StringBuilder guide = new StringBuilder();
        for (String page : PAGES) {
            guide.append(Files.readString(Repository.root().resolve("docs").resolve(page)));
        }
        ConsoleSession session = session(guide.toString());
        assertThat(session.steps()).as("commands in the guide").hasSizeGreaterThan(80);
        session.check(folder, LIMIT, GuideMasks::masked);
    }

    /** specified-lines.md lists the commands and their required responses. */
    @Test
    void everySpecifiedCommandGetsItsRequiredResponse() throws IOException {
        try (var lines = GuideIT.class.getResourceAsStream("specified-lines.md")) {
            assertThat(lines).isNotNull();
            ConsoleSession session = session(new String(lines.readAllBytes(), StandardCharsets.UTF_8));
            assertThat(session.steps()).hasSizeGreaterThan(14);
            session.check(folder, LIMIT, GuideMasks::masked);
        }
    }

    @Test
    void theCommandsInTheMigrationGuideWork() throws IOException {
        String page = Files.readString(Repository.root().resolve("docs/coming-from.md"));
        List<String> lines = LINE_HERE.matcher(page)
                .results()
                .map(found -> found.group(1).replace("\\|", "|"))
                .toList();
        assertThat(lines).hasSizeGreaterThan(30);
        StringBuilder document = new StringBuilder("<!-- session -->\n```console\n$ node=http://localhost:8081\n" + STATUS_ONLY);
        lines.forEach(line ->
                document.append("$ ").append(line).append(line.startsWith("curl -N ") ? "\n…\n" : "\n2…\n"));
        session(document.append("```\n<!-- /session -->\n").toString()).check(folder, LIMIT, GuideMasks::masked);
    }

    private ConsoleSession session(String document) {
        return ConsoleSession.parse(cluster.withOurPorts(document));
    }
}
