package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class CursorTest {
    private static final int KEYS = 12 * Cursor.LONG_RUN;

    @TempDir
    private Path folder;

    private record Snapshot(ReadView view, NavigableSet<Long> keys) {}

    /** Readers at old and new states share the remembered spans, while batches delete long runs of keys and put keys into them. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void jumpingOverDeletedKeysNeverHidesAKey(long seed) throws RocksDBException {
        Random random = new Random(seed);
        NavigableSet<Long> keys = new TreeSet<>();
        Deque<Snapshot> open = new ArrayDeque<>();
        try (RocksDbOptions options = new RocksDbOptions(StoreLimits.DEFAULT);
                Database database = Database.create(folder, options)) {
            for (int round = 0; round < 200; round++) {
                write(database, keys, random, round);
                open.addLast(new Snapshot(new ReadView(database), new TreeSet<>(keys)));
                if (open.size() > 4) {
                    open.removeFirst().view().close();
                }
                for (Snapshot snapshot : open) {
                    if (random.nextInt(3) == 0) {
                        compare(snapshot, random);
                    }
                }
            }
            open.forEach(snapshot -> snapshot.view().close());
        }
    }

    private static void write(Database database, NavigableSet<Long> keys, Random random, int round) throws RocksDBException {
        try (ApplyBatch batch = new ApplyBatch(database, database.state(database.latest()))) {
            long from = random.nextInt(KEYS);
            for (long key : List.copyOf(keys.subSet(from, from + KEYS / 3))) {
                keys.remove(key);
                batch.delete(KeyLayout.number(key));
            }
            batch.seal();
            for (int i = round == 0 ? 3 * KEYS : random.nextInt(3); i > 0; i--) {
                long key = random.nextInt(KEYS);
                keys.add(key);
                batch.put(KeyLayout.number(key), KeyState.ABSENT, KeyState.ABSENT.written(batch.revisionOfChange(), 0),
                        StoreTest.string(""));
            }
            assertThat(batch.keysIn(KeySpan.ALL, 5, Long.MAX_VALUE)).map(KeyLayout::number).isEqualTo(keys.stream().limit(5).toList());
            batch.seal();
            batch.commit(round + 1L, 1);
        }
    }

    private static void compare(Snapshot snapshot, Random random) {
        long from = random.nextInt(KEYS / 2);
        long to = random.nextBoolean() ? from + random.nextInt(KEYS) : Long.MAX_VALUE;
        Bytes start = Bytes.wrap(KeyLayout.number(from));
        KeySpan span = to == Long.MAX_VALUE ? KeySpan.from(start) : KeySpan.between(start, Bytes.wrap(KeyLayout.number(to)));
        NavigableSet<Long> expected = snapshot.keys().subSet(from, true, to, false);
        List<Long> found = new ArrayList<>();
        try (Cursor cursor = snapshot.view().keys(span)) {
            if (random.nextBoolean()) {
                for (cursor.first(); cursor.isValid(); cursor.next()) {
                    found.add(KeyLayout.number(cursor.key()));
                }
            } else {
                for (cursor.last(); cursor.isValid(); cursor.previous()) {
                    found.addFirst(KeyLayout.number(cursor.key()));
                }
            }
            assertThat(found).isEqualTo(List.copyOf(expected));
            long middle = random.nextInt(KEYS);
            cursor.lastBefore(KeyLayout.number(middle));
            assertThat(cursor.isValid() ? (Long) KeyLayout.number(cursor.key()) : null).isEqualTo(expected.lower(middle));
            cursor.seek(KeyLayout.number(middle));
            assertThat(cursor.isValid() ? (Long) KeyLayout.number(cursor.key()) : null).isEqualTo(expected.ceiling(middle));
        }
    }

    @Test
    void readersWhoseStateIsAlwaysOutdatedAlsoLearnAnEmptySpan() {
        EmptySpans spans = new EmptySpans();
        KeySpan span = KeySpan.prefix(Bytes.ofUtf8("q/"));
        for (long index = 1; index <= 2; index++) {
            assertThat(spans.unknownParts(span, index)).containsExactly(span);
            spans.beforeWrite(index + 1, new TreeMap<byte[], String>(Arrays::compareUnsigned), _ -> true);
            spans.foundEmpty(span, index);
        }
        assertThat(spans.unknownParts(span, 3)).isEmpty();
    }
}
