package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs sections of the manual as they are written, on hosts with a real systemd. The scenarios in {@code hosts} name
 * the sections, and put faults and checks between them.
 *
 * <p>The hosts need all rights of root, which CI takes from the other tests. So {@code scripts/test-hosts} runs this class
 * by its name.
 */
@Timeout(3600)
@Tag("full")
class InstalledCluster {
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final Pattern SECTION = Pattern.compile("<!-- run (\\S+) (#+ .+) -->");

    @TempDir
    private Path folder;

    @Test
    void theManualLeadsFromTheArchiveThroughTheWorstDay() throws IOException {
        follow("checks.md", "worst-day.md");
    }

    @Test
    @Tag("long")
    void theOtherRunbooksWork() throws IOException {
        follow("runbooks.md");
    }

    /** The earlier release gets its own launchers and unit. {@code -Dcanvass.old-archive} names one that is built. */
    @Test
    @Tag("long")
    void aClusterOutlivesUpgradesFullDisksAndItsFirstToken() throws IOException {
        String script = """
                commit=$(tail -n 1 tests/releases.txt)
                if [ -z "$2" ]; then
                    git archive --prefix=old/ "$commit" | tar -x -C "$1"
                    set -- "$1" "$(CANVASS_JAR=$(bin/lib/released-jar "$commit") "$1/old/bin/archive" --quick)"
                fi
                cp "$2" "$1/old.tar.gz"
                """;
        Shell.Result old = Shell.run(Repository.root(), LIMIT,
                List.of("bash", "-ec", script, "-", folder.toString(), System.getProperty("canvass.old-archive", "")));
        assertThat(old.exitValue()).as("%s", old).isZero();
        follow("lifecycle.md");
    }

    private void follow(String... scenarios) throws IOException {
        StringBuilder document = new StringBuilder(read(SecuredClusterIT.HOSTS.resolve("functions.md")));
        for (String scenario : scenarios) {
            document.append(SECTION.matcher(read(SecuredClusterIT.HOSTS.resolve(scenario)))
                    .replaceAll(found -> Matcher.quoteReplacement(section(found.group(1), found.group(2)))));
        }
        Shell.Result root = Shell.run(Repository.root(), LIMIT, List.of("scripts/lib/host-root"));
        assertThat(root.exitValue()).as("%s", root).isZero();
        SecuredClusterIT.provideArchive(folder);
        List<String> shell =
                Namespaces.unshare(
                        SecuredClusterIT.HOSTS.resolve("enter").toString(), root.out().strip(), "bash", "-e");
        ConsoleSession.parse(document.toString()).check(shell, folder, LIMIT, UnaryOperator.identity());
    }

    /** Ends at the next heading. It interrupts the scenario's own session. */
    private static String section(String page, String heading) {
        Matcher found = Pattern.compile("(?ms)^" + Pattern.quote(heading) + "\n(.*?)(?=^#+ |\\z)")
                .matcher(read(Repository.root().resolve("docs").resolve(page)));
        assertThat(found.find()).as("%s has the heading %s", page, heading).isTrue();
        assertThat(ConsoleSession.parse(found.group(1)).steps()).as("the commands of %s in %s", heading, page)
                .isNotEmpty();
        return "<!-- /session -->\n" + found.group(1) + "<!-- session -->";
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
