package io.canvass.kv.store;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

class HistorySizeTest extends StoreTest {
    private static final int LARGE = 10_000;

    @Test
    void newKeysAreNoHistory() {
        write(100, i -> put("key/" + i, LARGE));

        assertThat(measured(new HistorySize(store))).isZero();
    }

    @Test
    void aChangeCountsWithTheValueThatItReplaced() {
        HistorySize size = new HistorySize(store);
        apply(put("a", 1));
        apply(put("a", LARGE));
        assertThat(measured(size)).isBetween(1L, 100L);
        apply(put("a", 1));
        assertThat(measured(size)).isCloseTo(LARGE, withinPercentage(1));
    }

    @Test
    void aDeletionMakesHistoryOfValuesOlderThanTheCompactRevision() {
        HistorySize size = new HistorySize(store);
        write(100, i -> put("key/" + i, LARGE));
        apply(TestLog.compact(100));
        assertThat(measured(size)).isZero();
        apply(TestLog.deleteRange(TestLog.prefix("key/")));

        assertThat(measured(size)).isCloseTo(100L * LARGE, withinPercentage(1));
        assertThat(size.revisionThatKeeps(99L * LARGE)).isEqualTo(101);
    }

    @Test
    void aCompactionFreesTheOldestBytes() {
        HistorySize size = new HistorySize(store);
        write(101, _ -> put("a", LARGE));
        assertThat(size.revisionThatKeeps(measured(size))).isZero();
        assertThat(size.revisionThatKeeps(size.bytes() * 3 / 10)).isEqualTo(71);
        apply(TestLog.compact(71));
        assertThat(size.bytes()).isCloseTo(30L * LARGE, withinPercentage(1));
        apply(TestLog.raise(1000));
        assertThat(measured(size)).isZero();
    }

    @Test
    void theSizeIsTheSameAfterASnapshotAndARestart() {
        HistorySize size = new HistorySize(store);
        write(100, i -> put("key/" + i % 7, 100 * i));
        assertThat(measured(size)).isPositive();
        apply(TestLog.compact(40));
        write(100, i -> put("key/" + i % 11, 100 * i));
        installItsOwnCopy();
        long before = measured(size);
        crashAndRestart();

        assertThat(measured(new HistorySize(store))).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newChangesOfExistingKeysTakeNoSeek(boolean cached) throws RocksDBException {
        store.close();
        store = KvStore.open(directory.resolve("unflushed"));
        write(50, i -> put("key/" + i, 0));
        if (!cached) {
            store.close();
            store = KvStore.open(directory.resolve("unflushed"));
        }
        HistorySize size = new HistorySize(store);
        size.measure();
        write(400, i -> i % 7 == 0 ? TestLog.delete("key/" + i % 50) : put("key/" + i % 50, i));
        try (RocksDB counters = RocksDB.open(directory.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();

            size.measure();

            assertThat(counts.getSeekOnMemtableCount()).isZero();
        }
        assertThat(size.bytes()).isPositive().isEqualTo(measured(new HistorySize(store)));
    }

    /** After the restart, each key is missed once, or was cached by a reader. The steps are too small for estimates. */
    @Test
    void countedAndMissedChangesAddUpToWhatAStartFinds() {
        Random random = new Random(1);
        write(100, i -> put("key/" + i, i));
        store.flush();
        crashAndRestart();
        HistorySize size = new HistorySize(store);
        size.measure();
        for (int step = 0; step < 20; step++) {
            store.get(Bytes.ofUtf8("key/" + random.nextInt(100)));
            write(1 + random.nextInt(30), _ -> {
                String key = "key/" + random.nextInt(random.nextBoolean() ? 10 : 130);
                Command change = random.nextInt(4) == 0 ? TestLog.delete(key) : put(key, random.nextInt(LARGE));
                return change.toBuilder().setAuthorship(Authorship.newBuilder().setAuthor("a".repeat(random.nextInt(20)))).build();
            });
            size.measure();
        }
        HistorySize started = new HistorySize(store);

        assertThat(size.bytes()).isEqualTo(measured(started));
        assertThat(size.revisionThatKeeps(size.bytes() / 2)).isCloseTo(started.revisionThatKeeps(size.bytes() / 2), within(5L));
    }

    @Test
    void changesThatOverflowTheQueueAreReadBack() {
        String key = "k".repeat(1000);
        int changes = 2 * ChangeQueue.MAX_BYTES / key.length();
        HistorySize size = new HistorySize(store);
        apply(put(key, 0));
        size.measure();
        apply(put(key, 0));
        long each = measured(size);

        write(changes, _ -> put(key, 0));
        assertThat(measured(size)).isEqualTo((changes + 1) * each);
        apply(put(key, 0));
        assertThat(measured(size)).isEqualTo((changes + 2) * each);
    }

    /** Both periods divide the number of changes for which one is looked up. */
    @Test
    void manyChangesOfPeriodicSizesAreEstimated() {
        write(16 + 32_768, i -> put("key/" + i % 16, i % 4 == 0 ? 1000 : 0));
        HistorySize size = new HistorySize(store);

        assertThat(measured(size)).isCloseTo(32_768L * (250 + 46), withinPercentage(10));
        assertThat(size.revisionThatKeeps(size.bytes() / 2)).isCloseTo(16_384, withinPercentage(10));
    }

    /** Of 8192 changes, 512 are looked up: creations in the index, and updates in the versions. */
    @ParameterizedTest
    @CsvSource({"8192, 0, 10, 520", "16, 8176, 520, 10"})
    void aStartLooksUpEachSampleInOnePlace(int keys, int updates, long maxSeeks, long maxGets) throws RocksDBException {
        store.close();
        store = KvStore.open(directory.resolve("unflushed"));
        write(8192, i -> put("key/" + (1000 + i % keys), 1000));
        try (RocksDB counters = RocksDB.open(directory.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();

            assertThat(measured(new HistorySize(store))).isBetween(updates * 1000L, updates * 1100L);
            // The estimate of the compression takes another 64 seeks.
            assertThat(counts.getSeekOnMemtableCount()).isLessThan(maxSeeks + 64);
            assertThat(counts.getFromMemtableCount()).isLessThan(maxGets);
        }
    }

    /** One in 16 of these changes would be 16,384 lookups. */
    @Tag("full")
    @ParameterizedTest
    @CsvSource({"0, 0", "256, 0", "0, 256"})
    void aStartGlancesAtTheLoadingButMeasuresWhatInterruptsIt(int updates, int deletes) throws RocksDBException {
        store.close();
        store = KvStore.open(directory.resolve("unflushed"));
        write(256, i -> put("large/" + i, LARGE));
        for (int from = 0; from < 256 * 1024; from += 512) {
            Txn.Builder txn = Txn.newBuilder();
            for (int i = from; i < from + 512; i++) {
                txn.addThen(Operation.newBuilder().setPut(put("key/" + (1_000_000 + i), 0).getPut()));
            }
            apply(Command.newBuilder().setTxn(txn).build());
            if (from == 225 * 1024) {
                write(updates, i -> put("large/" + i, 0));
                write(deletes, i -> TestLog.delete("large/" + i));
            }
        }
        HistorySize size = new HistorySize(store);
        try (RocksDB counters = RocksDB.open(directory.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();
            while (!size.isComplete()) {
                size.measure();
            }

            assertThat(counts.getSeekOnMemtableCount() + counts.getFromMemtableCount()).isBetween(4096L, 8192L);
            assertThat(size.bytes()).isCloseTo((long) (updates + deletes) * LARGE, withinPercentage(15));
        }
    }

    @Test
    void updatesAmongCreationsAreEstimated() {
        write(16_384, i -> put("key/" + (i % 4 == 3 ? i - 3 : i), 100));

        assertThat(measured(new HistorySize(store))).isCloseTo(4096L * (100 + 52), withinPercentage(15));
    }

    @Test
    void theHistoryOfAMigrationCountsOnceItIsVisible() {
        HistorySize size = new HistorySize(store);
        MigratedKey large = MigrationSteps.key("a", 7, 0).toBuilder().setValue(zeros(LARGE)).build();
        List<MigrationStep.Builder> steps = List.of(MigrationSteps.claim(0, 50), MigrationSteps.copy(50),
                MigrationSteps.loadLast(List.of(large)),
                MigrationSteps.follow(List.of(MigrationSteps.key("a", 51, 0)), 51), MigrationSteps.finish(51, 1, 0));
        for (int i = 0; i < steps.size(); i++) {
            assertThat(measured(size)).isZero();
            assertThat(apply(MigrationSteps.command(1, i + 1, steps.get(i))).hasMigration()).isTrue();
        }

        assertThat(measured(size)).isCloseTo(LARGE, withinPercentage(1));
    }

    /** The live values are zeros, so the files hold little else than the history. */
    @ParameterizedTest
    @CsvSource({"100000, 100", "100000, 10", "1000, 100", "1000, 30"})
    void theSizeOnDiskIsCloseToThatOfTheFiles(int valueBytes, int percentRandom) {
        Random random = new Random(1);
        int keys = 8_000_000 / valueBytes;
        write(keys, i -> {
            byte[] value = new byte[valueBytes];
            for (int at = 0; at < valueBytes; at++) {
                value[at] = (byte) (at % 1000 < 10 * percentRandom ? random.nextInt() : 0);
            }
            return TestLog.put(string("old/" + i), ByteString.copyFrom(value));
        });
        apply(TestLog.deleteRange(TestLog.prefix("old/")));
        write(10, i -> put("live/" + i, 1_000_000));
        store.flush();
        HistorySize size = new HistorySize(store);
        size.measure();
        assertThat(size.diskBytes()).isCloseTo(store.sizeBytes(), withinPercentage(25));
    }

    private static long measured(HistorySize size) {
        size.measure();
        return size.bytes();
    }

    private void write(int count, IntFunction<Command> command) {
        TestLog.applyAll(store, IntStream.range(0, count).mapToObj(command).toList());
    }

    private static Command put(String key, int valueBytes) {
        return TestLog.put(string(key), zeros(valueBytes));
    }

    private static ByteString zeros(int count) {
        return ByteString.copyFrom(new byte[count]);
    }
}
