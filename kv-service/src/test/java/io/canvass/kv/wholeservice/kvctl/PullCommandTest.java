package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.watch.Hubs;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.keys.folder.FolderInternals;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Put;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.canvass.kv.tools.cli.ExitStatus.DONE;
import static io.canvass.kv.tools.cli.ExitStatus.REFUSED;
import static io.canvass.kv.tools.cli.ExitStatus.USAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

@Tag("full")
class PullCommandTest extends FolderCommands {
    @Test
    void theFolderFollowsThePrefixAndKeepsOtherFiles() throws IOException {
        put("1", "app/a", "app/eu/b", "app/c", "app/d/e", "app/edited", "app/.git/config", "app/shedlock/job", "apple");
        put("", "app/", "app/folder/");
        store.seedLeased(Bytes.ofUtf8("app/instance"), new byte[0]);
        assertThat(pull(DONE, "--copies", top.toString())).contains("5 written", "ShedLock's: 5");
        assertThat(files()).containsOnlyKeys("a", "eu/b", "c", "d/e", "edited");
        assertThat(folder.resolve(".git")).doesNotExist();
        push(DONE, "--check", "--prune");

        write("notes", "mine");
        write("edited", "mine");
        Files.setPosixFilePermissions(folder.resolve("a"), PosixFilePermissions.fromString("rwx------"));
        List.of("app/eu/b", "app/c", "app/d/e", "app/edited").forEach(store::remove);
        put("2", "app/a", "app/c/now", "app/d");
        assertThat(pull(DONE, "--json")).contains("\"written\":3,\"deleted\":3");
        assertThat(files()).isEqualTo(Map.of("a", "2", "c/now", "2", "d", "2", "notes", "mine", "edited", "mine"));
        assertThat(folder.resolve("eu")).doesNotExist();
        for (String name : List.of("a", ".kvctl/current/a")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(name))))
                    .isEqualTo("rwx------");
        }
    }

    @Test
    void byDefaultNoOtherFileHasTheContentOfAPulledOne() throws IOException {
        for (String value : List.of("hunter1", "hunter2", "hunter3")) {
            put(value, "app/a", "app/eu/b");
            pull(DONE, "--", "true");
            try (Stream<Path> all = Files.walk(top)) {
                assertThat(all.filter(Files::isRegularFile).filter(file -> contentOf(file.toFile()).contains("hunter")))
                        .containsOnly(folder.resolve("a"), folder.resolve("eu/b"));
            }
        }
        assertThat(top.toFile().list()).containsOnly("config");
        assertThat(folder.resolve(".kvctl").toFile().list())
                .containsOnly(".gitignore", "lock", "files", "prefix", "accepted");
    }

    @Test
    void aSecondPrefixIsRefusedAndChangesNothing() throws IOException {
        put("1", "app/a", "app/b");
        put("2", "web/b", "web/c");
        pull(DONE);
        assertThat(kvctl(REFUSED, Stream.of("pull", "web", folder.toString(), "--force", "--prune")))
                .contains("has the files of the prefix app/", ".kvctl/prefix");
        assertThat(files()).isEqualTo(Map.of("a", "1", "b", "1"));
        assertThat(kvctl(DONE, Stream.of("pull", "app/", folder.toString()))).contains("2 unchanged");

        Files.delete(folder.resolve(".kvctl/prefix"));
        kvctl(DONE, Stream.of("pull", "web", folder.toString()));
        assertThat(files()).isEqualTo(Map.of("b", "2", "c", "2"));
    }

    @Test
    void aFolderWithoutARecordedPrefixFollowsThatOfTheNextSuccessfulPull() throws IOException {
        put("1", "app/a", "web/mine");
        pull(DONE);
        Files.delete(folder.resolve(".kvctl/prefix"));
        write("mine", "mine");
        assertThat(kvctl(REFUSED, Stream.of("pull", "web", folder.toString()))).contains("mine: it has content");

        assertThat(pull(DONE)).contains("1 unchanged");
        assertThat(kvctl(REFUSED, Stream.of("pull", "web", folder.toString()))).contains("the prefix app/");
    }

    @Test
    void keysThatCannotBeFilesAreNamedAndNothingIsWritten() throws IOException {
        assertThat(pull(REFUSED)).contains("no files under app/");
        put("1", "app/a", "app/a!");
        for (String name : List.of("../out", "x/../../out", "..", ".", "/out", "x//y", "a/b", "x/", "", "n\0",
                "\033[2J", "..\\out", "n".repeat(256), "n/".repeat(510) + "n", "../.ssh/key")) {
            put("1", "app/" + name);
            assertThat(pull(REFUSED)).as(name).contains("cannot be files");
            store.remove("app/" + name);
        }
        store.seed(Bytes.wrap(new byte[] {'a', 'p', 'p', '/', -1}), new byte[0]);
        assertThat(pull(REFUSED)).contains("\"app/\\xff\": the key is not UTF-8");
        try (Stream<Path> all = Files.walk(top)) {
            assertThat(all).containsExactly(top, folder);
        }
    }

    @Test
    void theLongestNamesAreWritten() throws IOException {
        put("1", "app/" + "n".repeat(255), "app/" + ("d".repeat(254) + "/").repeat(3) + "n".repeat(255));
        pull(DONE);
        assertThat(files()).hasSize(2);
        push(DONE, "--check", "--prune");
    }

    @Test
    @Tag("long")
    void aPrefixMayHaveTenThousandKeys() {
        store.applyTogether(IntStream.range(0, FolderInternals.MAX_FILES)
                .mapToObj(i -> Put.newBuilder().setKey(ByteString.copyFromUtf8("app/f" + i)))
                .map(put -> Command.newBuilder().setPut(put).build())
                .toList());
        assertThat(pull(DONE)).contains("10000 written");
        put("1", "app/f0");
        assertThat(push(DONE)).contains("1 to update", "Pushed");
        put("1", "app/more");
        assertThat(pull(REFUSED)).contains("10,000 files");
    }

    @Test
    void nothingIsWrittenThroughALink() throws IOException {
        Path outside = Files.createDirectory(top.resolve("outside"));
        Files.writeString(outside.resolve("b"), "theirs");
        put("1", "app/eu/b", "app/a");
        for (String name : List.of(".kvctl", "eu", "a")) {
            Path target = name.equals("a") ? outside.resolve("b") : outside;
            Path created = Files.createSymbolicLink(folder.resolve(name), target);
            assertThat(pull(REFUSED, "--force")).containsAnyOf("the link " + name, name + ": it already exists");
            Files.delete(created);
        }
        Files.createSymbolicLink(folder.resolve("a"), Path.of("eu/b"));
        write("eu/b", "1");
        pull(DONE);

        Files.move(folder.resolve("eu"), top.resolve("moved"));
        Files.createSymbolicLink(folder.resolve("eu"), top.resolve("moved"));
        List.of("app/eu/b", "app/a").forEach(store::remove);
        put("1", "app/c");
        pull(DONE);
        assertThat(top.resolve("moved/b")).hasContent("1");
        assertThat(outside.toFile().list()).containsExactly("b");
        assertThat(outside.resolve("b")).hasContent("theirs");
    }

    @Test
    void contentThatPullDidNotWriteIsReplacedOnlyByForce() throws IOException {
        put("1", "app/a", "app/b", "app/c/d", "app/e");
        write("a", "mine");
        write("b/x", "mine");
        write("c", "mine");
        assertThat(pull(REFUSED)).contains("a: it has content", "b: it is a folder", "c/d: c is not a folder");
        assertThat(files()).isEqualTo(Map.of("a", "mine", "b/x", "mine", "c", "mine"));

        List.of("app/b", "app/c/d").forEach(store::remove);
        pull(DONE, "--force", "--prune");
        assertThat(files()).isEqualTo(Map.of("a", "1", "b/x", "mine", "c", "mine", "e", "1"));
        write("e", "edited");
        assertThat(pull(REFUSED)).contains("e: it has content");
    }

    @Test
    void inACheckoutOnlyWhatGitCanRestoreIsReplaced() throws Exception {
        for (String name : List.of("a", "local", "removed", ".gitignore")) {
            write(name, "old");
        }
        git("init", "-q");
        git("add", ".");
        git("update-index", "--assume-unchanged", "config/local");
        put("new", "app/a", "app/local", "app/added");
        write("a", "edited");
        write("local", "edited");
        write("untracked", "mine");
        assertThat(pull(REFUSED)).contains("a: it has content", "local: it has content");

        write("a", "old");
        store.remove("app/local");
        pull(DONE);
        assertThat(folder.resolve("removed")).exists();
        pull(DONE, "--prune");
        assertThat(git("status", "--porcelain", "-uall").lines()).containsExactlyInAnyOrder("A  config/.gitignore",
                "AM config/a", "A  config/local", "AD config/removed", "?? config/added", "?? config/untracked");
    }

    @Test
    void aFileThatGitHasConvertedCanBeRestoredToo() throws Exception {
        Files.writeString(top.resolve(".gitattributes"), "lines eol=crlf\nfiltered filter=upper\n");
        git("init", "-q");
        git("config", "filter.upper.clean", "tr a-z A-Z");
        Files.setLastModifiedTime(write("filtered", "old"), FileTime.fromMillis(1_000_000));
        write("lines", "a\r\nb\r\n");
        write("touched", "old");
        commit(".");
        Files.setLastModifiedTime(folder.resolve("lines"), FileTime.fromMillis(1_000_000));
        Files.setLastModifiedTime(folder.resolve("touched"), FileTime.fromMillis(1_000_000));
        put("new", "app/filtered", "app/lines", "app/touched");
        pull(DONE);
        assertThat(files()).isEqualTo(Map.of("filtered", "new", "lines", "new", "touched", "new"));
    }

    @Test
    void theCommandsFailureIsReported() throws IOException {
        put("1", "app/a");
        assertThat(pull(FolderInternals.COMMAND_FAILED, "--", "sh", "-c", "exit 7")).contains("status 7");
        assertThat(pull(FolderInternals.COMMAND_FAILED, "--", top + "/none")).contains("could not be started");
        assertThat(pull(FolderInternals.COMMAND_FAILED, "--command-timeout=1s", "--", "sleep", "600")).contains("exceeded");
        assertThat(files()).isEqualTo(Map.of("a", "1"));
        pull(USAGE, "true");
        pull(USAGE, "--copies", top + "/missing");
        kvctl(USAGE, Stream.of("pull", "app", ""));
    }

    @Test
    void aSinglePullPutsThePreviousFilesAndTheirCopyBack() throws IOException {
        put("1", "app/a", "app/secret");
        pull(DONE, "--copies", top.toString(), "--", "chmod", "600", folder + "/secret");
        Path copy = folder.resolve(".kvctl/current").toRealPath();
        assertThat(Files.getPosixFilePermissions(copy.resolve("secret")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        put("bad", "app/a", "app/b");
        pull(FolderInternals.COMMAND_FAILED, "--", "grep", "-qv", "bad", folder + "/.kvctl/current/a");
        assertThat(files()).isEqualTo(Map.of("a", "1", "secret", "1"));
        assertThat(folder.resolve(".kvctl/current").toRealPath()).isEqualTo(copy);
    }

    /** The command saves the folder as a kill would leave it. */
    @Test
    void theUpdateOfAKilledPullIsTakenBackEvenWhileTheStoreIsDown() throws IOException {
        put("1", "app/a", "app/deleted", "app/repaired");
        pull(DONE);
        store.remove("app/deleted");
        put("bad", "app/a", "app/new/b", "app/repaired");
        pull(DONE, "--", "cp", "-a", folder.toString(), top + "/killed");
        folder = top.resolve("killed");
        write("repaired", "mine");
        CompletableFuture<Void> outage = new CompletableFuture<>();
        store.answerReadsBy(outage::copy);
        pull(ExitStatus.UNAVAILABLE, "--timeout=1");
        outage.complete(null);
        assertThat(files()).isEqualTo(Map.of("a", "1", "deleted", "1", "repaired", "mine"));
        assertThat(folder.resolve(".kvctl/undo")).doesNotExist();
    }

    @Test
    void aWatchOutlastsBadKeysAndCompaction() throws Exception {
        Path runs = Files.createFile(top.resolve("runs"));
        Thread watch = Thread.ofPlatform().start(() -> run(Stream.of("pull", "app", folder.toString(), "--watch",
                "--allow-empty", "--",
                "sh", "-c", "echo $CANVASS_REVISION $(cat \"$0\"/*) >> \"$1\"",
                folder.toString(), runs.toString())));
        try {
            until(() -> output.toString().contains("0 written"));
            put("1", "app/a");
            until(() -> Files.readAllLines(runs).contains("1 1"));

            put("2", "app/../out", "app/a");
            until(() -> output.toString().contains("cannot be files"));
            assertThat(files()).isEqualTo(Map.of("a", "1"));
            store.remove("app/../out");
            until(() -> Files.readAllLines(runs).contains("4 2"));

            // The watch cannot resume before the compaction.
            CompletableFuture<Void> outage = new CompletableFuture<>();
            store.answerReadsBy(outage::copy);
            Hubs.endWatches(server.hub());
            put("3", "app/a", "app/b", "other");
            store.compact(store.revision());
            outage.complete(null);
            until(() -> Files.readAllLines(runs).contains("7 33"));
            List.of("app/a", "app/b").forEach(store::remove);
            until(() -> Files.readAllLines(runs).contains("9"));

            put("4", "app/a");
            assertThat(pull(REFUSED)).contains("Another pull");
        } finally {
            watch.interrupt();
            watch.join();
        }
    }

    /** The command is a program's reload: it fails while the program is down, and on a file that has "bad". */
    private AutoCloseable watchWithReload() {
        String reload = "cd \"$0\" && [ ! -e ../down ] && ! grep -rqsx bad . && echo $(cat a) > ../loaded";
        Thread watch = Thread.ofPlatform().start(() -> run(Stream.of("pull", "--timeout=2",
                "app", folder.toString(), "--watch", "--", "sh", "-c", reload, folder.toString())));
        return () -> {
            watch.interrupt();
            watch.join();
        };
    }

    private void untilLoaded(String text) {
        Path loaded = top.resolve("loaded");
        until(() -> Files.exists(loaded) && Files.readString(loaded).strip().equals(text));
    }

    /** Waits for a pause between two attempts, in which the folder has these files. */
    private void untilPausedWith(Map<String, String> expected) {
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions()
                .until(() -> output.toString().endsWith("at the next change.\n") && files().equals(expected));
    }

    @Test
    void aWatchPutsBackWhatTheCommandAcceptedAndRepeatsIt() throws Exception {
        put("1", "app/a", "app/private/secret");
        pull(DONE, "--", "chmod", "-R", "go=", folder + "/private");
        Path down = Files.createFile(top.resolve("down"));
        store.remove("app/private/secret");
        put("2", "app/a", "app/new/b");
        try (var _ = watchWithReload()) {
            untilPausedWith(Map.of("a", "1", "private/secret", "1"));
            for (String name : List.of("private", "private/secret")) {
                await().ignoreExceptions().until(() -> PosixFilePermissions
                        .toString(Files.getPosixFilePermissions(folder.resolve(name))).endsWith("------"));
            }
            Files.delete(down);
            untilLoaded("2");
            put("bad", "app/a");
            untilPausedWith(Map.of("a", "2", "new/b", "2"));
            put("3", "app/a");
            untilLoaded("3");
        }
    }

    @Test
    void theFirstFilesStayOnlyIfTheCommandAlsoFailsWithoutThem() throws Exception {
        put("bad", "app/a");
        try (var _ = watchWithReload()) {
            untilPausedWith(Map.of());
        }
        folder = top.resolve("second");
        Files.createFile(top.resolve("down"));
        try (var _ = watchWithReload()) {
            untilPausedWith(Map.of("a", "bad"));
            put("1", "app/a");
            untilPausedWith(Map.of("a", "1"));
        }
    }

    @Test
    void aWatchOutlastsAnOutageAtItsStartAnEmptiedPrefixAndALocalEdit() throws Exception {
        put("1", "app/a");
        CompletableFuture<Void> outage = new CompletableFuture<>();
        store.answerReadsBy(outage::copy);
        try (var _ = watchWithReload()) {
            until(() -> output.toString().contains("tried again"));
            outage.complete(null);
            untilLoaded("1");
            store.remove("app/a");
            until(() -> output.toString().contains("no files"));
            assertThat(files()).isEqualTo(Map.of("a", "1"));

            put("1", "app/a", "app/b");
            put("2", "app/a");
            untilLoaded("2");
            write("b", "mine");
            put("3", "app/a");
            untilLoaded("3");
            until(() -> output.toString().contains("local changes: [b]"));
            assertThat(files()).isEqualTo(Map.of("a", "3", "b", "mine"));
        }
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }
}
