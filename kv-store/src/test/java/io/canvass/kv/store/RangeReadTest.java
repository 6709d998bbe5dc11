package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeSelection;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.store.model.Validity;
import io.canvass.kv.store.model.ViewLostException;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Ranged;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.store.TestLog.between;
import static io.canvass.kv.store.TestLog.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Reads of any size from a pinned state. */
class RangeReadTest extends StoreTest {
    private static final int KEYS = 400;
    private static final RangeRead.Encoding KEY_AND_VALUE = (entry, valueBytes) -> entry.key().size() + valueBytes;

    private static String key(int number) {
        return "k" + (1000 + number);
    }

    private void fill(int keys) {
        TestLog.applyAll(store, IntStream.range(0, keys).mapToObj(i -> TestLog.put(key(i), "v" + i)).toList());
    }

    private static RangeRead surveyed(PinnedView view, Range range, long keptBytes) {
        RangeRead read = new RangeRead(view, range, KEY_AND_VALUE);
        read.survey(keptBytes, Long.MAX_VALUE);
        read.measure();
        return read;
    }

    private static Ranged rest(RangeRead read, long pageBytes) {
        read.prepare();
        Ranged.Builder result = read.summary().toBuilder();
        while (read.hasMorePages()) {
            read.nextPage(pageBytes).forEach(entry -> result.addEntries(entry.message()));
        }
        return result.build();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyRangeMatchesTheStateMachinesSelectionFromSingleKeys(long seed) {
        Random random = new Random(seed);
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < 6 * KEYS; i++) {
            String key = key(random.nextInt(i % 8 == 0 ? 3 : KEYS));
            commands.add(random.nextInt(i % 8 == 0 ? 200 : 8) == 0 ? TestLog.delete(key) : TestLog.put(string(key), value(random)));
        }
        TestLog.applyAll(store, commands);
        if (seed == 2) {
            // The store then knows no deletions, and reads the past from its history alone.
            crashAndRestart();
        }
        // Few revisions and ends, so that counts are derived from known ones.
        for (long revision : new long[] {0, store.revision() / 2, store.revision() - 1}) {
            List<StoredValue> all = IntStream.range(0, KEYS)
                    .mapToObj(i -> store.queries().get(Bytes.ofUtf8(key(i)), revision == 0 ? store.revision() : revision).value())
                    .flatMap(found -> found.stream())
                    .toList();
            for (int i = 0; i < 100; i++) {
                Range range = range(random).setRevision(revision).build();
                try (PinnedView view = store.queries().pin()) {
                    RangeRead read = surveyed(view, range, random.nextInt(3) * 2000L);
                    Ranged found = rest(read, 1 + random.nextInt(20_000));
                    assertThat(found).as("%s", range).isEqualTo(expected(range, all));
                    assertThat(read.size().encodedBytes()).as("size of %s", range)
                            .isEqualTo(found.getEntriesList().stream().mapToLong(one -> one.getKey().size() + one.getValue().size()).sum());
                }
            }
        }
    }

    /** Values often tie, share long prefixes, or are prefixes of each other. */
    private static ByteString value(Random random) {
        byte[] value = new byte[random.nextInt(4) * random.nextInt(8)];
        for (int at = random.nextInt(20); at < value.length; at++) {
            value[at] = (byte) (random.nextInt(3) - 1);
        }
        return ByteString.copyFrom(value);
    }

    private Range.Builder range(Random random) {
        String start = key(random.nextInt(KEYS));
        KeyRange keys = switch (random.nextInt(8)) {
            case 0 -> KeyRange.newBuilder().setStart(ByteString.copyFrom(new byte[1])).setUnbounded(true).build();
            case 1, 2, 3 -> KeyRange.newBuilder().setStart(string(start)).setUnbounded(true).build();
            case 4 -> between(start, start + "\0");
            default -> between(start, key(KEYS * 3 / 4));
        };
        int revisions = (int) store.revision();
        return Range.newBuilder()
                .setRange(keys)
                .setCounted(true)
                .setLimit((long) random.nextInt(3) * random.nextInt(40))
                .setContent(Range.Content.forNumber(random.nextInt(5) % 3))
                .setOrder(Range.Order.forNumber(random.nextInt(10) % 5 * random.nextInt(2)))
                .setDescending(random.nextInt(3) == 0)
                .setMinModRevision(random.nextInt(6) == 0 ? random.nextInt(revisions) : 0)
                .setMaxCreateRevision(random.nextInt(6) == 0 ? random.nextInt(revisions) : 0);
    }

    private static Ranged expected(Range range, List<StoredValue> all) {
        RangeSelection selection = new RangeSelection(range);
        all.stream().filter(entry -> Validity.span(range.getRange()).contains(entry.key())).forEach(selection::offer);
        Ranged.Builder result = selection.summary();
        selection.selected()
                .forEach(entry -> result.addEntries((range.getContent() == Range.Content.KEYS ? entry.withoutValue() : entry).message()));
        return result.build();
    }

    @Test
    void aCompactionDuringAReadChangesNothing() {
        fill(KEYS);
        try (PinnedView view = store.queries().pin()) {
            RangeRead read = surveyed(view, Range.newBuilder().setRange(prefix("k")).build(), 0);
            apply(TestLog.deleteRange(prefix("k")));
            apply(TestLog.compact(store.revision()));
            await().until(() -> store.reclaimedRevision() == store.revision());

            assertThat(rest(read, 1000).getEntriesList()).hasSize(KEYS).last().matches(entry -> entry.getValue().equals(string("v399")));
            assertThat(new KeyCount(view, KeySpan.prefix(Bytes.ofUtf8("k1")), OptionalLong.of(200)).get()).isEqualTo(200);
        }
    }

    @Test
    void aKnownCountIsNotReturnedForACompactedRevision() {
        fill(KEYS);
        assertThat(count(OptionalLong.of(300))).isEqualTo(300);
        apply(TestLog.compact(301));
        assertThatThrownBy(() -> count(OptionalLong.of(300))).isInstanceOf(RevisionCompactedException.class);
    }

    private long count(OptionalLong revision) {
        try (PinnedView view = store.queries().pin()) {
            return new KeyCount(view, KeySpan.prefix(Bytes.ofUtf8("k")), revision).get();
        }
    }

    @Test
    void anInstallationEndsPinnedViewsAndForgetsCounts() {
        fill(KEYS);
        assertThat(count(OptionalLong.empty())).isEqualTo(KEYS);
        try (KvStore other = KvStore.open(directory.resolve("other"), TestLog.SMALL);
                PinnedView view = store.queries().pin()) {
            TestLog.applyAll(other, IntStream.range(0, KEYS).mapToObj(i -> TestLog.put(key(i % 150), "")).toList());
            other.checkpoint(directory.resolve("copy"));
            store.install(directory.resolve("copy"));

            assertThatThrownBy(() -> surveyed(view, Range.newBuilder().setRange(prefix("k")).build(), 0))
                    .isInstanceOf(ViewLostException.class);
        }
        assertThat(count(OptionalLong.of(KEYS))).isEqualTo(150);
    }

    @Test
    void aClosedViewEndsItsRead() {
        fill(3);
        PinnedView view = store.queries().pin();
        RangeRead read = surveyed(view, Range.newBuilder().setRange(prefix("k")).build(), 0);
        view.close();
        assertThatThrownBy(() -> read.nextPage(1)).isInstanceOf(ViewLostException.class);
    }

    @Test
    void aComparisonMustHoldForEveryKey() {
        fill(KEYS);
        Compare.Builder below = Compare.newBuilder().setRange(prefix("k")).setRelation(Compare.Relation.LESS);
        try (PinnedView view = store.queries().pin()) {
            assertThat(RangeComparisons.holds(view, below.setModRevision(KEYS + 1).build())).isTrue();
            assertThat(RangeComparisons.holds(view, below.setModRevision(KEYS).build())).isFalse();
            assertThat(RangeComparisons.holds(view, below.setValue(string("w")).build())).isTrue();
            assertThat(RangeComparisons.holds(view, below.setRange(prefix("none")).build())).isFalse();
        }
    }

    @Test
    void theOldestCountsAreForgottenAtTheLimit() {
        KnownCounts counts = new KnownCounts(1 << 16);
        KeySpan span = KeySpan.prefix(Bytes.ofUtf8("k"));
        for (int revision = 1; revision <= 1000; revision++) {
            counts.add(span, revision, 500);
        }
        assertThat(counts.atOrBefore(span, 600)).isEmpty();
        assertThat(counts.atOrBefore(span, 800)).isPresent();
    }
}
