package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class PulledFolderTest {
    private static final PullPlan.Options OPTIONS = new PullPlan.Options(false, false, false, List.of());

    @TempDir
    private Path root;

    @Test
    void aWalkFindsEachFileOnceAndNoOldContent() throws Exception {
        pull(Map.of("a", "value 1", "eu/secret", "value 1"));
        pull(Map.of("a", "value 2"));
        assertOnly("a", "value 2");

        Files.delete(root.resolve(".kvctl/current"));
        pull(Map.of("a", "value 3"));
        assertThat(root.resolve(".kvctl/current")).doesNotExist();
    }

    /** The earlier release was killed just before or after its switch. */
    @ParameterizedTest
    @ValueSource(strings = {"2.before", "2"})
    void theCopiesAndLinksOfAnEarlierReleaseAreRemoved(String target) throws Exception {
        Path state = root.resolve(".kvctl");
        for (String name : Set.of("../same", "1/a", "1/deleted", "1/same", "2.before/a", "2.before/deleted", "2/a",
                "2/new/b", "2/same", "scratch/file")) {
            Files.createDirectories(state.resolve(name).normalize().getParent());
            Files.writeString(state.resolve(name).normalize(), name.matches("2/[an].*") ? "value 2" : "value 1");
        }
        link(".kvctl/current", "1");
        link(".kvctl/switch", target);
        link("a", ".kvctl/switch/a");
        link("deleted", ".kvctl/switch/deleted");
        link("new/b", "../.kvctl/switch/new/b");

        pull(Map.of("a", "value 3"));
        assertOnly("a", "value 3");
    }

    @Test
    void aProgramThatWatchesTheFolderNoticesThatTheCopiesAreRemoved() throws Exception {
        Files.createDirectories(root.resolve(".kvctl/1"));
        try (WatchService watcher = root.getFileSystem().newWatchService()) {
            root.register(watcher, StandardWatchEventKinds.ENTRY_MODIFY);
            pull(Map.of());
            assertThat(watcher.poll(1, TimeUnit.MINUTES)).isNotNull();
        }
    }

    @Test
    void anUpdateThatFailsHalfwayIsTakenBack() throws Exception {
        pull(Map.of("a", "value 1"));
        try (PulledFolder folder = new PulledFolder(root)) {
            Map<String, Bytes> files = Map.of("b", Bytes.ofUtf8("value 2"), "c/d", Bytes.ofUtf8("value 2"));
            PullPlan plan = new PullPlan(folder, files, OPTIONS);
            Path obstacle = Files.createFile(root.resolve("c"));
            assertThatThrownBy(() -> folder.update(files, plan)).isInstanceOf(IOException.class);
            Files.delete(obstacle);
        }
        assertOnly("a", "value 1");
    }

    private void assertOnly(String name, String text) throws IOException {
        assertThat(root.toFile().list()).containsExactlyInAnyOrder(".kvctl", name);
        assertThat(root.resolve(".kvctl").toFile().list()).containsOnly(".gitignore", "lock", "files", "current");
        assertThat(root.resolve(".kvctl/files")).content().hasLineCount(1).doesNotContain("value");
        assertThat(root.resolve(".kvctl/current").resolve(name)).hasContent(text);
        assertThat(Files.isSymbolicLink(root.resolve(name))).isFalse();
    }

    private void link(String name, String target) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.deleteIfExists(root.resolve(name));
        Files.createSymbolicLink(root.resolve(name), Path.of(target));
    }

    private void pull(Map<String, String> texts) throws IOException, InterruptedException {
        Map<String, Bytes> files = new HashMap<>();
        texts.forEach((name, text) -> files.put(name, Bytes.ofUtf8(text)));
        try (PulledFolder folder = new PulledFolder(root)) {
            folder.update(files, new PullPlan(folder, files, OPTIONS));
        }
    }
}
