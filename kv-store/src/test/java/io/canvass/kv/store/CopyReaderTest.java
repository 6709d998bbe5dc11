package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;

import io.canvass.kv.store.model.StoredValue;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class CopyReaderTest {
    /** The keys whose number is a multiple of {@code keptEvery} exist, and the others are deleted. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # keys, versions, value bytes, kept every, most rows that are read for a key
            200,    1,        10,          1,          1
            20,     1,        50000,       1,          1
            200,    3,        10,          1,          3
            20,     16,       10,          1,          16
            20,     17,       10,          1,          17
            20,     18,       10,          1,          17
            20,     300,      10,          1,          17
            20,     30,       1000,        1,          10
            5,      30,       50000,       1,          2
            1000,   2,        10,          200,        17
            40,     3,        50000,       10,         3
            """)
    void theWorkOfASortDoesNotGrowWithTheHistory(
            int keys, int versions, int valueBytes, int keptEvery, int mostRows, @TempDir Path folder)
            throws Exception {
        List<String> names = IntStream.range(0, keys).mapToObj("key/%04d"::formatted).toList();
        List<String> kept = IntStream.range(0, keys).filter(key -> key % keptEvery == 0).mapToObj(names::get).toList();
        String filler = "v".repeat(valueBytes);
        try (KvStore store = KvStore.open(folder.resolve("store"))) {
            for (int version = 1; version <= versions; version++) {
                String value = version + filler;
                TestLog.applyAll(store, names.reversed().stream().map(key -> TestLog.put(key, value)).toList());
                if (version == versions / 2) {
                    store.flush();
                }
            }
            TestLog.applyAll(store, names.stream().filter(key -> !kept.contains(key)).map(TestLog::delete).toList());
            store.checkpoint(folder.resolve("copy"));
        }

        IntSummaryStatistics charged = new IntSummaryStatistics();
        List<String> rows = new ArrayList<>();
        CopyReader.read(folder.resolve("copy"), folder.resolve("rows"), copy -> copy
                .sort(Long.MAX_VALUE, charged::accept, CopyReaderTest::encode, _ -> {})
                .rows((_, row) -> rows.add(new String(row, UTF_8))));

        assertThat(rows).isEqualTo(kept.reversed().stream().map(key -> key + "=" + versions + filler).toList());
        assertThat(charged.getCount()).isBetween((long) kept.size(), (long) kept.size() * mostRows);
        assertThat(charged.getSum())
                .isBetween((long) kept.size() * valueBytes, (long) kept.size() * mostRows * (valueBytes + 100));
    }

    private static byte[] encode(StoredValue entry) {
        return (new String(entry.key().array(), UTF_8) + "=" + new String(entry.value().array(), UTF_8))
                .getBytes(UTF_8);
    }
}
