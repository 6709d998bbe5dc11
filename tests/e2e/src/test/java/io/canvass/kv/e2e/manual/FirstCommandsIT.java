package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Types the quick start and the README's session into a company's shell, in a clone of the last commit. It builds the
 * clone, and uses the documented ports. Its election timeout is 5 s. No test runs {@code spring-boot:run} or an IDE.
 */
@Tag("full")
@Timeout(1800)
class FirstCommandsIT {
    private static final Duration LIMIT = Duration.ofMinutes(20);

    @Test
    void theyWorkWithAProxyACollectorAndAPrivateCheckout(@TempDir Path folder) throws IOException {
        Shell.Result cloned = Shell.run(folder, LIMIT,
                List.of("sh", "-c", "umask 077 && git clone -q \"$0\" .", Repository.root().toString()));
        assertThat(cloned.exitValue()).as("%s", cloned).isZero();
        String pages = Files.readString(folder.resolve("docs/getting-started.md"))
                + "    bin/kvctl lock nightly -- true\n    bin/cluster down\n    bin/cluster wipe\n"
                + Files.readString(folder.resolve("README.md"));
        // The pages show no output for these commands, so their exit status counts.
        ConsoleSession session = ConsoleSession.parse("<!-- session -->\n" + pages
                .replace("<!-- /session -->", "")
                .replaceAll("(?m)^ {4}(bin/[^#\n]*).*", "```console\n\\$ $1 >&2 || exit\n```"));
        assertThat(session.steps()).filteredOn(step -> step.command().startsWith("bin/cluster up")).hasSize(2);
        List<String> shell = List.of("env", "-u", "CANVASS_JAR", "-u", "CANVASS_TRAIN_SECONDS",
                "http_proxy=http://127.0.0.1:" + Ports.next(), "no_proxy=localhost",
                "JAVA_TOOL_OPTIONS=-XX:+UseZGC -XX:TieredStopAtLevel=1",
                // The quick start relies on its first leader, and other tests share the cores.
                "KV_RAFT_ELECTIONTIMEOUT=5s", "KV_REQUEST_TIMEOUT=30s",
                "sh", "-c", "umask 077 && exec bash \"$@\"", "sh");
        try {
            session.check(shell, folder, LIMIT, UnaryOperator.identity());
        } finally {
            Shell.run(folder, LIMIT, List.of("bin/cluster", "wipe"));
        }
    }
}
