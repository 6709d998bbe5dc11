package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.node.maintenance.backup.archive.Age;
import io.canvass.kv.node.maintenance.backup.archive.Encrypted;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.service.LocalStore;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs against the real API with the default limits, and prefixes that need conditions. */
@Tag("full")
class UndoCommandTest {
    /** The exit status for keys that have changed since. */
    private static final int CONFLICTS = 5;

    private static TestServer server;
    private LocalStore store;
    private int port;
    private Runnable afterPreview = () -> {};
    private String output = "";

    @TempDir
    private Path folder;

    @TempDir
    private Path work;

    @BeforeAll
    static void start() {
        server = TestServer.start(TestServer.settings("value.max-size=1536KB", "require-precondition-prefixes=create,update,delete"));
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    @BeforeEach
    void reset() {
        store = server.store();
        port = server.port();
        store.reset();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--revision", "--backup"})
    void aPrefixIsPreviewedAndReturnsInOneRevision(String kind) throws Exception {
        put("old", "app/deleted", "app/changed", "app/same", "app0");
        String source = mark(kind);
        store.remove("app/deleted");
        put("new", "app/changed", "app/added\033[2J", "app0");
        long before = store.revision();

        undo(ExitStatus.DONE, "app/", "--prefix", source, "--dry-run", "--yes");
        undo(ExitStatus.REFUSED, "app/", "--prefix", source);
        assertThat(output).contains("app/changed  new -> old", "1 to create, 1 to update, 1 to delete", "--yes").doesNotContain("\033", "app/same");
        assertThat(store.commands()).isEmpty();

        undo(ExitStatus.DONE, "app/", "--prefix", source, "--yes");
        assertThat(store.contents()).isEqualTo(Map.of("app/deleted", "old", "app/changed", "old", "app/same", "old", "app0", "new"));
        undo(ExitStatus.DONE, "app/", "--prefix", source);
        assertThat(store.revision()).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--revision", "--backup"})
    void noLeasedKeyIsRevivedChangedOrDeleted(String kind) throws Exception {
        put("old", "app/color", "app/taken");
        long departed = leased("app/lock/1");
        leased("app/instance");
        String source = mark(kind);
        store.revoke(departed);
        List.of("app/color", "app/instance").forEach(store::remove);
        List.of("app/lock/2", "app/taken").forEach(this::leased);

        undo(ExitStatus.DONE, "app/", "--prefix", source, "--yes");
        assertThat(output).contains("because of a lease: 4 keys");
        assertThat(store.contents()).isEqualTo(Map.of("app/color", "old", "app/lock/2", "", "app/taken", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--revision", "--backup"})
    void noLockOfShedLockIsFreedOrRevived(String kind) throws Exception {
        String past = "2020-01-01T00:00:00.5Z";
        String future = "+12030-01-01T00:00:00Z";
        put(past, "app/shedlock/taken", "app/launch");
        put(future, "app/shedlock/released", "app/shedlock/deleted");
        put("5m", "app/shedlock/default-time");
        String source = mark(kind);
        put(future, "app/shedlock/taken", "app/shedlock/new", "app/x-shedlock/new", "app/launch");
        put(past, "app/shedlock/released");
        put("wrong", "app/shedlock/default-time");
        store.remove("app/shedlock/deleted");

        undo(ExitStatus.DONE, "app/", "--prefix", source, "--yes");
        assertThat(store.contents()).isEqualTo(Map.of(
                "app/shedlock/taken", future, "app/shedlock/new", future, "app/x-shedlock/new", future,
                "app/shedlock/released", past, "app/launch", past, "app/shedlock/default-time", "5m"));
        assertThat(output).contains("shedlock  app/shedlock/taken", "because of ShedLock: 5 keys");
    }

    @Test
    void writesAfterThePreviewSurviveAndTheRestIsUndoneDespiteACompaction() throws Exception {
        put("old", "create", "create-raced", "update", "update-raced", "update-removed");
        String source = mark("--revision");
        List.of("create", "create-raced").forEach(store::remove);
        put("wrong", "update", "update-raced", "update-removed", "delete", "delete-raced", "delete-removed");
        afterPreview = () -> {
            put("theirs", "create-raced", "update-raced", "delete-raced", "unseen");
            List.of("update-removed", "delete-removed").forEach(store::remove);
            store.compact(store.revision());
        };
        loseEveryThirdResult();

        undo(CONFLICTS, "--all", source, "--yes");
        assertThat(output).contains("Changed 3 keys", "after the preview: 5 keys", "conflict  delete-raced");
        assertThat(store.contents()).isEqualTo(Map.of(
                "create", "old", "update", "old", "create-raced", "theirs", "update-raced", "theirs", "delete-raced", "theirs", "unseen", "theirs"));
    }

    @Test
    void optionsKeepTheWritesSinceTheMistake() throws Exception {
        put("old", "a", "b", "c");
        put("wrong", "a", "b", "c");
        put("later", "b", "d");
        store.remove("c");
        undo(ExitStatus.DONE, "--all", "--revision=3", "--keep-after=6", "--yes");
        assertThat(store.contents()).isEqualTo(Map.of("a", "old", "b", "later", "d", "later"));
        undo(ExitStatus.DONE, "--all", "--revision=3", "--only-missing", "--yes", "--json");
        assertThat(output).contains("{\"action\":\"create\",\"key\":\"c\",\"to\":\"old\"}", "\"written\":1", "\"keep\":2");
        assertThat(store.contents()).isEqualTo(Map.of("a", "old", "b", "later", "c", "old", "d", "later"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--revision", "--backup"})
    void binaryKeysOfEveryLengthReturnWithTheLargestValue(String kind) throws Exception {
        byte[] value = new byte[1536 << 10];
        new Random(1).nextBytes(value);
        List<Bytes> keys = Stream.of(1, 1024, 1025, 32_768).map(length -> Bytes.wrap(Arrays.copyOf(new byte[] {-1}, length))).toList();
        keys.forEach(key -> store.seed(key, value));
        put("", "a");
        String source = mark(kind);
        store.remove("a");
        keys.forEach(key -> store.seed(key, new byte[0]));
        for (Bytes key : keys) {
            undo(ExitStatus.DONE, ApiJson.base64url(key.array()), "--base64", source, "--yes");
            assertThat(output).contains("Changed 1 key.");
            assertThat(store.get(key).value().orElseThrow().value()).isEqualTo(Bytes.wrap(value));
        }
        undo(ExitStatus.DONE, "--all", source, "--yes");
        assertThat(output).contains("1 to create, 0 to update, 0 to delete");
    }

    @Test
    void anInterruptedUndoSaysSoAndASecondRunCompletesIt() throws Exception {
        String[] keys = IntStream.range(0, 1300).mapToObj(i -> "app/" + i).toArray(String[]::new);
        put("old", keys);
        put("wrong", keys);
        store.answerWritesBy(() -> store.commands().size() == 1 ? CompletableFuture.completedFuture(applyLast()) : lost());
        undo(ExitStatus.UNKNOWN, "--all", "--revision=1300", "--yes", "--timeout=3");
        assertThat(output).contains("256 of 1300 changes", "--keep-after 2600", "--dry-run lists all");

        loseEveryThirdResult();
        undo(ExitStatus.DONE, "--all", "--revision=1300", "--yes");
        assertThat(output).contains("Changed 1044 keys");
        assertThat(store.contents().values()).hasSize(1300).containsOnly("old");
    }

    @Test
    void aRepeatedUndoKeepsTheDeletionsSinceTheFirst() {
        put("old", "a", "b");
        List.of("a", "b").forEach(store::remove);
        undo(ExitStatus.DONE, "a", "--revision=2", "--yes");
        store.remove("a");

        undo(ExitStatus.DONE, "--all", "--revision=2", "--keep-after=4", "--yes");

        assertThat(store.contents()).containsOnlyKeys("b");
    }

    @Test
    void aKeyWithoutHistoryReturnsUnlessItIsTooLongToAskFor() throws Exception {
        put("old", "k".repeat(1024), "k".repeat(1025));
        String source = mark("--backup");
        store.reset();
        put("new", "other", "other");

        undo(ExitStatus.DONE, "k", "--prefix", source, "--keep-after=1", "--yes");

        assertThat(output).contains("Changed 1 key.", "as requested: 1 key.");
    }

    @Test
    void aNodeWithLowerLimitsGetsSingleWrites() throws Exception {
        put("v".repeat(2000), "a", "b");
        TestServer small = TestServer.start(TestServer.settings("txn.max-ops=2", "request.max-size=1KB"));
        try {
            port = small.port();
            undo(ExitStatus.DONE, "--all", mark("--backup"), "--yes");
            assertThat(output).contains("another cluster").doesNotContain("--revision 0");
            assertThat(small.store().contents()).isEqualTo(store.contents());
        } finally {
            small.stop();
        }
    }

    @Test
    void thePreviewShowsWhereLongValuesDiffer() throws Exception {
        put("€".repeat(100) + "port=1", "a");
        put("€".repeat(100) + "port=2", "a");
        undo(ExitStatus.DONE, "a", "--revision=1", "--dry-run");
        assertThat(output).contains("€port=2 -> ...€", "€port=1");
    }

    @Test
    void oneKeyReturnsToTheVersionThatACompactionKept() {
        put("good", "a", "other");
        put("later", "other");
        store.compact(3);
        put("wrong", "a");

        undo(ExitStatus.REFUSED, "a", "--prefix", "--revision=1", "--yes");
        assertThat(output).contains("is compacted", "a single key");
        undo(ExitStatus.DONE, "a", "--revision=1", "--yes");

        assertThat(store.contents()).isEqualTo(Map.of("a", "good", "other", "later"));
    }

    @Test
    void theRunbookPrintsWhatItShows() throws IOException {
        List<MatchResult> steps =
                Pattern.compile("\\$ kvctl (.*)\n([^$`]*)").matcher(Files.readString(Path.of("../docs/runbooks/undo.md"))).results().toList();
        assertThat(steps).hasSize(5);
        String time = "[-0-9]{10}T[:.0-9]{12}Z";
        for (MatchResult step : steps) {
            StringWriter text = new StringWriter();
            PrintWriter out = new PrintWriter(text);
            assertThat(Kvctl.run(out, out, (step.group(1) + " --url=http://127.0.0.1:" + port).split(" ", -1))).as("%s", text).isZero();
            assertThat(step.group(2).replaceAll(time, "")).isIn("…\n", text.toString().replaceAll(time, ""));
        }
    }

    @Test
    void aClusterThatReplacesThePreviewedOneIsNotWritten() {
        put("old", "a");
        store.remove("a");
        afterPreview = () -> store.seeCluster(new Replication.ClusterView("kv-1", "kv-1", "", 1, Copies.CLUSTER.toString()));
        undo(ExitStatus.REFUSED, "a", "--revision=1", "--yes");
        assertThat(store.contents()).isEmpty();
    }

    @Test
    void anEncryptedBackupNeedsItsKeyAndItsLastByte() throws Exception {
        put("old", "a");
        String source = mark("--backup");
        store.remove("a");
        Age.Key key = Age.newKey();
        String identity = "--identity=" + Files.writeString(folder.resolve("right"), key.fileText());
        Path file = folder.resolve("backup");
        byte[] whole = Encrypted.of(Files.readAllBytes(file), key);

        Files.write(file, Arrays.copyOf(whole, whole.length - 1));
        undo(ExitStatus.REFUSED, "a", source, "--yes", identity);
        Files.write(file, whole);
        undo(ExitStatus.REFUSED, "a", source, "--yes");
        undo(ExitStatus.REFUSED, "a", source, "--yes", "--identity=" + Files.writeString(folder.resolve("wrong"), Age.newKey().fileText()));
        assertThat(store.commands()).isEmpty();

        undo(ExitStatus.DONE, "a", source, "--yes", identity);
        assertThat(store.contents()).containsEntry("a", "old");
    }

    @Test
    void badInputChangesNothing() throws Exception {
        put("old", "app/a", "app/b");
        String source = mark("--backup");
        store.remove("app/a");
        undo(ExitStatus.REFUSED, "app/", "--revision=2", "--yes");
        assertThat(output).contains("add --prefix");
        store.compact(3);
        byte[] whole = Files.readAllBytes(folder.resolve("backup"));
        Files.write(folder.resolve("backup"), Arrays.copyOf(whole, whole.length - 1));
        Map<String, String> refusals = Map.of(source, "is invalid", source + "-none", "backup-none", "--revision=1", "--backup", "--revision=9", "9");
        refusals.forEach((option, message) -> {
            undo(ExitStatus.REFUSED, "app/a", option, "--yes");
            assertThat(output).contains(message);
        });
        for (String line : List.of("a", "a --revision=2 --backup=b", "a --revision=0", " --prefix --revision=2", "a --all --revision=2",
                "! --base64 --revision=2", "a --revision=2 --keep-after=1", "k".repeat(32_769) + " --revision=2")) {
            undo(ExitStatus.USAGE, (line + " --yes").split(" ", -1));
        }
        assertThat(store.commands()).isEmpty();
    }

    /** A repeated command gets its result. */
    private void loseEveryThirdResult() {
        store.answerWritesBy(() -> {
            Result result = applyLast();
            return store.commands().size() % 3 == 0 && !result.getReplayed() ? lost() : CompletableFuture.completedFuture(result);
        });
    }

    private Result applyLast() {
        return store.apply(store.commands().getLast());
    }

    private static CompletableFuture<Result> lost() {
        return CompletableFuture.failedFuture(new ReplicationException(ReplicationException.Reason.OUTCOME_UNKNOWN, "Lost."));
    }

    /** Returns the option that names the current state. */
    private String mark(String kind) throws Exception {
        return kind + "=" + (kind.equals("--revision")
                ? Long.toString(store.revision())
                : Files.write(folder.resolve("backup"), Copies.snapshot(Copies.backups(store.store(), folder))).toString());
    }

    private void put(String value, String... keys) {
        Stream.of(keys).forEach(key -> store.seed(Bytes.ofUtf8(key), Bytes.ofUtf8(value).array()));
    }

    private long leased(String key) {
        return store.seedLeased(Bytes.ofUtf8(key), new byte[0]).lease();
    }

    private void undo(int status, String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text) {
            @Override
            public void println(String line) {
                super.println(line);
                if (line.startsWith("Compared with")) {
                    afterPreview.run();
                }
            }
        };
        Stream<String> command = Stream.of("undo", "--url=http://127.0.0.1:" + port, "--work-dir=" + work);
        int actual = Kvctl.run(out, out, Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
        output = text.toString();
        assertThat(actual).as("%s", output).isEqualTo(status);
        assertThat(output).doesNotContain("\tat ");
        assertThat(work).isEmptyDirectory();
    }
}
