package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.tools.keys.folder.FolderInternals;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Put;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.tools.cli.ExitStatus.DONE;
import static io.canvass.kv.tools.cli.ExitStatus.REFUSED;
import static io.canvass.kv.tools.cli.ExitStatus.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("gate")
class PushCommandTest extends FolderCommands {
    @Test
    void theDifferencesAreShownAndAppliedInOneRevision() throws IOException {
        put("color: red\n", "app/shop.yaml", "app/same.yaml", "app/old", "apple");
        write("shop.yaml", "color: blue\n");
        write("same.yaml", "color: red\n");
        write("eu/gr\u00fcn +%41.txt", "\033[2J");
        write(".git/config", "x");
        write(".env", "x");
        long before = store.revision();

        assertThat(push(DONE, "--dry-run", "--prune", "--diff=full")).contains(
                "update  app/shop.yaml  (was revision 1",
                ")\n    -1: color: red\n    +1: color: blue\n", "delete  app/old", "Skipped .env",
                "1 to create, 1 to update, 1 to delete, 1 unchanged").doesNotContain("same.yaml", ".git");
        assertThat(push(FolderInternals.DIFFERS, "--check", "--json", "--diff=none").lines()).contains(
                "{\"action\":\"update\",\"key\":\"app/shop.yaml\",\"diff\":[]}",
                "{\"revision\":4,\"pushed\":false,\"undo\":\"\",\"create\":1,\"update\":1,\"delete\":0,\"unchanged\":1}");
        assertThat(store.commands()).isEmpty();

        push(DONE, "--prune");
        assertThat(withoutKept()).isEqualTo(Map.of("app/shop.yaml", "color: blue\n", "app/same.yaml", "color: red\n",
                "app/eu/gr\u00fcn +%41.txt", "\033[2J", "apple", "color: red\n"));
        push(DONE, "--check", "--prune");
        push(DONE, "--prune");
        assertThat(store.contents().keySet()).anyMatch(key -> key.startsWith(RESERVED + "pushes/"));
        assertThat(store.revision()).isEqualTo(before + 2);
    }

    @Test
    void filesKeepTheirBytesThroughAPushAndAPull() throws IOException {
        Map<String, byte[]> contents = Map.of(
                "wide.yaml", "\ufeffa: \u00fc\r\n".getBytes(StandardCharsets.UTF_16LE),
                "old.properties", "a=\u00fc\r\n".getBytes(StandardCharsets.ISO_8859_1),
                "logo.png", new byte[] {(byte) 0x89, 0, '\r', '\n', -1},
                "empty", new byte[0]);
        for (Map.Entry<String, byte[]> file : contents.entrySet()) {
            write(file.getKey(), file.getValue());
        }
        assertThat(push(REFUSED)).contains("old.properties", "Save the file as UTF-8");
        assertThat(push(DONE, "--diff=full", "--unchecked=old.properties"))
                .contains("+1: a: \u00fc", "(binary, 5 bytes)");

        folder = top.resolve("copy");
        pull(DONE);
        contents.forEach((name, content) -> assertThat(folder.resolve(name)).hasBinaryContent(content));
        push(DONE, "--check", "--prune");
    }

    @Test
    void theDefaultOutputHasNoValueAndNamesTheAuthorOfWhatItReplaces() throws IOException {
        for (String key : List.of("app/a.yaml", "app/old")) {
            store.apply(Command.newBuilder()
                    .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8("color: hunter1")))
                    .setAuthorship(Authorship.newBuilder().setAuthor("bob").setTimeMillis(1)).build());
        }
        write("a.yaml", "color: hunter2");
        write("new", "hunter3");
        assertThat(push(DONE, "--dry-run", "--json", "--diff=none")).contains("\"replacedAuthor\":\"bob\"")
                .doesNotContain("hunter");
        assertThat(push(DONE, "--prune")).doesNotContain("hunter")
                .contains("app/a.yaml  (was revision 1 by bob at ", "app/old  (was revision 2 by bob at ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.yml=a: 1\nb: 1\na: 2", "a.yaml=- a", "a.yml=a:\u00a01", "a.json={\"a\":1,\"a\":2}",
        "a.properties=a='{cipher}00'"})
    void aFileThatParsesButCannotBeUsedIsRefusedWithDefaultOptions(String file) throws IOException {
        String name = file.split("=", 2)[0];
        write(name, file.split("=", 2)[1]);
        assertThat(push(REFUSED)).contains(name + ": line ", "--unchecked");
        assertThat(store.commands()).isEmpty();

        push(DONE, "--unchecked=" + name);
        write("other.yml", "a: 1");
        assertThat(push(DONE)).doesNotContain(name);
    }

    @Test
    void theFilesOfOtherProgramsArePushedUnchecked() throws Exception {
        write("build/local", "1");
        write(".env", "A=1");
        write("tasks.yml", "- name: a");
        push(DONE, "--hidden=.env", "--unchecked=tasks.yml");
        assertThat(withoutKept()).containsOnlyKeys("app/build/local", "app/.env", "app/tasks.yml");

        put("1", "app/.git/config", "app/.kvctl/x");
        folder = top.resolve("copy");
        assertThat(pull(DONE, "--hidden=.env", "--hidden=.git", "--hidden=.kvctl")).contains("3 written");
        assertThat(folder.resolve(".env")).hasContent("A=1");
    }

    @Test
    void everyFileThatDoesNotParseIsNamedWithItsLine() throws IOException {
        write("good.yaml", "a: 1");
        write("eu/bad.yaml", "a: 1\n b: 2");
        write("bad.json", "{\n\n,}");
        assertThat(push(REFUSED)).contains("eu/bad.yaml: line 2", "bad.json: line 3", "Nothing was pushed");
        assertThat(push(REFUSED, "--dry-run", "--unchecked=eu/*")).doesNotContain("bad.yaml");
        assertThat(store.commands()).isEmpty();

        push(DONE, "--unchecked=eu/*", "--unchecked=bad.json");
        assertThat(push(DONE, "--check")).contains("Warning: bad.json");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put changed", "put same", "put pruned", "put new", "put other", "lease new",
        "lease changed", "delete changed", "delete same", "delete pruned"})
    void aConcurrentChangeFailsThePushAndIsKept(String change) throws IOException {
        put("old", "app/changed", "app/same", "app/pruned");
        write("changed", "mine");
        write("same", "old");
        write("new", "mine");
        String key = "app/" + change.split(" ", 2)[1];
        afterPreview = () -> {
            switch (change.split(" ", 2)[0]) {
                case "put" -> put("theirs", key);
                case "lease" -> store.seedLeased(Bytes.ofUtf8(key), new byte[0]);
                default -> store.remove(key);
            }
        };
        assertThat(push(FolderInternals.CONFLICT, "--prune")).contains("since revision 3: " + key + ".");
        assertThat(store.revision()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"app/f1", "app/pruned"})
    void aDeletionFailsAPushThatCannotCompareEachKey(String key) throws IOException {
        writeFiles(511, "1");
        push(DONE);
        put("1", "app/pruned");
        write("f0", "2");
        afterPreview = () -> store.remove(key);
        assertThat(push(FolderInternals.CONFLICT, "--prune")).contains(key + ".");
        assertThat(store.contents()).containsEntry("app/f0", "1").doesNotContainKey(key);
    }

    @Test
    void pruningSparesOtherOwnersKeysAndTheirWritesFailNoPush() throws IOException {
        List<String> spared = List.of("app/shedlock/job", "app/eu/shedlock/job", "app/x-shedlock/job", "app/.env");
        spared.forEach(key -> put("2030-01-01T00:00:00.5Z", key));
        put("+12030-01-01T00:00:00Z", "app/x-shedlock/forever");
        put("", "app/folder/", "app/old", "app/../odd");
        store.seedLeased(Bytes.ofUtf8("app/instance"), new byte[0]);
        write(".gitkeep", "");
        Files.createDirectory(folder.resolve("empty"));
        assertThat(push(REFUSED, "--prune")).contains("is empty");

        write("a", "1");
        afterPreview = () -> store.seedLeased(Bytes.ofUtf8("app/instance2"), new byte[0]);
        store.answerWritesBy(() -> {
            put("2030-01-01T00:00:01Z", "app/shedlock/job", "app/eu/shedlock/other");
            return CompletableFuture.completedFuture(store.apply(store.commands().getLast()));
        });
        push(DONE, "--prune");
        assertThat(store.contents().keySet()).containsAll(spared)
                .contains("app/a", "app/folder/", "app/instance", "app/instance2", "app/x-shedlock/forever")
                .doesNotContain("app/old", "app/../odd");

        write("instance", "mine");
        assertThat(push(REFUSED)).contains("app/instance: the key has a lease");
    }

    @Test
    void oneTransactionHolds511NewFilesOr255ChangedOnes() throws IOException {
        writeFiles(512, "1");
        assertThat(push(REFUSED, "--dry-run")).contains("does not fit", "needs 513", "512", "kv.txn.max-ops");
        assertThat(push(REFUSED)).contains("kv.txn.max-ops");
        Files.delete(folder.resolve("f511"));
        push(DONE, "--dry-run");
        assertThat(store.revision()).isZero();
        push(DONE);

        writeFiles(256, "2");
        assertThat(push(REFUSED)).contains("needs 513");
        write("f255", "1");
        afterPreview = () -> store.remove("app/f0");
        push(FolderInternals.CONFLICT);
        put("1", "app/f0");
        afterPreview = () -> {};
        assertThat(push(DONE)).contains("255 to update", "kvctl undo --push").doesNotContain("Warning");
    }

    @Test
    void oneTransactionHoldsTwoMebibytes() throws IOException {
        write("a", new byte[(1536 << 10) + 1]);
        assertThat(push(REFUSED, "--dry-run")).contains("app/a", "kv.value.max-size");
        write("a", new byte[1536 << 10]);
        // The two keys, and the bounds of the compared range.
        int rest = (512 << 10) - "app/a".length() - "app/b".length() - "app/".length() - "app0".length();
        write("b", new byte[rest + 1]);
        assertThat(push(REFUSED)).contains("2097152", "kv.request.max-size");
        assertThat(store.revision()).isZero();

        write("b", new byte[rest]);
        push(DONE);
    }

    @Test
    @Tag("long")
    void aFolderIsReadUpTo64Mebibytes() throws IOException {
        write("a", new byte[FolderInternals.MAX_BYTES]);
        assertThat(push(REFUSED)).contains("does not fit");
        write("b", "1");
        assertThat(push(REFUSED)).contains("64 MiB");
    }

    @Test
    void linksAreFollowedOnlyWithinTheFolder() throws IOException {
        write("..2030/a", "1");
        write(".git/config", "token");
        Files.createSymbolicLink(folder.resolve("..data"), Path.of("..2030"));
        Files.createSymbolicLink(folder.resolve("a"), Path.of("..data/a"));
        Files.writeString(top.resolve("outside"), "token");
        Map<String, String> refusals = Map.of("../outside", "out of the folder", "..", "link", ".git/config", "hidden",
                "missing", "no target", ".", "contains it", "link", "no target");
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of(refusal.getKey()));
            assertThat(push(REFUSED)).contains("link: ", refusal.getValue());
            Files.delete(link);
        }
        push(DONE);
        assertThat(withoutKept()).isEqualTo(Map.of("app/a", "1"));
    }

    @Test
    void badNamesAndArgumentsChangeNothing() throws IOException {
        write("a\033[2J\n", "");
        write("a\\b", "");
        write("shedlock/job", "");
        write(("d".repeat(200) + "/").repeat(5) + "e".repeat(16), "");
        Files.createFile(Path.of(URI.create(folder.toUri() + "%ff")));
        assertThat(push(REFUSED))
                .contains("\"a\\u001b[2J\\n\": ", "backslash", "ShedLock", "1024 bytes", "\"\\xff\": ");
        kvctl(USAGE, Stream.of("push", folder.toString(), ""));
        kvctl(USAGE, Stream.of("push", "", "app/"));
        assertThat(kvctl(REFUSED, Stream.of("push", top + "/none", "app/"))).contains("none: no such file");
        assertThat(store.commands()).isEmpty();
    }

    @Test
    void aFileReplacesAFolderOnlyWithPruning() throws IOException {
        put("1", "app/a/b", "app/c");
        write("a", "2");
        write("c/d", "2");
        assertThat(push(REFUSED)).contains("app/a/b: ", "app/c: ", "--prune");
        push(DONE, "--prune");
        assertThat(withoutKept()).containsOnlyKeys("app/a", "app/c/d");
    }

    private void writeFiles(int count, String text) throws IOException {
        for (int i = 0; i < count; i++) {
            write("f" + i, text);
        }
    }
}
