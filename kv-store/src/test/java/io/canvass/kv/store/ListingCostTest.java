package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Range;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;

/** Listing a range in pages, with an exact count for each, visits every key a few times, however many pages there are. */
class ListingCostTest {
    private static final int KEYS = 4000;
    private static final int PAGE = 50;

    @TempDir
    Path folder;

    private final List<KvStore> nodes = new ArrayList<>();

    enum Writes {
        NONE,
        BETWEEN_PAGES
    }

    @AfterEach
    void close() {
        nodes.forEach(KvStore::closeWithoutFlush);
        nodes.clear();
    }

    private static String key(int number) {
        return "pods/" + (1_000_000 + number);
    }

    private void start(int count, int keys, String value) {
        for (int node = 0; node < count; node++) {
            nodes.add(KvStore.open(folder.resolve(count + "-" + keys + "-" + node)));
        }
        for (int from = 0; from < keys; from += 1000) {
            applyEverywhere(IntStream.range(from, from + 1000).mapToObj(i -> TestLog.put(key(i), value)).toList());
        }
    }

    private void applyEverywhere(List<Command> commands) {
        nodes.forEach(node -> TestLog.applyAll(node, commands));
    }

    /** Lists as kube-apiserver does, and sends each page to the next node. */
    private void list(int keys, int pageKeys, Writes writes) {
        Range.Builder range = Range.newBuilder()
                .setRange(TestLog.between("pods/", "pods0"))
                .setLimit(pageKeys)
                .setRevision(nodes.getFirst().revision());
        for (int listed = 0; listed < keys; listed += pageKeys) {
            if (writes == Writes.BETWEEN_PAGES) {
                applyEverywhere(List.of(TestLog.delete(key(keys - 1 - listed)), TestLog.put(key(listed) + "-new", "")));
            }
            try (PinnedView view = nodes.get(listed / pageKeys % nodes.size()).queries().pin()) {
                RangeRead read = new RangeRead(view, range.build(), (_, valueBytes) -> valueBytes);
                read.survey(0, Long.MAX_VALUE);
                List<StoredValue> page = read.nextPage(Long.MAX_VALUE);
                assertThat(read.summary().getCount()).isEqualTo(keys - listed);
                assertThat(page).hasSize(pageKeys);
                assertThat(page.getFirst().key().toUtf8()).isEqualTo(key(listed));
                range.getRangeBuilder().setStart(ByteString.copyFrom(KeySpan.after(page.getLast().key().array())));
            }
        }
    }

    /** Counting the rest for each page would take 40 moves per key. */
    @ParameterizedTest
    @CsvSource({"1, NONE, 5", "1, BETWEEN_PAGES, 5", "3, BETWEEN_PAGES, 10"})
    void aListTakesAFewMovesPerKeyAndAFewSeeksPerPage(int count, Writes writes, int movesPerKey) throws RocksDBException {
        start(count, KEYS, "v");
        // RocksDB counts for each thread, across all databases. The keys are in the memtables.
        try (RocksDB counters = RocksDB.open(folder.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();
            list(KEYS, PAGE, writes);
            assertThat(counts.getNextOnMemtableCount()).as("steps").isBetween((long) KEYS, (long) movesPerKey * KEYS);
            assertThat(counts.getSeekOnMemtableCount()).as("seeks").isLessThan(20L * KEYS / PAGE);
        }
    }

    @Tag("long")
    @Test
    void printsTheTimes() {
        System.out.println("| Keys | Nodes | Writes | ms |\n|--:|--:|---|--:|");
        // The first size warms up the JVM.
        for (int keys : new int[] {20_000, 10_000, 100_000}) {
            for (int count : new int[] {1, 3}) {
                start(count, keys, "v".repeat(200));
                nodes.forEach(KvStore::flush);
                for (Writes writes : Writes.values()) {
                    // A new revision, whose counts are unknown.
                    applyEverywhere(List.of(TestLog.put("other", "")));
                    long start = System.nanoTime();
                    list(keys, 500, writes);
                    System.out.printf(Locale.ROOT, "| %d | %d | %s | %.0f |%n", keys, count, writes, (System.nanoTime() - start) / 1e6);
                }
                close();
            }
        }
    }
}
