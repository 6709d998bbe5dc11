package io.canvass.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** What the admin calls do when nodes fail. */
class AdminFailuresTest {
    private static final String EXPORT = "{\"export\":1}\n{\"key\":\"a\",\"value\":\"1\"}\n";

    @Test
    void aChangeThatMayHaveArrivedIsNotRepeated() {
        try (FakeNode one = new FakeNode(FakeNode.disconnects());
                FakeNode other = new FakeNode(FakeNode.disconnects());
                CanvassClient client = CanvassClient.of(one.url(), other.url())) {
            CanvassException failure = catchThrowableOfType(CanvassException.class, () -> client.admin().createToken("ci", List.of(), Optional.empty()));
            assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.UNKNOWN);
            assertThat(one.requests().size() + other.requests().size()).isOne();
        }
    }

    @Test
    void aChangeThatWasNotAppliedGoesToTheNextNode() {
        FakeNode.Behaviour behaviour = FakeNode.byOrder(
                FakeNode.answers(503, "{\"type\":\"/problems/draining\",\"outcome\":\"not-applied\"}"),
                FakeNode.answers(200, "{\"leader\":{\"id\":\"kv-2\"}}"));
        try (FakeNode one = new FakeNode(behaviour);
                FakeNode other = new FakeNode(behaviour);
                CanvassClient client = CanvassClient.of(one.url(), other.url())) {
            assertThat(client.admin().transferLeadership()).contains("kv-2");
        }
    }

    @Test
    void anIncompleteDownloadIsRepeatedAtTheNextNode(@TempDir Path folder) {
        FakeNode.Behaviour behaviour = FakeNode.byOrder(FakeNode.answers(200, EXPORT), FakeNode.answers(200, EXPORT + "{\"end\":true,\"count\":1}\n"));
        try (FakeNode one = new FakeNode(behaviour);
                FakeNode other = new FakeNode(behaviour);
                CanvassClient client = CanvassClient.of(one.url(), other.url())) {
            assertThat(client.admin().exportKeys("", folder.resolve("export"))).isOne();
            assertThat(folder.resolve("export")).content().startsWith(EXPORT).endsWith("1}\n");
        }
    }

    @ParameterizedTest
    @CsvSource({"abc, For input string", "10, content-length: 10"})
    void aMalformedOrCutDownloadGoesToEachNodeAndNamesItsFault(String length, String fault, @TempDir Path folder) {
        RawServer.Script script =
                RawServer.sends("HTTP/1.1 200 OK|" + Reply.REQUEST_ID + ": 1|Content-Length: " + length + "||{}$");
        try (RawServer one = new RawServer(script);
                RawServer other = new RawServer(script);
                CanvassClient client = CanvassClient.of(one.url(), other.url())) {
            CanvassException failure =
                    catchThrowableOfType(CanvassException.class, () -> client.admin().backup(folder.resolve("backup")));
            assertThat(failure).isInstanceOf(UnavailableException.class).hasMessageContaining(fault);
            assertThat(failure.outcome()).isEqualTo(CanvassException.Outcome.NOT_APPLIED);
            assertThat(List.of(one.count("GET"), other.count("GET"))).containsOnly(1L);
        }
    }

    @Test
    void aDamagedDownloadLeavesTheEarlierFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("backup"), "earlier");
        try (FakeNode node = new FakeNode(FakeNode.answers(200, "damaged")); CanvassClient client = CanvassClient.of(node.url())) {
            assertThatThrownBy(() -> client.admin().backup(file)).hasMessageContaining("checksum");
        }
        assertThat(file).hasContent("earlier");
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).containsExactly(file);
        }
    }
}
