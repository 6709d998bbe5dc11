package io.canvass.kv.store;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigrationStep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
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

    /** Both periods divide the number of changes for which one is looked up. */
    @Test
    void manyChangesOfPeriodicSizesAreEstimated() {
        write(16 + 32_768, i -> put("key/" + i % 16, i % 4 == 0 ? 1000 : 0));
        HistorySize size = new HistorySize(store);

        assertThat(measured(size)).isCloseTo(32_768L * (250 + 46), withinPercentage(10));
        assertThat(size.revisionThatKeeps(size.bytes() / 2)).isCloseTo(16_384, withinPercentage(10));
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
