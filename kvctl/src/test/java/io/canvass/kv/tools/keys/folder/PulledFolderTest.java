package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

@Tag("full")
class PulledFolderTest {
    private static final PullPlan.Options OPTIONS = new PullPlan.Options(false, false, false, List.of());
    private static final int FILES = 20;

    @TempDir
    private Path top;

    private Path root;
    private final List<String> warnings = new ArrayList<>();
    private String copies = "";

    @BeforeEach
    void create() throws IOException {
        root = Files.createDirectory(top.resolve("config"));
    }

    @Test
    void aReaderNeverGetsAnOlderFileAfterANewerOne() throws Exception {
        pull(round(0));
        FutureTask<Boolean> writer = new FutureTask<>(() -> {
            for (int round = 1; round <= 10; round++) {
                pull(round(round));
            }
            return true;
        });
        Thread.ofPlatform().start(writer);
        int newest = 0;
        for (int i = 0; !writer.isDone(); i++) {
            int round = Integer.parseInt(Files.readString(root.resolve("d" + i % 3 + "/f" + i % FILES)));
            assertThat(round).isGreaterThanOrEqualTo(newest);
            newest = round;
            // A round's own file exists from its instant until that of the next round.
            if (!Files.exists(root.resolve("only-" + round))) {
                assertThat(Integer.parseInt(Files.readString(root.resolve("d0/f0")))).isGreaterThan(round);
            }
        }
        assertThat(writer.get()).isTrue();
    }

    private static Map<String, String> round(int round) {
        Map<String, String> files = new HashMap<>(Map.of("only-" + round, ""));
        for (int i = 0; i < 3 * FILES; i++) {
            files.put("d" + i % 3 + "/f" + i % FILES, Integer.toString(round));
        }
        return files;
    }

    @Test
    void aResolvedCopyStaysUntilTheSecondUpdateAfterIt() throws Exception {
        pullWithCopies(Map.of("a", "1", "b", "1"));
        Path copy = root.resolve(".kvctl/current").toRealPath();
        pull(Map.of("a", "2"));
        pull(Map.of("a", "2"));
        assertThat(copy.resolve("a")).hasContent("1");
        assertThat(copy.resolve("b")).hasContent("1");
        assertThat(followingLinks("a")).containsExactly("2", "2");
        pull(Map.of("a", "3"));
        assertThat(copy).doesNotExist();
    }

    @Test
    void theCopiesCanBeElsewhereOrNowhere() throws Exception {
        copies = Files.createDirectory(top.resolve("volume")).toString();
        pull(Map.of("a", "1"));
        assertThat(root.resolve(".kvctl/current")).startsWith(Path.of(copies));
        copies = CurrentCopy.NONE;
        pull(Map.of("a", "2"));
        assertThat(followingLinks("a")).containsExactly("2");
        assertThat(top.toFile().list()).containsOnly("config", "volume");
        assertThat(top.resolve("volume")).isEmptyDirectory();
        assertThat(warnings).isEmpty();
    }

    /** An earlier release removed only the link. */
    @Test
    void copiesBesideTheFolderThatNoLinkLeadsToAreDeleted() throws Exception {
        pullWithCopies(Map.of("a", "1"));
        Files.delete(root.resolve(".kvctl/current"));
        pull(Map.of("a", "1"));
        assertThat(top.toFile().list()).containsOnly("config");
    }

    @Test
    void theCopiesOfAnotherFolderAreNeverDeleted() throws Exception {
        pullWithCopies(Map.of("a", "1"));
        Path theirs = root.resolve(".kvctl/current").toRealPath();
        root = Files.createDirectory(top.resolve("duplicate"));
        link(".kvctl/current", theirs.toString());
        copies = CurrentCopy.NONE;
        pull(Map.of("a", "2"));
        assertThat(theirs.resolve("a")).hasContent("1");
    }

    /** No file can get the group -1, so this also fails for root. */
    @ParameterizedTest
    @CsvSource({"640, rw-------", "664, rw-r--r--", "751, rwx--x--x"})
    void aFileThatCannotKeepItsGroupGivesTheNewGroupNoMoreThanOthers(String mode, String expected) throws Exception {
        Path file = Files.createFile(root.resolve("a"));
        Map<String, Object> known = new HashMap<>(Files.readAttributes(file, "unix:uid,gid,isDirectory"));
        known.put("mode", Integer.parseInt(mode, 8));
        new FileTree.Access(Map.of("a", known)).grant("a", file);
        assertThat((int) Files.getAttribute(file, "unix:mode") & 0777).isEqualTo(known.get("mode"));
        known.put("gid", -1);
        new FileTree.Access(Map.of("a", known)).grant("a", file);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo(expected);
    }

    @Test
    void bothCopiesStayInAFolderThatIsNamedAsTheirPlace() throws Exception {
        copies = root.toString();
        pull(Map.of("a", "1"));
        Path first = root.toRealPath().relativize(root.resolve(".kvctl/current").toRealPath());
        pull(Map.of("a", "2"));

        Path mounted = Files.move(root, Files.createDirectory(top.resolve("container")).resolve("mounted"));
        assertThat(mounted.resolve(".kvctl/current/a")).hasContent("2");
        assertThat(mounted.resolve(first).resolve("a")).hasContent("1");
        assertThat(warnings).isEmpty();
    }

    /** A mount point gets the same layout. */
    @Test
    void withoutAPlaceBesideItTheFolderKeepsOnlyTheCurrentCopy() throws Exception {
        pullWithCopies(Map.of("a", "0"));
        Path beside = root.resolve(".kvctl/current/..").toRealPath();
        FileSystemUtils.deleteRecursively(beside);
        Files.createFile(beside);
        pull(Map.of("a", "1", "secret", "1"));
        pull(Map.of("a", "2"));
        assertThat(followingLinks("a")).containsOnly("2");
        assertThat(followingLinks("secret")).isEmpty();
        assertThat(warnings).isEmpty();

        root = Files.move(root, Files.createDirectory(top.resolve("container")).resolve("mounted"));
        assertThat(root.resolve(".kvctl/current/a")).startsWith(root).hasContent("2");
        pull(Map.of("a", "2"));
        assertOnly("a", "2");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void noCopyLeavesAMountPoint() throws IOException {
        assertThat(new CurrentCopy("", warnings::add).places(Path.of("/dev"))).containsExactly(Path.of("/dev/.kvctl"));
    }

    @Test
    void aCopyThatCannotBeWrittenStopsNoUpdateAndLeavesNoOldLink() throws Exception {
        pullWithCopies(Map.of("a", "1"));
        copies = Files.createFile(top.resolve("file")).toString();
        pull(Map.of("a", "2"));
        assertThat(followingLinks("a")).containsExactly("2");
        assertThat(warnings.getFirst()).contains(".kvctl/current has no target");
        copies = "";
        pull(Map.of("a", "3"));
        assertOnly("a", "3");
    }

    private List<String> followingLinks(String name) throws IOException {
        try (Stream<Path> all = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
            return all.filter(file -> file.endsWith(name)).map(file -> contentOf(file.toFile())).toList();
        }
    }

    @Test
    void aWalkFindsEachFileOnceAndNoOldContent() throws Exception {
        pullWithCopies(Map.of("a", "value 1", "eu/secret", "value 1"));
        pull(Map.of("a", "value 2"));
        assertOnly("a", "value 2");
    }

    /** The earlier release was killed just before or after its switch. */
    @ParameterizedTest
    @ValueSource(strings = {"2.before", "2"})
    void theFolderOfAnEarlierReleaseKeepsOnlyTheCurrentCopyInside(String target) throws Exception {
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

        for (String value : List.of("value 3", "value 4", "value 5")) {
            pull(Map.of("a", value));
            assertThat(root.toFile().list()).containsOnly(".kvctl", "a");
            assertThat(followingLinks("a")).as("the file, the copy and its link").containsExactly(value, value, value);
            assertThat(root.resolve("..").toFile().list()).containsOnly("config");
            // A container that mounts only the folder sees it under another path.
            root = Files.move(root, Files.createDirectory(top.resolve(value)).resolve("config"));
            assertThat(root.resolve(".kvctl/current/a")).startsWith(root).hasContent(value);
        }

        Files.delete(root.resolve(".kvctl/inside"));
        pull(Map.of("a", "value 6"));
        assertOnly("a", "value 6");

        for (String option : List.of(CurrentCopy.NONE, "")) {
            copies = option;
            pull(Map.of("a", "value 7"));
            assertThat(followingLinks("a")).containsExactly("value 7");
            assertThat(root.resolve("..").toFile().list()).containsOnly("config");
        }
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
        pullWithCopies(Map.of("a", "value 1"));
        try (PulledFolder folder = new PulledFolder(root, new CurrentCopy(copies, warnings::add))) {
            Map<String, Bytes> files = Map.of("b", Bytes.ofUtf8("value 2"), "c/d", Bytes.ofUtf8("value 2"));
            PullPlan plan = new PullPlan(folder, files, OPTIONS);
            Path obstacle = Files.createFile(root.resolve("c"));
            assertThatThrownBy(() -> folder.update(files, plan.changed)).isInstanceOf(IOException.class);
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

    /** Leaves the folder as an earlier release did by default. Later pulls have no option. */
    private void pullWithCopies(Map<String, String> texts) throws IOException {
        copies = top.toString();
        pull(texts);
        copies = "";
    }

    private void pull(Map<String, String> texts) throws IOException {
        Map<String, Bytes> files = new HashMap<>();
        texts.forEach((name, text) -> files.put(name, Bytes.ofUtf8(text)));
        try (PulledFolder folder = new PulledFolder(root, new CurrentCopy(copies, warnings::add))) {
            folder.update(files, new PullPlan(folder, files, OPTIONS).changed);
            folder.keep(files);
        }
    }
}
