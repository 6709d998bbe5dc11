package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the commands of docs/coming-from.md in a shell, against a new node. Requires curl. */
@Timeout(300)
@Tag("full")
class MigrationGuideIT {
    /** Matches a curl command in a table's second column. */
    private static final Pattern LINE_HERE = Pattern.compile("\\| `((?:printf .*)?curl .*)` \\|$", Pattern.MULTILINE);

    private static final String STATUS_ONLY = """
            $ curl() { command curl -s --max-time 60 -o answer -w '%{http_code}\\n' "$@"; }
            """;

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(1);

    @Test
    void theCommandsInTheMigrationGuideWork(@TempDir Path folder) throws IOException {
        String page = Files.readString(Repository.root().resolve("docs/coming-from.md"));
        List<String> lines = LINE_HERE.matcher(page)
                .results()
                .map(found -> found.group(1).replace("\\|", "|"))
                .toList();
        assertThat(lines).hasSizeGreaterThan(30);
        StringBuilder document = new StringBuilder("<!-- session -->\n```console\n$ node=http://localhost:8081\n" + STATUS_ONLY);
        lines.forEach(line ->
                document.append("$ ").append(line).append(line.startsWith("curl -N ") ? "\n…\n" : "\n2…\n"));
        document.append("```\n<!-- /session -->\n");
        ConsoleSession.parse(cluster.withOurPorts(document.toString())).check(folder, Duration.ofMinutes(3), GuideMasks::masked);
    }
}
