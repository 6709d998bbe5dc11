package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Range;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A count steps over the keys of two blocks, whatever its range. The store's own thread makes the blocks. */
@Tag("full")
class KeyCountCostTest {
    private static final int KEYS = 40_000;
    private static final long TWO_BLOCKS = 4L * CountTable.Sizes.DEFAULT.blockKeys();

    @TempDir
    Path directory;

    private KvStore store;
    /** RocksDB counts for each thread, across all databases. */
    private RocksDB counters;

    @BeforeEach
    void open() throws RocksDBException {
        store = KvStore.open(directory.resolve("store"));
        counters = RocksDB.open(directory.resolve("counters").toString());
    }

    @AfterEach
    void close() {
        store.closeWithoutFlush();
        counters.close();
    }

    private static String key(int number) {
        return "k/" + (1_000_000 + number);
    }

    private static KeySpan span(int from, int to) {
        return KeySpan.between(Bytes.ofUtf8(key(from)), Bytes.ofUtf8(key(to)));
    }

    private void applyEach(int count, IntFunction<Command> command) {
        for (int from = 0; from < count; from += 500) {
            TestLog.applyAll(store, IntStream.range(from, Math.min(count, from + 500)).mapToObj(command).toList());
        }
    }

    private CountTable table() {
        return store.read((database, _) -> database.countTable());
    }

    private void awaitBlocks() {
        await().until(() -> !table().isDue());
    }

    private void fill() {
        applyEach(KEYS, i -> TestLog.put(key(i), ""));
        awaitBlocks();
    }

    private void restart() {
        store.close();
        store = KvStore.open(directory.resolve("store"));
    }

    private long steps(long expected, LongSupplier count) {
        counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
        PerfContext counts = counters.getPerfContext();
        counts.reset();
        assertThat(count.getAsLong()).isEqualTo(expected);
        return counts.getInternalKeySkippedCount();
    }

    private long count(KeySpan span, long revision) {
        try (PinnedView view = store.queries().pin()) {
            return new KeyCount(view, span, OptionalLong.of(revision)).get();
        }
    }

    /** Each range has its own end, so no count is known from another. */
    private void assertCheap(long revision, long maxSteps) {
        for (int to : new int[] {1000, 10_000, KEYS / 2, KEYS}) {
            assertThat(steps(to - 7, () -> count(span(7, to), revision))).as("to %d", to).isBetween(1L, maxSteps);
        }
    }

    /** The keys ascend, descend, or come in a scattered order. */
    @ParameterizedTest
    @ValueSource(ints = {1, KEYS - 1, 7919})
    void aCountAndAFirstPageStepOverTwoBlocks(int stride) {
        applyEach(KEYS, i -> TestLog.put(key((int) ((long) i * stride % KEYS)), ""));
        awaitBlocks();
        assertCheap(store.revision(), TWO_BLOCKS);

        Range first = Range.newBuilder().setRange(TestLog.prefix("k/")).setLimit(10).build();
        try (PinnedView view = store.queries().pin()) {
            RangeRead page = new RangeRead(view, first, (_, valueBytes) -> valueBytes);
            assertThat(steps(KEYS, () -> {
                page.survey(0, Long.MAX_VALUE);
                return page.summary().getCount();
            })).isLessThanOrEqualTo(TWO_BLOCKS + first.getLimit() + 1);
        }
    }

    /** The first split leaves a last block of up to twice the usual size. */
    @ParameterizedTest
    @ValueSource(ints = {2200, 2600, 3071})
    void theRestOfASplitGrowsNoLargerThanOtherBlocks(int first) {
        TestLog.applyAll(store, IntStream.range(0, first).mapToObj(i -> TestLog.put(key(i), "")).toList());
        awaitBlocks();
        int blockKeys = CountTable.Sizes.DEFAULT.blockKeys();
        int all = 3 * blockKeys + 100;
        applyEach(all - first, i -> TestLog.put(key(first + i), ""));
        awaitBlocks();

        assertThat(steps(all - blockKeys, () -> count(span(blockKeys, all), store.revision())))
                .isLessThanOrEqualTo(2L * blockKeys);
    }

    @Test
    void aPastRevisionIsAsCheapAfterManyWrites() {
        fill();
        long past = store.revision();
        applyEach(KEYS / 4, i -> i % 2 == 0 ? TestLog.delete(key(4 * i)) : TestLog.put(key(4 * i) + "-new", ""));
        awaitBlocks();

        // The ends also have the keys that were created since, and the deleted rows.
        assertCheap(past, 2 * TWO_BLOCKS);
    }

    @Test
    void theBlocksReturnAfterARestartAndASnapshot() {
        fill();
        restart();
        awaitBlocks();
        assertCheap(store.revision(), TWO_BLOCKS);

        store.checkpoint(directory.resolve("copy"));
        store.install(directory.resolve("copy"));
        awaitBlocks();
        assertCheap(store.revision(), TWO_BLOCKS);
    }

    /** The plain walk gets one slice before each slice of the feed, and the second case takes three. */
    @ParameterizedTest
    @ValueSource(ints = {100, 2500})
    void aRevisionFromBeforeTheStartCostsItsLaterChanges(int changes) {
        applyEach(2 * KEYS, i -> TestLog.put(key(i), ""));
        long past = store.revision();
        applyEach(changes / 2, i -> TestLog.put(key(3000 + 7 * i) + (i % 3 == 0 ? "" : "-new"), ""));
        apply(TestLog.deleteRange(TestLog.between(key(KEYS), key(KEYS + changes / 2))));
        restart();
        awaitBlocks();

        assertThat(steps(2 * KEYS - 7, () -> count(span(7, 2 * KEYS), past)))
                .isLessThan(10_000L * Math.ceilDiv(changes, 900) + TWO_BLOCKS + changes);
    }

    private void apply(Command command) {
        assertThat(TestLog.apply(store, command).getRefused().getDetail()).isEmpty();
    }

    @Test
    void aMigratedStoreGetsItsBlocks() {
        List<MigrationStep.Builder> steps =
                new ArrayList<>(List.of(MigrationSteps.claim(0, 9), MigrationSteps.copy(9)));
        for (int from = 0; from < KEYS; from += 10_000) {
            steps.add(MigrationSteps.load(
                    IntStream.range(from, from + 10_000).mapToObj(i -> MigrationSteps.key(key(i), 5, 0)).toList()));
        }
        steps.addAll(List.of(MigrationSteps.loadLast(List.of()), MigrationSteps.finish(9, KEYS, 0)));
        for (int i = 0; i < steps.size(); i++) {
            apply(MigrationSteps.command(1, i + 1, steps.get(i)));
        }
        awaitBlocks();

        assertCheap(9, TWO_BLOCKS);
    }

    @Test
    void aMassDeleteFreesItsBlocks() {
        fill();
        for (int from = 0; from < KEYS; from += 10_000) {
            apply(TestLog.deleteRange(TestLog.between(key(from), key(from + 10_000))));
        }
        awaitBlocks();
        apply(TestLog.put(key(0), ""));

        assertThat(table().heapBytes()).isLessThan(100);
        assertThat(count(span(0, KEYS), store.revision())).isOne();
    }

    /** Blocks of two keys would need a boundary of 32 KiB each, which is 16 MiB. */
    @Test
    void longKeysDoNotFillTheHeap() {
        CountTable.Sizes sizes = new CountTable.Sizes(2, 256 << 10, 64 << 10);
        table().start(store.state(), sizes);
        String beginning = "k".repeat(ApplyLimits.MAX_KEY_BYTES - key(0).length());
        for (int i = 0; i < 1000; i++) {
            apply(TestLog.put(beginning + key(i), ""));
            if (i % 250 == 249) {
                awaitBlocks();
                assertThat(table().heapBytes()).isBetween(64L << 10, 2 * sizes.boundaryBytes() + sizes.journalBytes());
            }
        }
        assertThat(count(KeySpan.prefix(Bytes.ofUtf8("k")), store.revision())).isEqualTo(1000);
    }

    @Test
    void theApplyThreadStepsOverNoKeyForTheBlocks() {
        assertThat(steps(KEYS, () -> {
            applyEach(KEYS, i -> TestLog.put(key(i), ""));
            return store.keyCount();
        })).isZero();
    }

    /** Each revision creates one key of the range, while blocks split. */
    @Test
    void countsAreExactBesideAWriter() {
        CompletableFuture<?> writer = CompletableFuture.runAsync(() -> {
            applyEach(KEYS, i -> TestLog.put(key(i * 7919 % KEYS), ""));
            awaitBlocks();
        });
        for (int to = KEYS; !writer.isDone(); to++) {
            try (PinnedView view = store.queries().pin()) {
                long revision = Math.max(0, view.revision() - to % 3 * 700L);
                OptionalLong asked = OptionalLong.of(revision);
                assertThat(new KeyCount(view, span(0, KEYS / 3), asked).get()
                        + new KeyCount(view, span(KEYS / 3, to), asked).get()).isEqualTo(revision);
            }
        }
        writer.join();
        assertCheap(store.revision(), TWO_BLOCKS);
    }
}
