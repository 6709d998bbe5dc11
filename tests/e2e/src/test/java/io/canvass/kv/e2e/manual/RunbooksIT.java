package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the runbooks' curl commands against a node with authentication, in a shell set up as in docs/runbooks/README.md.
 * {@link InstalledCluster} runs the other commands.
 */
@Timeout(300)
@Tag("full")
class RunbooksIT {
    private static final String ADMIN = "the-first-admin-of-this-cluster-0123456789";
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Path PAGES = Repository.root().resolve("docs/runbooks");
    /** Matches read-only commands: curl -s with one URL. */
    private static final Pattern LOOKS = Pattern.compile("(?:\\$ |`)(curl -s localhost:808[123]/[^\\s`|]+)");
    private static final Pattern ANY = Pattern.compile("(?:\\$ |`)curl ");
    private static final String STATUS = " -o /dev/null -w '%{http_code}\\n'";

    @RegisterExtension
    private final LocalCluster cluster =
            LocalCluster.of(1, "--kv.security.authentication=true", "--kv.security.admin-token-file=" + adminFile());

    @TempDir
    private Path folder;

    private static Path adminFile() {
        try {
            Path file = Files.createTempFile("canvass-admin-", ".token");
            file.toFile().deleteOnExit();
            return Files.writeString(file, ADMIN + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void everyReadOnlyCommandWorksInAPreparedShell() throws IOException {
        assertEachPageSaysWhereTheShellIsPrepared();
        List<String> lines;
        try (Stream<Path> pages = Files.list(PAGES)) {
            lines = pages.flatMap(page -> LOOKS.matcher(text(page)).results().map(found -> found.group(1))).distinct().toList();
        }
        assertThat(lines).hasSizeGreaterThan(4);
        Path token = Files.writeString(folder.resolve("admin-token"), ADMIN + "\n");
        String prepared = preparation().replace("cluster/admin/admin-token", token.toString());
        for (String line : lines) {
            assertThat(statusOf(line, "")).as("authentication is required: %s", line).isEqualTo("401");
            assertThat(statusOf(line, prepared)).as(line).isIn("200", "404", "503");
        }
    }

    /** An operator who opens any runbook must be able to find out how to authenticate. */
    private static void assertEachPageSaysWhereTheShellIsPrepared() throws IOException {
        try (Stream<Path> pages = Files.list(PAGES)) {
            assertThat(pages.filter(page -> !page.endsWith("README.md")).filter(page -> ANY.matcher(text(page)).find()))
                    .hasSizeGreaterThan(1)
                    .allMatch(page -> text(page).contains("](README.md#with-authentication-or-tls)"));
        }
    }

    private static String preparation() {
        Matcher block = Pattern.compile("(?s)## With authentication or TLS\n.*?```bash\n(.*?)```").matcher(text(PAGES.resolve("README.md")));
        assertThat(block.find()).isTrue();
        return block.group(1);
    }

    private String statusOf(String line, String prepared) {
        String command = prepared + cluster.withOurPorts(line.replaceFirst(":808[23]/", ":8081/")) + STATUS;
        return Shell.run(folder, LIMIT, List.of("bash", "-c", command)).out().strip();
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
