package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Condition;
import io.canvass.client.Transaction;
import io.canvass.client.WriteOption;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.keys.folder.FolderInternals;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

import static io.canvass.kv.tools.cli.ExitStatus.DONE;
import static io.canvass.kv.tools.cli.ExitStatus.REFUSED;
import static io.canvass.kv.tools.cli.ExitStatus.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

/** The records of pushes, and the undo that returns to them. */
@Tag("full")
class RecordedPushesTest extends FolderCommands {
    private String undo(int status, String... options) {
        return kvctl(status, Stream.concat(Stream.of("undo", "--yes"), Stream.of(options)));
    }

    private long pushed(String... options) {
        return Long.parseLong(push(DONE, options).replaceFirst("(?s).*Pushed as revision (\\d+).*", "$1"));
    }

    private void compact() {
        put("", "busy");
        store.remove("busy");
        store.compact(store.revision());
    }

    private Map<String, String> reserved(String kind) {
        Map<String, String> keys = new TreeMap<>(store.contents());
        keys.keySet().removeIf(key -> !key.startsWith(RESERVED + kind));
        return keys;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void eachUndoGivesExactlyTheRecordedFolderOrChangesNothing(long seed) throws IOException {
        Random random = new Random(seed);
        NavigableMap<Long, Map<String, String>> before = new TreeMap<>();
        int[] outcomes = new int[2];
        for (int step = 0; step < 120; step++) {
            String name = List.of("a", "b", "eu/c", "eu/d").get(random.nextInt(4));
            Map<String, String> now = withoutKept();
            int status = -1;
            switch (random.nextInt(10)) {
                case 0 -> put("by hand " + step, "app/" + name);
                case 1 -> store.remove("app/" + name);
                case 2 -> compact();
                case 3 -> reserved(FolderKeys.KEPT).keySet().stream().filter(_ -> random.nextInt(6) == 0)
                        .forEach(store::remove);
                case 4, 5, 6 -> {
                    Files.deleteIfExists(folder.resolve(List.of("a", "eu/c").get(random.nextInt(2))));
                    write(name, "pushed " + step);
                    before.put(pushed("--prune"), now);
                }
                default -> {
                    if (!before.isEmpty()) {
                        long push = List.copyOf(before.descendingKeySet()).get(random.nextInt(Math.min(12, before.size())));
                        long revision = store.revision();
                        status = run(Stream.of("undo", "--yes", "app",
                                push == before.lastKey() ? "--last" : "--push=" + push));
                        assertThat(status).as("%s", output).isIn(DONE, REFUSED);
                        assertThat(withoutKept()).as("%s", output).isEqualTo(status == DONE ? before.get(push) : now);
                        if (status == REFUSED) {
                            assertThat(store.revision()).isEqualTo(revision);
                        } else if (!withoutKept().equals(now)) {
                            before.put(Long.parseLong(kvctl(DONE, Stream.of("pushes", "app", "--json"))
                                    .replaceFirst("(?s)\\D*(\\d+).*", "$1")), now);
                        }
                        outcomes[status]++;
                    }
                }
            }
        }
        assertThat(outcomes[DONE]).isGreaterThan(10);
        assertThat(outcomes[REFUSED]).isPositive();
    }

    @Test
    void thePrintedCommandUndoesThePushAfterEditsByHandAndACompaction() throws IOException {
        byte[] binary = {-1, 0, -2};
        write("eu/a", binary);
        write("b", "1");
        write("c", "1");
        long first = pushed();
        write("eu/a", "2");
        String command = push(DONE).replaceFirst("(?s).*To undo it: kvctl (.*?)\n.*", "$1");
        put("edited", "app/b", "app/new", "app/.hidden");
        store.remove("app/c");
        store.seedLeased(Bytes.ofUtf8("app/instance"), new byte[0]);
        compact();

        assertThat(undo(DONE, "app/eu/a", "--revision=" + first)).contains("Changed 1 key");
        assertThat(undo(REFUSED, "app/", "--prefix", "--revision=" + (store.revision() - 3)))
                .contains("no push has recorded it", "kvctl pushes app/");
        assertThat(kvctl(DONE, Stream.of((command + " --yes").split(" ", -1)))).contains("also undoes the changes");
        assertThat(withoutKept()).containsOnlyKeys("app/eu/a", "app/b", "app/c", "app/.hidden", "app/instance");
        folder = top.resolve("copy");
        pull(DONE);
        assertThat(folder.resolve("eu/a")).hasBinaryContent(binary);
        assertThat(folder.resolve("b")).hasContent("1");
    }

    @Test
    void anUndoThatMeetsAWriteChangesNothing() throws IOException {
        write("a", "1");
        write("b", "1");
        pushed();
        write("a", "2");
        write("b", "2");
        pushed();
        afterPreview = () -> put("3", "app/b");
        undo(FolderInternals.CONFLICT, "app", "--last");
        assertThat(withoutKept()).isEqualTo(Map.of("app/a", "2", "app/b", "3"));
        for (String option : List.of("--only-missing", "--keep-after=1", "--revision=1", "--push=1")) {
            undo(USAGE, "app", "--last", option);
        }
    }

    @Test
    void tenPushesAreKeptAndEachContentOnceWithALease() throws IOException {
        write("same", "unchanged");
        write("a", "version 0");
        pushed();
        String copy = RESERVED + FolderKeys.KEPT + FolderInternals.hash(Bytes.ofUtf8("unchanged"));
        for (int i = 1; i < 13; i++) {
            write("a", "version " + i);
            pushed();
        }
        assertThat(reserved(FolderKeys.PUSHES)).hasSize(10);
        assertThat(reserved(FolderKeys.KEPT).values()).contains("version 2", "version 12").doesNotContain("version 1");
        assertThat(kvctl(DONE, Stream.of("history", copy, "--json")).lines()).hasSize(1);
        assertThat(store.leases(0, 100).leases()).hasSize(reserved(FolderKeys.KEPT).size())
                .allMatch(lease -> lease.getTtlMillis() == Duration.ofDays(30).toMillis());
        assertThat(kvctl(DONE, Stream.of("export"))).contains("version 12").doesNotContain("version 11", ".canvass");
        assertThat(undo(DONE, "--all", "--revision=1", "--dry-run")).doesNotContain(".canvass");

        write("a", "a new secret");
        assertThat(push(DONE, "--keep=0s")).contains("To undo it: kvctl undo --revision");
        assertThat(store.contents().values()).doesNotContain("version 12").containsOnlyOnce("a new secret");
        assertThat(undo(REFUSED, "app", "--last")).contains("are not kept");
        push(USAGE, "--keep=3651d");
        kvctl(USAGE, Stream.of("push", folder.toString(), FolderKeys.PREFIX + "app"));
    }

    @Test
    void aCompactedRevisionBetweenTwoPushesOrOfAHiddenKeyIsNotGuessed() throws IOException {
        write("a", "1");
        long first = pushed();
        put("by hand", "app/b");
        long between = store.revision();
        store.remove("app/b");
        write("b", "pushed");
        pushed();
        put("later", "app/.env");
        compact();
        assertThat(undo(REFUSED, "app/", "--prefix", "--revision=" + between)).contains("no push has recorded it");
        assertThat(undo(REFUSED, "app/.env", "--revision=" + first)).contains("no push has recorded app/.env");
    }

    @Test
    void anUndoKeepsNoCopyLongerThanThePushDidAndAllCopiesCanBePurged() throws IOException {
        for (String text : List.of("good", "a secret")) {
            write("a", text);
            pushed("--keep=1h");
        }
        undo(DONE, "app", "--last");
        assertThat(store.leases(0, 100).leases()).isNotEmpty()
                .allMatch(lease -> lease.getTtlMillis() == Duration.ofHours(1).toMillis());
        kvctl(DONE, Stream.of("del", "--prefix", "--in-steps", FolderKeys.PREFIX));
        assertThat(store.contents()).isEqualTo(Map.of("app/a", "good"));
    }

    /** The store refuses all writes after the next one. */
    private void acceptOneWrite() {
        long revision = store.revision();
        store.answerWritesBy(() -> CompletableFuture.completedFuture(store.revision() == revision
                ? store.apply(store.commands().getLast())
                : Result.newBuilder().setRefused(Refused.newBuilder().setReason(Refused.Reason.TOO_MANY_LEASES)).build()));
    }

    @Test
    void aPushOrUndoWhoseCopiesAreRefusedFails() throws IOException {
        put("1", "app/a");
        write("a", "2");
        pushed();
        acceptOneWrite();
        assertThat(undo(8, "app", "--last")).contains("The store has the files", "are not kept");
        acceptOneWrite();
        assertThat(push(8)).contains("To undo it: kvctl undo --revision", "are not kept");
        assertThat(withoutKept()).isEqualTo(Map.of("app/a", "2"));
    }

    @Test
    void aPushThatCannotDeleteAReplacedSecretFailsAndNamesTheCommandThatDoes() throws IOException {
        write("a", "old secret");
        pushed();
        write("a", "new secret");
        acceptOneWrite();
        String command = push(8, "--keep=0s").replaceFirst("(?s).*may still be stored.*run: kvctl (.*?)\n.*", "$1");
        assertThat(store.contents().values()).contains("old secret");
        store.answerWritesBy(() -> CompletableFuture.completedFuture(store.apply(store.commands().getLast())));
        kvctl(DONE, Stream.of(command.split(" ", -1)));
        assertThat(store.contents().values()).contains("new secret").doesNotContain("old secret");
    }

    @Test
    void aPushOfTheLargestFilesIsUndone() throws IOException {
        byte[] large = new byte[1_500_000];
        for (String name : List.of("a", "b", "a")) {
            new Random(store.revision()).nextBytes(large);
            write(name, large);
            assertThat(push(DONE)).doesNotContain("Warning");
        }
        compact();
        assertThat(undo(DONE, "app", "--last")).contains("Changed 1 key");
    }

    @Test
    void aPushNamesItsCommitAndAnInstanceTheCommitThatItRuns() throws Exception {
        write("shop.yml", "a: 1");
        git("-C", "config", "init", "-q");
        git("-C", "config", "add", "-A");
        git("-C", "config", "-c", "user.name=Jörg", "-c", "user.email=a@example.net", "commit", "-qm", "One \033[2J");
        String commit = git("-C", "config", "rev-parse", "--short=12", "HEAD").strip();
        long first = pushed();
        write("shop.yml", "a: 2");
        long second = pushed();
        assertThat(kvctl(DONE, Stream.of("pushes", "app")).lines().skip(1)).satisfiesExactly(
                line -> assertThat(line).startsWith(second + " ").contains(commit + " (modified)"),
                line -> assertThat(line).contains(commit, "rg ", "One ").doesNotContain("modified"));
        try (CanvassClient client = CanvassClient.of("http://127.0.0.1:" + server.port())) {
            Map.of("old", first, "new", second).forEach((name, revision) -> client.put(
                    RESERVED + FolderKeys.INSTANCES + "-/" + name, "{\"format\":1,\"restartCount\":0,\"reads\":"
                            + "[\"app/shop.yml\"],\"revision\":" + revision + "}", WriteOption.ttl(Duration.ofHours(1))));
        }
        assertThat(kvctl(DONE, Stream.of("instances", "app")))
                .containsPattern("new .* " + commit + " \\(modified\\) +current")
                .containsPattern("old .* " + commit + " +behind");
        undo(DONE, "app", "--last");
        assertThat(kvctl(DONE, Stream.of("pushes", "app")).lines().toList().get(1))
                .contains(commit, "(undo of " + second).doesNotContain("modified");
    }

    @Test
    void aRecordCannotReachOutsideItsFolder() {
        put("precious", "other/key");
        put("1", "app/a");
        Bytes listing = FolderInternals.listing(Map.of(Bytes.ofUtf8("other/key"), Bytes.ofUtf8("1")));
        store.seedLeased(Bytes.ofUtf8(RESERVED + FolderKeys.KEPT + FolderInternals.hash(listing)), listing.array());
        put("{\"format\":2,\"before\":\"" + FolderInternals.hash(listing) + "\"}", RESERVED + FolderKeys.PUSHES + "x");
        put("{", RESERVED + FolderKeys.PUSHES + "y");
        undo(DONE, "app", "--last");
        assertThat(withoutKept()).isEqualTo(Map.of("other/key", "precious"));
    }

    /** Stores what the push of 238c4bf9 stored. */
    private long oldPush(CanvassClient client, String... names) {
        ObjectNode kept = ApiJson.object().put("format", 1);
        Transaction push = client.transaction();
        for (String name : names) {
            client.get("app/" + name).ifPresent(old -> kept.withArrayProperty("files").addObject()
                    .put("key", old.key()).put("value", old.text()).put("createRevision", old.createRevision())
                    .put("revision", old.revision()));
            push.when(Condition.revision("app/" + name, Condition.Is.GREATER_OR_EQUAL, 0))
                    .put("app/" + name, "after " + store.revision());
        }
        long revision = push.commit().revision();
        client.put("app.canvass-undo/" + revision, kept.put("revision", revision).toString(),
                WriteOption.ttl(Duration.ofDays(2)));
        return revision;
    }

    @Test
    void theCopiesOfTheReleasedPushMoveAndStillRestore() {
        put("1", "app/a", "app/b");
        Map<String, String> original = withoutKept();
        long first;
        long second;
        try (CanvassClient client = CanvassClient.of("http://127.0.0.1:" + server.port())) {
            first = oldPush(client, "a");
            store.remove("app/b");
            second = oldPush(client, "a", "b");
        }
        compact();
        long revision = store.revision();
        assertThat(undo(REFUSED, "app", "--last", "--dry-run")).contains("Run 'kvctl pushes'");
        assertThat(store.revision()).isEqualTo(revision);
        assertThat(kvctl(DONE, Stream.of("pushes", "app")).lines()).hasSize(3);
        assertThat(withoutKept()).containsOnlyKeys("app/a", "app/b");
        assertThat(store.leases(0, 100).leases()).isNotEmpty()
                .allMatch(lease -> lease.getTtlMillis() <= Duration.ofDays(2).toMillis());

        // The released undo took b for a new file, and deleted it.
        assertThat(undo(REFUSED, "app/", "--prefix", "--revision=" + (first - 1))).contains("has not kept what app/b");
        undo(DONE, "app", "--push=" + second);
        undo(DONE, "app/", "--prefix", "--revision=" + (first - 1));
        assertThat(withoutKept()).isEqualTo(Map.of("app/a", original.getOrDefault("app/a", "")));
    }
}
