package io.canvass.kv.store;

import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Range;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;

/** A page at a past revision reads at most three times as many blocks as a current one. */
@Tag("full")
class PastRevisionCostTest extends StoreTest {
    private static final int KEYS = 5000;
    private static final int PAGE = 50;
    private static final String VALUE = "v".repeat(5000);

    private static String key(int number) {
        return "pods/" + (10_000 + number);
    }

    private void applyEach(int count, IntFunction<Command> command) {
        TestLog.applyAll(store, IntStream.range(0, count).mapToObj(command).toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"ENTRIES", "KEYS", "COUNT"})
    void aPageReadsNoValuesOutsideIt(Range.Content content) throws RocksDBException {
        applyEach(KEYS, i -> TestLog.put(key(i), VALUE));
        applyEach(5000, i -> TestLog.put("events/" + i + "e".repeat(1000), ""));
        long past = store.revision();
        // More deletions than the store remembers, but in another range.
        assertThat(apply(TestLog.deleteRange(TestLog.prefix("events/"))).hasRefused()).isFalse();
        applyEach(KEYS / 10, i -> TestLog.put(key(10 * i), VALUE));
        applyEach(KEYS / 10, i -> TestLog.delete(key(10 * i + 1)));
        applyEach(KEYS / 10, i -> TestLog.put(key(10 * i + 2) + "-new", VALUE));
        store.flush();

        Range.Builder page = Range.newBuilder().setRange(TestLog.prefix("pods/")).setLimit(PAGE).setContent(content);
        assertThat(blocksRead(page.setRevision(past).build())).isBetween(1L, 3 * blocksRead(page.clearRevision().build()));
    }

    private long blocksRead(Range range) throws RocksDBException {
        // RocksDB counts for each thread, across all databases.
        try (RocksDB counters = RocksDB.open(directory.resolve("counters").toString());
                PinnedView view = store.queries().pin()) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();
            RangeRead read = new RangeRead(view, range, (_, valueBytes) -> valueBytes);
            read.survey(Long.MAX_VALUE, Long.MAX_VALUE);
            assertThat(read.summary().getCount()).isEqualTo(KEYS);
            return counts.getBlockReadCount() + counts.getBlockCacheHitCount();
        }
    }
}
