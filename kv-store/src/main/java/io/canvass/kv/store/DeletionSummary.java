package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Remembers when keys were last deleted, after their history is reclaimed. It divides all keys into segments, each with a revision
 * after which none of its keys has a reclaimed deletion. That revision may be too high, but never too low. Not thread-safe.
 *
 * <p>A segment is a row of {@code meta}: {@code deleted/} and its exclusive end map to its revision and one byte, which is 1 if the
 * segment is exactly one deleted key. The row {@code deleted-bytes} has the size of these rows. Above the limit, segments are merged
 * only where they are crowded, so that a busy queue of jobs does not affect other prefixes. No merge crosses the edge of a watched
 * range, unless there is no other way to keep the limit.
 */
final class DeletionSummary {
    static final long MAX_BYTES = 6L << 20;

    /** Longer keys are cut. */
    private static final int MAX_KEY_BYTES = 256;
    /** A prefix with this many segments is crowded. A deletion adds two. */
    private static final int CROWD = 2000;
    private static final int ROW_BYTES = 24;
    private static final int WRITE_ROWS = 1000;
    private static final byte[] PREFIX = "deleted/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SIZE_KEY = "deleted-bytes".getBytes(StandardCharsets.US_ASCII);

    private final Database database;
    private final Reclaimer.Sink sink;
    private final long maxBytes;
    private final List<KeySpan> watched;
    private final NavigableMap<byte[], Long> unwritten = new TreeMap<>(Arrays::compareUnsigned);

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Segment(byte[] end, long revision, boolean exact) {
        static Segment at(Cursor rows) {
            ByteBuffer value = ByteBuffer.wrap(rows.value());
            return new Segment(Arrays.copyOfRange(rows.key(), PREFIX.length, rows.key().length), value.getLong(), value.get() == 1);
        }
    }

    DeletionSummary(Database database, Reclaimer.Sink sink, long maxBytes, List<KeySpan> watched) {
        this.database = database;
        this.sink = sink;
        // After a start, the watched ranges are not known yet. The further room postpones the next merge until they are.
        this.maxBytes = watched.isEmpty() ? maxBytes : maxBytes / 4 * 3;
        this.watched = watched;
    }

    /** The span's keys that were deleted at the revision. Empty if they are unknown, or if one may have been deleted later. */
    static Optional<List<byte[]>> onlyAt(Database database, ReadOptions options, KeySpan span, long revision) {
        Optional<byte[]> end = span.end().map(Bytes::array).map(key -> key.length > MAX_KEY_BYTES ? KeySpan.after(cut(key)) : key);
        List<byte[]> keys = new ArrayList<>();
        try (Cursor rows = cursor(database, options)) {
            for (rows.seek(row(KeySpan.after(cut(span.start().array())))); rows.isValid(); rows.next()) {
                Segment segment = Segment.at(rows);
                if (segment.revision() == revision && segment.exact()) {
                    keys.add(Arrays.copyOf(segment.end(), segment.end().length - 1));
                } else if (segment.revision() >= revision) {
                    return Optional.empty();
                }
                if (end.isPresent() && Arrays.compareUnsigned(segment.end(), end.get()) >= 0) {
                    break;
                }
            }
        }
        return Optional.of(keys);
    }

    /** Call it in the order of the revisions. */
    void add(byte[] key, long revision) {
        unwritten.put(cut(key), revision);
    }

    /** Call it before the deletions are reclaimed. Repeating them after a crash is harmless. */
    void write() throws RocksDBException {
        long bytes = database.get(database.meta(), database.latest(), SIZE_KEY).map(KeyLayout::number).orElse(0L);
        try (WriteBatch writes = new WriteBatch()) {
            while (!unwritten.isEmpty()) {
                bytes += insert(writes);
                writes.put(database.meta(), SIZE_KEY, KeyLayout.number(bytes));
                flush(writes);
                if (bytes > maxBytes) {
                    bytes = shrink(writes);
                }
            }
        }
    }

    /** Gives each of the next keys its own segment, and returns the added size. */
    private long insert(WriteBatch writes) throws RocksDBException {
        long bytes = 0;
        byte[] lastEnd = {};
        try (Cursor rows = cursor(database, database.latest())) {
            while (!unwritten.isEmpty() && writes.count() < WRITE_ROWS) {
                Map.Entry<byte[], Long> deletion = unwritten.pollFirstEntry();
                byte[] key = deletion.getKey();
                rows.seek(row(key));
                boolean beginsSegment = endsAt(rows, key);
                if (beginsSegment) {
                    rows.next();
                }
                long before = rows.isValid() ? Segment.at(rows).revision() : 0;
                if (before >= deletion.getValue()) {
                    continue;
                }
                if (!beginsSegment && !Arrays.equals(key, lastEnd)) {
                    put(writes, new Segment(key, before, false));
                    bytes += ROW_BYTES + key.length;
                }
                lastEnd = KeySpan.after(key);
                put(writes, new Segment(lastEnd, deletion.getValue(), key.length < MAX_KEY_BYTES));
                bytes += endsAt(rows, lastEnd) ? 0 : ROW_BYTES + lastEnd.length;
            }
        }
        return bytes;
    }

    /** Returns the new size, which leaves a quarter of the limit free. */
    private long shrink(WriteBatch writes) throws RocksDBException {
        long before = Long.MAX_VALUE;
        int fruitless = 0;
        while (true) {
            List<Segment> all = new ArrayList<>();
            try (Cursor rows = cursor(database, database.latest())) {
                for (rows.first(); rows.isValid(); rows.next()) {
                    all.add(Segment.at(rows));
                }
            }
            long bytes = all.stream().mapToLong(segment -> ROW_BYTES + segment.end().length).sum();
            if (bytes <= maxBytes / 4 * 3) {
                writes.put(database.meta(), SIZE_KEY, KeyLayout.number(bytes));
                flush(writes);
                return bytes;
            }
            fruitless += bytes == before ? 1 : 0;
            before = bytes;
            switch (fruitless) {
                case 0 -> mergeCrowds(all, unwatched(all), writes);
                case 1 -> merge(all, unwatched(all), writes);
                default -> mergeCrowds(all, everyOne(all), writes);
            }
            flush(writes);
        }
    }

    private static BitSet everyOne(List<Segment> segments) {
        BitSet all = new BitSet();
        all.set(0, segments.size());
        return all;
    }

    /** Leaves out the edges of each watched range, and its newest deletion, at whose revision a watcher may have begun. */
    private BitSet unwatched(List<Segment> segments) {
        List<byte[]> ends = segments.stream().map(Segment::end).toList();
        long[] revisions = segments.stream().mapToLong(Segment::revision).toArray();
        BitSet free = everyOne(segments);
        for (KeySpan span : watched) {
            int first = ceiling(ends, KeySpan.after(span.start().array()));
            int last = span.end().map(end -> ceiling(ends, end.array())).orElse(ends.size());
            int newest = first;
            for (int i = first; i <= last && i < revisions.length; i++) {
                newest = revisions[i] > revisions[newest] ? i : newest;
            }
            IntStream.of(first, newest, last).forEach(free::clear);
        }
        return free;
    }

    private static int ceiling(List<byte[]> ends, byte[] key) {
        int found = Collections.binarySearch(ends, key, Arrays::compareUnsigned);
        return found < 0 ? -found - 1 : found;
    }

    /** Merges under the longest prefixes that are crowded. */
    private void mergeCrowds(List<Segment> segments, BitSet free, WriteBatch writes) throws RocksDBException {
        int common = commonBytes(segments.getFirst(), segments.getLast());
        boolean found = false;
        int first = 0;
        for (int i = 1; i <= segments.size(); i++) {
            if (i == segments.size() || commonBytes(segments.get(i - 1), segments.get(i)) == common) {
                if (i - first >= CROWD) {
                    mergeCrowds(segments.subList(first, i), free.get(first, i), writes);
                    found = true;
                }
                first = i;
            }
        }
        if (!found) {
            BitSet chosen = narrowest(segments);
            chosen.and(free);
            merge(segments, chosen, writes);
        }
    }

    /** Chooses three quarters of the segments. Those with an existing key come last, because they are likely to be watched. */
    private BitSet narrowest(List<Segment> segments) {
        int[] narrowness = new int[segments.size()];
        KeySpan span = KeySpan.between(Bytes.wrap(segments.getFirst().end()), Bytes.wrap(segments.getLast().end()));
        try (Cursor keys = database.cursor(database.index(), database.latest(), span)) {
            keys.first();
            for (int i = 1; i < segments.size(); i++) {
                if (keys.isValid() && Arrays.compareUnsigned(keys.key(), segments.get(i).end()) < 0) {
                    keys.seek(segments.get(i).end());
                } else {
                    narrowness[i] = 1 + commonBytes(segments.get(i - 1), segments.get(i));
                }
            }
        }
        BitSet chosen = new BitSet();
        IntStream.range(1, segments.size()).boxed()
                .sorted(Comparator.comparingInt(i -> -narrowness[i]))
                .limit(segments.size() * 3L / 4)
                .forEach(chosen::set);
        return chosen;
    }

    /** Joins the chosen neighbours. The last of them grows backwards, so that no revision is too low between two writes. */
    private void merge(List<Segment> segments, BitSet chosen, WriteBatch writes) throws RocksDBException {
        for (int first = chosen.nextSetBit(0); first >= 0; first = chosen.nextSetBit(chosen.nextClearBit(first))) {
            List<Segment> run = segments.subList(first, chosen.nextClearBit(first)).reversed();
            if (run.size() > 1) {
                put(writes, new Segment(run.getFirst().end(), run.stream().mapToLong(Segment::revision).max().orElseThrow(), false));
            }
            for (Segment segment : run.subList(1, run.size())) {
                writes.delete(database.meta(), row(segment.end()));
                if (writes.count() >= WRITE_ROWS) {
                    flush(writes);
                }
            }
        }
    }

    private void put(WriteBatch writes, Segment segment) throws RocksDBException {
        byte[] value = ByteBuffer.allocate(Long.BYTES + 1).putLong(segment.revision()).put((byte) (segment.exact() ? 1 : 0)).array();
        writes.put(database.meta(), row(segment.end()), value);
    }

    private void flush(WriteBatch writes) throws RocksDBException {
        sink.write(writes);
        writes.clear();
    }

    private static int commonBytes(Segment one, Segment other) {
        return Arrays.mismatch(one.end(), other.end());
    }

    private static boolean endsAt(Cursor rows, byte[] key) {
        return rows.isValid() && Arrays.equals(rows.key(), row(key));
    }

    private static Cursor cursor(Database database, ReadOptions options) {
        return database.cursor(database.meta(), options, KeySpan.prefix(Bytes.wrap(PREFIX)));
    }

    private static byte[] row(byte[] end) {
        return ByteBuffer.allocate(PREFIX.length + end.length).put(PREFIX).put(end).array();
    }

    private static byte[] cut(byte[] key) {
        return key.length > MAX_KEY_BYTES ? Arrays.copyOf(key, MAX_KEY_BYTES) : key;
    }
}
