package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import static io.canvass.kv.tools.cli.ExitStatus.DONE;
import static io.canvass.kv.tools.cli.ExitStatus.REFUSED;
import static io.canvass.kv.tools.cli.ExitStatus.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

/** {@code undo} takes back pushes that have left the history. */
@Tag("gate")
class KeptFilesTest extends FolderCommands {
    private String undo(int status, String key, long revision, String option) {
        return kvctl(status, Stream.of("undo", key, "--revision=" + revision, "--yes", option));
    }

    private long pushed(String... options) {
        return Long.parseLong(push(DONE, options).replaceFirst("(?s).*Pushed as revision (\\d+).*", "$1"));
    }

    private void compact() {
        store.seedLeased(Bytes.ofUtf8("busy"), new byte[0]);
        store.compact(store.revision());
    }

    private List<String> kept() {
        return store.contents().keySet().stream().filter(key -> key.startsWith(KEPT)).toList();
    }

    @Test
    void aFolderReturnsToEachOfItsPushes() throws IOException {
        NavigableMap<Long, Map<String, String>> states = new TreeMap<>();
        // A dash deletes the file.
        for (String step : List.of("a=1 eu/b=1 same=1", "a=2", "c=1", "eu/b=- c=2", "eu/b=3 a=", "c=-")) {
            for (String file : step.split(" ", -1)) {
                String[] parts = file.split("=", -1);
                if (parts[1].equals("-")) {
                    Files.delete(folder.resolve(parts[0]));
                } else {
                    write(parts[0], parts[1]);
                }
            }
            long revision = pushed("--prune");
            states.put(revision, withoutKept());
        }
        states.pollLastEntry();
        states.reversed().forEach((revision, state) -> {
            compact();
            store.remove("busy");
            if (revision.equals(states.firstKey())) {
                assertThat(undo(DONE, "app/", revision, "--prefix")).contains("files that push has kept");
                assertThat(withoutKept()).isEqualTo(state);
            } else {
                Map<String, String> expected = withoutKept();
                kvctl(DONE, Stream.of("undo", "app/", "--prefix", "--revision=" + revision, "--dry-run", "--json"))
                        .lines().filter(line -> line.contains("\"action\"")).map(JsonMapper.shared()::readTree)
                        .forEach(line -> expected.put(line.path("key").asString(), line.path("to").asString("-")));
                expected.values().removeIf("-"::equals);
                assertThat(expected).isEqualTo(state);
            }
        });
    }

    @Test
    void aVersionThatNoPushHasKeptIsNotGuessed() throws IOException {
        byte[] binary = {-1, 0, -2};
        write("eu/a", binary);
        write("b", "1");
        long good = pushed();
        write("eu/a", "2");
        pushed();
        for (String key : List.of("app/new", "app/b")) {
            put("edited", key);
            compact();
            long before = store.revision();
            assertThat(undo(REFUSED, "app/", good, "--prefix")).contains("no push has kept what " + key);
            assertThat(store.revision()).isEqualTo(before);
        }
        undo(DONE, "app/eu/", good, "--prefix");
        undo(DONE, "app/eu/a", good, "--json");
        folder = top.resolve("copy");
        pull(DONE);
        assertThat(folder.resolve("eu/a")).hasBinaryContent(binary);
        assertThat(folder.resolve("b")).hasContent("edited");

        put("{", KEPT + "other");
        assertThat(undo(REFUSED, "app/eu/a", good, "--json")).contains("was not written by push");
    }

    @Test
    void theLastTenPushesAreKeptUnderALeaseUpToOneMebibyteEach() throws IOException {
        long last = 0;
        for (int i = 0; i < 13; i++) {
            write("a", "version " + i);
            last = pushed();
        }
        assertThat(kept()).hasSize(10).contains(KEPT + last);
        assertThat(store.contents().values()).noneMatch(value -> value.contains("version 1\""));
        assertThat(store.leases(0, 100).leases()).hasSize(10)
                .allMatch(lease -> lease.getTtlMillis() == Duration.ofDays(30).toMillis());

        write("a", new byte[(1 << 20) + 1]);
        long notKept = pushed("--keep=0s");
        assertThat(kept()).doesNotContain(KEPT + notKept);
        write("a", "small");
        assertThat(push(DONE)).contains("Warning: The replaced files are not kept", "1 MiB");
        push(USAGE, "--keep=3651d");
        assertThat(kept()).hasSize(10).contains(KEPT + last);
    }
}
