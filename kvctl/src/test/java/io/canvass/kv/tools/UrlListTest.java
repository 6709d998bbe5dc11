package io.canvass.kv.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The commands that talk to one node accept a list of nodes, as {@code get} and {@code put} do. */
class UrlListTest {
    private static final String PROBE = "GET /readyz";

    private final String down = "http://127.0.0.1:" + Ports.next();
    private final StringWriter text = new StringWriter();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "status, GET /v1/cluster",
        "member remove kv-3, DELETE /v1/cluster/members/kv-3",
        "preflight --replicas 3 --version 1.0.0, GET /v1/cluster",
        "snapshot save FILE, GET /v1/snapshot?consistency=linearizable"
    })
    void theFirstReadyNodeGetsTheRequest(String command, String request) throws IOException {
        try (FakeCluster unready = new FakeCluster().answers(503, "{}"); FakeCluster ready = new FakeCluster()) {
            kvctl(command, down + "," + unready.url() + "," + ready.url());
            assertThat(ready.asked()).as("%s", text).startsWith(PROBE, request);
            assertThat(unready.asked()).containsExactly(PROBE);
        }
    }

    @Test
    void withoutAReadyNodeTheFirstThatAnswersGetsTheRequest() throws IOException {
        try (FakeCluster first = new FakeCluster().answers(503, "{}"); FakeCluster second = new FakeCluster().answers(503, "{}")) {
            kvctl("status", down + "," + first.url() + "," + second.url());
            assertThat(first.asked()).as("%s", text).containsExactly(PROBE, "GET /v1/cluster");
            assertThat(second.asked()).containsExactly(PROBE);
        }
    }

    @Test
    void noChangeIsSentIfNoNodeAnswers() throws IOException {
        try (FakeCluster broken = new FakeCluster().hangsUp()) {
            assertThat(kvctl("member remove kv-3", down + "," + broken.url())).as("%s", text).isEqualTo(ExitStatus.UNAVAILABLE);
            assertThat(text.toString()).contains(down, broken.url());
            assertThat(broken.asked()).containsOnly(PROBE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {",", "DOWN,kv-2", "DOWN,,DOWN"})
    void anInvalidListIsAUsageError(String list) {
        assertThat(kvctl("status", list.replace("DOWN", down))).as("%s", text).isEqualTo(ExitStatus.USAGE);
    }

    private int kvctl(String command, String urls) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.replaceAll(word -> word.equals("FILE") ? folder.resolve("snapshot").toString() : word);
        words.add("--url=" + urls);
        PrintWriter out = new PrintWriter(text, true);
        return Kvctl.run(out, out, words.toArray(String[]::new));
    }
}
