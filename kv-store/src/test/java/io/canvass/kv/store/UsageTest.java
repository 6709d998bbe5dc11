package io.canvass.kv.store;

import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.FolderSearch.Budget;
import io.canvass.kv.store.Usage.Folder;
import io.canvass.kv.store.Usage.Report;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

@Tag("full")
class UsageTest extends StoreTest {
    private final Random random = new Random(1);

    enum Rows {
        IN_MEMORY,
        IN_FILES
    }

    /** With large memtables, so that only the test flushes. */
    @BeforeEach
    @Override
    void open() {
        store = KvStore.open(directory.resolve("store"));
    }

    private void write(int count, IntFunction<String> key, int valueBytes) {
        for (int from = 0; from < count; from += 1000) {
            TestLog.applyAll(store, IntStream.range(from, Math.min(count, from + 1000))
                    .mapToObj(i -> put(string(key.apply(i)), valueBytes))
                    .toList());
        }
    }

    private Command put(ByteString key, int valueBytes) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        return TestLog.put(key, ByteString.copyFrom(value));
    }

    private void keep(Rows rows) {
        if (rows == Rows.IN_FILES) {
            store.flush();
        }
    }

    private Report usage(String prefix, int depth, int limit) {
        return usage(new Usage.Query(Bytes.ofUtf8(prefix), Bytes.ofUtf8("/"), depth, limit));
    }

    private Report usage(Usage.Query query) {
        try (PinnedView view = store.queries().pin()) {
            return new Usage(view, query).report();
        }
    }

    private static String name(Folder folder) {
        return folder.name().toUtf8();
    }

    private static List<String> names(Report report) {
        return report.folders().stream().map(UsageTest::name).toList();
    }

    @ParameterizedTest
    @EnumSource
    void foldersComeLargestFirstWithTheirHistory(Rows rows) {
        write(1, _ -> "one/value", 1_000_000);
        write(10_000, i -> "many/" + i, 150);
        write(30, _ -> "rewritten/key", 100_000);
        write(40, i -> "deleted/" + i, 100_000);
        write(5, i -> "plain" + i, 100_000);
        apply(TestLog.deleteRange(TestLog.prefix("deleted/")));
        keep(rows);

        Report report = usage("", 1, 100);

        assertThat(report.folders()).extracting(UsageTest::name, Folder::keys).containsExactly(
                tuple("deleted/", 0L), tuple("rewritten/", 1L), tuple("many/", 10_000L), tuple("one/", 1L));
        for (int i = 0; i < 4; i++) {
            assertThat(report.folders().get(i).bytes()).isCloseTo((4 - i) * 1_000_000L, withinPercentage(10));
        }
        assertThat(report.prefix().keys()).isEqualTo(10_007);
        assertThat(report.prefix().bytes()).isCloseTo(10_500_000, withinPercentage(5));
        assertThat(usage("one/", 1, 100).prefix().bytes()).isCloseTo(1_000_000, withinPercentage(5));
        assertThat(List.of(report.more(), report.partial())).containsOnly(false);
    }

    /** The feed holds a long key again for each write, and the versions hold it only once in each block. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100, 1000})
    void theChangeFeedCountsForTheFoldersThatFilledIt(int keysPerWrite) {
        byte[] name = new byte[200];
        List<String> names = IntStream.range(0, 2000).mapToObj(i -> {
            random.nextBytes(name);
            return (i < 1000 ? "churn/" : "less/") + Base64.getUrlEncoder().encodeToString(name);
        }).toList();
        write(30, i -> "values/" + i, 100_000);
        apply(TestLog.raise(1_000_000_000_000L));
        // Four of five writes go to the first folder.
        for (int round = 0; round < 25; round++) {
            int first = round % 5 == 0 ? 1000 : 0;
            TestLog.applyAll(store, names.subList(first, first + 1000).stream()
                    .map(key -> Operation.newBuilder().setPut(put(string(key), 1).getPut()).build())
                    .gather(Gatherers.windowFixed(keysPerWrite))
                    .map(puts -> Command.newBuilder().setTxn(Txn.newBuilder().addAllThen(puts)).build())
                    .toList());
        }
        store.flush();

        Report report = usage("", 1, 100);

        assertThat(names(report)).containsExactly("churn/", "values/", "less/");
        assertThat(report.folders().get(1).bytes()).isCloseTo(3_000_000, withinPercentage(5));
        assertThat(report.folders().getFirst().bytes()).isBetween(5_000_000L, 7_500_000L)
                .isEqualTo(usage("churn/", 1, 100).prefix().bytes());
    }

    @Test
    void aFolderLeavesTheListWithItsHistory() {
        write(10, i -> "deleted/" + i, 1000);
        write(1, _ -> "kept/a", 1000);
        apply(TestLog.deleteRange(TestLog.prefix("deleted/")));
        apply(TestLog.compact(store.revision()));
        await().until(() -> store.reclaimedRevision() == store.revision());

        assertThat(names(usage("", 1, 100))).containsExactly("kept/");
    }

    @Test
    void theLimitKeepsTheLargestFoldersOfAllLevels() {
        write(1, _ -> "a/x/deep/key", 5000);
        write(1, _ -> "a/y/key", 1000);
        write(1, _ -> "b/key", 3000);

        assertThat(names(usage("", 1, 2))).containsExactly("a/", "b/");
        assertThat(names(usage("", 2, 4))).containsExactly("a/", "a/x/", "b/", "a/y/");
        assertThat(usage("", 2, 4).more()).isFalse();
        assertThat(names(usage("", 3, 3))).containsExactly("a/", "a/x/", "a/x/deep/");
        assertThat(usage("", 3, 3).more()).isTrue();
        assertThat(names(usage("a/x", 1, 9))).containsExactly("a/x/");
        assertThat(usage("none/", 1, 9).prefix()).isEqualTo(new Folder(Bytes.ofUtf8("none/"), 0, 0));
    }

    @Test
    void aFolderMayHaveAnyBytesAndANameOf1024() {
        Bytes odd = TestLog.bytes(0xff, 0, 0xff, ':', ':');
        apply(put(TestLog.string(odd), 9000));
        apply(put(TestLog.string(TestLog.bytes(0xff, 0xff)), 10));
        apply(put(string("a".repeat(1022) + "::key"), 10));
        apply(put(string("b".repeat(1023) + "::key"), 10));

        Report report = usage(new Usage.Query(Bytes.EMPTY, Bytes.ofUtf8("::"), 2, 9));

        assertThat(report.folders()).extracting(Folder::name)
                .containsExactly(odd, Bytes.ofUtf8("a".repeat(1022) + "::"));
        assertThat(report.prefix().keys()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {Budget.MAX_FOLDERS, Budget.MAX_FOLDERS + 1, 2 * Budget.MAX_FOLDERS})
    void largeFoldersAreFoundAmongAnyNumberOfOthers(int folders) {
        write(folders - 1, i -> "users/" + (100_000 + i) + "/name", 100);
        String large = "users/" + (100_000 + folders * 3 / 4) + "-large/";
        write(10, i -> large + i, 6000);
        store.flush();

        Report report = usage("users/", 1, 1000);

        assertThat(names(report)).hasSize(1000).startsWith(large);
        assertThat(report.more()).isTrue();
        assertThat(report.partial()).isEqualTo(folders > Budget.MAX_FOLDERS);
    }

    @Test
    void longNamesEndTheSearchAtAMebibyte() {
        write(1024, i -> (1000 + i) + "x".repeat(1019) + "/", 0);
        assertThat(usage("", 1, 1000).partial()).isFalse();
        write(1, _ -> "z/", 0);
        assertThat(usage("", 1, 1000).partial()).isTrue();
    }

    @Test
    void largeFoldersAreFoundAmongAnyNumberOfPlainKeys() {
        // A migration loads keys fastest.
        long sequence = 0;
        migrate(++sequence, MigrationSteps.claim(0, 9));
        migrate(++sequence, MigrationSteps.copy(9));
        for (int from = 0; from < Budget.MAX_KEYS; from += 10_000) {
            migrate(++sequence, MigrationSteps.load(IntStream.range(from, from + 10_000)
                    .mapToObj(i -> MigrationSteps.key("k" + (1_000_000 + i), 5, 0))
                    .toList()));
        }
        migrate(++sequence, MigrationSteps.loadLast(List.of()));
        migrate(++sequence, MigrationSteps.finish(9, Budget.MAX_KEYS, 0));
        write(10, i -> "k1123456-deleted/" + i, 30_000);
        apply(TestLog.deleteRange(TestLog.prefix("k1123456-")));
        write(1, _ -> "z-small/key", 1);
        store.flush();
        Report whole = usage("", 1, 9);
        assertThat(names(whole)).containsExactly("k1123456-deleted/", "z-small/");
        assertThat(whole.partial()).isFalse();

        write(1, _ -> "l", 1);
        assertThat(usage("", 1, 9).partial()).isTrue();
        write(2000, i -> "m" + (1000 + i), 1);
        write(10, i -> "m1777-large/" + i, 20_000);
        assertThat(names(usage("", 1, 9))).startsWith("k1123456-deleted/", "m1777-large/");
    }

    private void migrate(long sequence, MigrationStep.Builder step) {
        assertThat(apply(MigrationSteps.command(1, sequence, step)).hasMigration()).isTrue();
    }

    /** At most the last block of each folder is loaded, to find where the folder ends. */
    @ParameterizedTest
    @ValueSource(strings = {"/", "-"})
    void theValuesAreNotScanned(String separator) throws RocksDBException {
        write(2000, i -> "f" + i % 10 + separator + i, 10_000);
        store.flush();
        try (RocksDB counters = RocksDB.open(directory.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();

            assertThat(usage("", 2, 100).prefix().bytes()).isCloseTo(20_000_000, withinPercentage(5));
            assertThat(counts.getBlockReadByte()).isBetween(1L, 600_000L);
        }
    }
}
