package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;

import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class AtomicFolderTest {
    private static final int FILES = 20;

    @TempDir
    private Path root;

    @Test
    void aReaderNeverGetsAnOlderFileAfterANewerOne() throws Exception {
        try (AtomicFolder folder = AtomicFolder.open(root, "app/")) {
            folder.update(round(0), Set.of());
            FutureTask<Boolean> writer = new FutureTask<>(() -> {
                for (int round = 1; round <= 40; round++) {
                    folder.update(round(round), Set.of());
                }
                return true;
            });
            Thread.ofPlatform().start(writer);
            int newest = 0;
            for (int i = 0; !writer.isDone(); i++) {
                int round = read("d" + i % 3 + "/f" + i % FILES);
                assertThat(round).isGreaterThanOrEqualTo(newest);
                newest = round;
                // A round's own file exists from its instant until that of the next round.
                if (!Files.exists(root.resolve("only-" + round))) {
                    assertThat(read("d0/f0")).isGreaterThan(round);
                }
            }
            assertThat(writer.get()).isTrue();
        }
        assertThat(root.resolve(".kvctl").toFile().list()).containsExactlyInAnyOrder(
                ".gitignore", "lock", "prefix", "scratch", "current", "switch", "40", "41", "41.before");
    }

    /** The state is that of a process that was killed just before or after its switch. */
    @ParameterizedTest
    @ValueSource(strings = {"2.before", "2"})
    void theLinksOfAKilledUpdateBecomeFilesAgain(String target) throws Exception {
        Bytes one = Bytes.ofUtf8("1");
        try (AtomicFolder folder = AtomicFolder.open(root, "app/")) {
            folder.update(Map.of("a", one, "deleted", one), Set.of());
        }
        Path state = root.resolve(".kvctl");
        for (String name : Set.of("2.before/a", "2.before/deleted", "2/a", "2/new/b", "scratch/link")) {
            Files.createDirectories(state.resolve(name).getParent());
            Files.writeString(state.resolve(name), name.startsWith("2/") ? "2" : "1");
        }
        link(".kvctl/switch", target);
        link("a", ".kvctl/switch/a");
        link("deleted", ".kvctl/switch/deleted");
        link("new/b", "../.kvctl/switch/new/b");

        try (AtomicFolder folder = AtomicFolder.open(root, "app/")) {
            folder.update(Map.of("a", Bytes.ofUtf8("3")), Set.of());
        }
        assertThat(root.toFile().list()).containsExactlyInAnyOrder(".kvctl", "a");
        assertThat(Files.isSymbolicLink(root.resolve("a"))).isFalse();
        assertThat(read("a")).isEqualTo(3);
    }

    private void link(String name, String target) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.deleteIfExists(root.resolve(name));
        Files.createSymbolicLink(root.resolve(name), Path.of(target));
    }

    private int read(String name) throws IOException {
        return Integer.parseInt(Files.readString(root.resolve(name)));
    }

    private static Map<String, Bytes> round(int round) {
        Map<String, Bytes> files = new HashMap<>(Map.of("only-" + round, Bytes.EMPTY));
        for (int i = 0; i < 3 * FILES; i++) {
            files.put("d" + i % 3 + "/f" + i % FILES, Bytes.ofUtf8(Integer.toString(round)));
        }
        return files;
    }
}
