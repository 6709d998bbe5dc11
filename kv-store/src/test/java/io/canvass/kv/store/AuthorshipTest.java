package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;

import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;

import static io.canvass.kv.store.TestLog.acquire;
import static io.canvass.kv.store.TestLog.add;
import static io.canvass.kv.store.TestLog.applyAll;
import static io.canvass.kv.store.TestLog.compact;
import static io.canvass.kv.store.TestLog.delete;
import static io.canvass.kv.store.TestLog.deleteRange;
import static io.canvass.kv.store.TestLog.expire;
import static io.canvass.kv.store.TestLog.prefix;
import static io.canvass.kv.store.TestLog.put;
import static io.canvass.kv.store.TestLog.putWithTtl;
import static io.canvass.kv.store.TestLog.raise;
import static io.canvass.kv.store.TestLog.revoke;
import static org.assertj.core.api.Assertions.assertThat;

/** The author and time in the store's rows. */
class AuthorshipTest extends StoreTest {
    private static final long TIME = 1_900_000_000_000L;

    private static Command by(String author, long millis, Command command) {
        return command.toBuilder()
                .setAuthorship(Authorship.newBuilder().setAuthor(author).setTimeMillis(TIME + millis))
                .build();
    }

    private static String text(Authorship by) {
        return by.getTimeMillis() == 0 ? "-" : by.getAuthor() + "@" + (by.getTimeMillis() - TIME);
    }

    private List<String> authors(String key) {
        return store.queries().history(Bytes.ofUtf8(key), OptionalLong.empty(), 100, 1 << 20).versions().stream()
                .map(version -> text(version.authorship()))
                .toList();
    }

    @Test
    void everyCommandThatWritesAVersionStoresItsAuthorAndTime() {
        Command txn = Command.newBuilder()
                .setTxn(Txn.newBuilder().addThen(Operation.newBuilder().setPut(put("a", "1").getPut())))
                .build();
        applyAll(store, List.of(put("a", "0"), by("put", 1, put("a", "")), by("delete", 2, delete("a")),
                by("txn", 3, txn), by("add", 4, add("a", 1)), put("a", "2"), by("range", 5, deleteRange(prefix("a"))),
                by("ttl", 6, putWithTtl("a", "3", 1000))));
        apply(by("revoke", 7, revoke(leaseOf("a"))));
        apply(putWithTtl("a", "4", 1000));
        apply(by("", 8, expire(TestLog.EPOCH, leaseOf("a"), 0)));

        List<String> expected =
                List.of("-", "put@1", "delete@2", "txn@3", "add@4", "-", "range@5", "ttl@6", "revoke@7", "-", "@8");
        assertThat(authors("a")).isEqualTo(expected.reversed());
        assertThat(store.queries().changes(FeedPosition.at(1), 100, 1 << 20, Previous.WITH).revisions())
                .map(revision -> text(revision.changes().getFirst().authorship()))
                .isEqualTo(expected);
    }

    @Test
    void theCurrentValueKeepsItsAuthorThroughCompactionRestartSnapshotAndRestore() {
        String longest = "n".repeat(ApplyLimits.MAX_AUTH_NAME_BYTES);
        applyAll(store, List.of(by("old", 1, put("a", "1")), by(longest, 2, put("a", "2")), put("b", ""), compact(3)));
        StoreFiles.awaitReclaimed(store);
        crashAndRestart();
        installItsOwnCopy();
        apply(raise(1000));

        assertThat(authors("a")).containsExactly(longest + "@2");
        assertThat(store.format()).isEqualTo(Formats.AUTHORS);
        assertThat(whyRefused(by(longest + "n", 3, put("a", "3")))).isEqualTo(Refused.Reason.INVALID);
    }

    @Test
    void replicasThatStoreDifferentAuthorsOrTimesHaveDifferentHashes() {
        List<Long> hashes = new ArrayList<>();
        Command put = put("k", "");
        for (Command command : List.of(by("a", 1, put), by("a", 1, put), by("b", 1, put), by("a", 2, put))) {
            try (KvStore replica = KvStore.open(directory.resolve("replica-" + hashes.size()), TestLog.SMALL)) {
                TestLog.apply(replica, command);
                hashes.add(replica.stateHash());
            }
        }
        assertThat(hashes.get(0)).isEqualTo(hashes.get(1));
        assertThat(hashes.subList(1, 4)).doesNotHaveDuplicates();
    }

    @Test
    void authorsChangeNoOtherReadAndAreReclaimedWithTheirVersions() {
        Random random = new Random(1);
        Path other = directory.resolve("plain");
        try (KvStore plain = KvStore.open(other, TestLog.SMALL)) {
            for (int i = 0; i < 400; i++) {
                String key = "k" + random.nextInt(12);
                Command command = random.nextInt(3) == 0 ? delete(key) : put(key, "v".repeat(random.nextInt(120)));
                TestLog.apply(plain, command);
                apply(random.nextInt(4) == 0 ? command : by("n".repeat(random.nextInt(64)), i, command));
            }
            Command automatic = Command.newBuilder()
                    .setCompact(Compact.newBuilder().setRevision(store.revision() - 60).setAutomatic(true))
                    .build();
            for (KvStore each : List.of(store, plain)) {
                TestLog.apply(each, automatic);
                StoreFiles.awaitReclaimed(each);
            }
            // After a restart, past ranges are read from the versions.
            crashAndRestart();
            assertThat(reads(store)).isEqualTo(reads(plain));
            store.checkpoint(directory.resolve("copy"));
            assertThat(StateCopies.check(directory.resolve("copy")).keyCount()).isEqualTo(plain.keyCount());
        }
        store.close();
        assertThat(versionKeys(directory.resolve("store"))).isEqualTo(versionKeys(other));
        open();
    }

    private static List<Object> reads(KvStore from) {
        List<Object> reads = new ArrayList<>();
        ChangeScan deletions = from.queries().scanChanges(
                KeySpan.ALL, from.compactRevision() + 1, new FeedSelection(from.revision(), _ -> false, _ -> true));
        long _ = deletions.advance(1_000_000);
        for (long revision = from.compactRevision(); revision <= from.revision(); revision++) {
            RangeQuery all = RangeQuery.of(KeySpan.ALL, 100, 1 << 20).at(revision);
            reads.add(from.queries().range(all));
            reads.add(from.queries().range(all.only(RangeQuery.Content.SIZES).ordered(RangeQuery.Order.DESCENDING)));
            reads.add(deletions.next(revision));
        }
        return reads;
    }

    private static List<String> versionKeys(Path closed) {
        return StoreFiles.rows(closed).stream()
                .filter(row -> row.startsWith("2 "))
                .map(row -> row.split(" ", 3)[1])
                .toList();
    }

    @Test
    void aShortNameAndItsTimeTakeAtMost40BytesOnDisk() {
        int versions = 20_000;
        Random random = new Random(1);
        List<Command> plain = IntStream.range(0, versions)
                .mapToObj(i -> i % 3 == 2
                        ? delete("app/" + (i - 1) % 999)
                        : put("app/" + i % 999, Long.toString(random.nextLong())))
                .toList();
        List<Command> authored = IntStream.range(0, versions)
                .mapToObj(i -> by("deploy-" + random.nextInt(100), i * 129_600L + random.nextInt(9999), plain.get(i)))
                .toList();

        long extra = (tableBytes("authored", authored) - tableBytes("plain", plain)) / versions;

        System.out.println("An author and a time take " + extra + " bytes a version");
        assertThat(extra).isBetween(1L, 40L);
    }

    private long tableBytes(String name, List<Command> commands) {
        try (KvStore measured = KvStore.open(directory.resolve(name))) {
            applyAll(measured, commands);
            assertThat(measured.revision()).isEqualTo(commands.size());
        }
        Path root = directory.resolve(name);
        return StoreFiles.names(root).stream()
                .filter(file -> file.endsWith(StateDirectories.TABLE_SUFFIX))
                .mapToLong(file -> root.resolve(file).toFile().length())
                .sum();
    }

    private List<String> recent(String prefix, int limit) {
        KvQueries.RecentChanges recent =
                store.queries().recentChanges(KeySpan.prefix(Bytes.ofUtf8(prefix)), limit, 1 << 20);
        List<String> words = new ArrayList<>();
        recent.changes().forEach(change -> words.add(change.revision() + " " + change.key().toUtf8()
                + " v" + change.version() + " " + text(change.authorship())));
        words.add(recent.more() ? "more" : "end");
        return words;
    }

    @Test
    void recentChangesAreNewestFirstAndEndAtTheLimitOrTheCompaction() {
        assertThat(recent("", 5)).containsExactly("end");
        applyAll(store, List.of(put("app/a", "1"), by("x", 1, put("app/b", "1")), put("other", ""),
                by("y", 2, put("app/a", "2")), acquire("app/lock", "o", 1000, false),
                by("z", 3, deleteRange(prefix("app/")))));

        assertThat(recent("app/", 5)).containsExactly(
                "6 app/b v0 z@3", "6 app/a v0 z@3", "4 app/a v2 y@2", "2 app/b v1 x@1", "1 app/a v1 -", "end");
        assertThat(recent("app/", 1)).containsExactly("6 app/b v0 z@3", "more");
        apply(compact(4));
        assertThat(recent("", 5)).containsExactly("6 app/b v0 z@3", "6 app/a v0 z@3", "end");
        apply(compact(6));
        assertThat(recent("", 5)).containsExactly("end");
    }

    @Test
    void theSearchForRecentChangesIsBoundedAndSkipsOtherKeys() {
        applyAll(store, List.of(by("x", 1, put("app/a", "1"))));
        for (String busy : List.of("earlier/", "later/")) {
            IntStream numbers = IntStream.rangeClosed(0, RecentChangeSearch.MAX_COST);
            applyAll(store, numbers.mapToObj(i -> put(busy + i, "")).toList());
        }

        assertThat(recent("app/", 5)).containsExactly("1 app/a v1 x@1", "end");
        assertThat(recent("later/", 1)).containsExactly(store.revision() + " later/50000 v1 -", "more");
        assertThat(recent("earlier/", 5)).as("both phases reach their limit").containsExactly("more");
    }
}
