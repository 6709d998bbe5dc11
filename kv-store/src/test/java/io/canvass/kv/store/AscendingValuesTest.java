package io.canvass.kv.store;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class AscendingValuesTest {
    private static final int KEYS = 300;

    /** Every {@code nth} key has that many older versions, or their tombstones. */
    @ParameterizedTest
    @CsvSource({
        // nth, older versions, compacted, most lookups, most rows stepped over
        "1, 0, false, 20, 700",
        "1, 2, false, 20, 2000",
        "1, 20, false, 310, 7000",
        "100, 1000, false, 80, 800",
        "100, 1000, true, 80, 1100"
    })
    void aPageStepsToItsValuesUnlessHistoryIsInTheWay(int nth, int older, boolean compacted, int lookups, int rows, @TempDir Path folder)
            throws RocksDBException {
        try (KvStore store = KvStore.open(folder.resolve("store"));
                RocksDB counters = RocksDB.open(folder.resolve("counters").toString())) {
            for (int i = 0; i < KEYS; i += nth) {
                TestLog.applyAll(store, Collections.nCopies(older, TestLog.put(key(i), "old")));
            }
            List<String> keys = IntStream.range(0, KEYS).mapToObj(AscendingValuesTest::key).toList();
            TestLog.applyAll(store, keys.stream().map(key -> TestLog.put(key, key)).toList());
            if (compacted) {
                TestLog.apply(store, TestLog.compact(store.revision()));
                await().atMost(Duration.ofMinutes(2)).until(() -> store.reclaimedRevision() == store.revision());
            }
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();

            List<StoredValue> page = TestLog.range(store, Bytes.ofUtf8("k/"), KEYS, 1 << 20).items();

            assertThat(page).extracting(entry -> entry.value().toUtf8()).isEqualTo(keys);
            assertThat(counts.getFromMemtableCount()).as("lookups").isLessThan(lookups);
            assertThat(counts.getInternalKeySkippedCount() + counts.getInternalDeleteSkippedCount()).as("rows").isLessThan(rows);
        }
    }

    private static String key(int number) {
        return "k/" + (1000 + number);
    }
}
