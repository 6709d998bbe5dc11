package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.TreeMap;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/**
 * Divides the files of the change feed among the keys of one prefix. The feed stores a key again for each write, but is
 * sorted by revision. So this class halves the revisions until each part is small, and samples the keys at the start of
 * each part. Not thread-safe.
 */
final class FeedSample {
    /** There are up to twice as many parts. */
    private static final int PARTS = 64;
    private static final int KEYS_PER_PART = 8;
    private static final int READ_BYTES = 16 << 10;
    /** The golden ratio, whose multiples never fall into step with teams that write in turn. */
    private static final double STEP = 0.6180339887498949;

    private final KeySpan prefix;
    private final Deque<Part> unread = new ArrayDeque<>();
    /** The bytes that each sampled key stands for. */
    private final NavigableMap<byte[], Long> keys = new TreeMap<>(Arrays::compareUnsigned);
    /** Where the next key lies in its share of a part, from 0 to 1. */
    private double offset;
    private long partBytes = -1;

    /** Revisions, both inclusive. */
    private record Part(long first, long last) {
        long bytes(Database database) {
            return database.fileBytes(database.changes(), KeyLayout.changesBetween(first, last));
        }
    }

    FeedSample(KeySpan prefix) {
        this.prefix = prefix;
    }

    /** Halves or samples one part, and returns whether more follow. Finish this before any estimate. */
    boolean slice(Database database, ReadView view) {
        Part part = partBytes < 0 ? new Part(0, view.state().revision()) : unread.pop();
        long bytes = part.bytes(database);
        partBytes = partBytes < 0 ? bytes / PARTS : partBytes;
        if (bytes > partBytes && part.first() < part.last()) {
            long middle = (part.first() + part.last()) >>> 1;
            unread.push(new Part(middle + 1, part.last()));
            unread.push(new Part(part.first(), middle));
        } else if (bytes > 0) {
            sample(database, view, part, bytes);
        }
        return !unread.isEmpty();
    }

    private void sample(Database database, ReadView view, Part part, long bytes) {
        // The changes that were read, by their position in the bytes.
        NavigableMap<Integer, KeyLayout.Changed> changes = new TreeMap<>();
        int read = 0;
        KeySpan revisions = KeyLayout.changesBetween(part.first(), part.last());
        try (ReadOptions once = new ReadOptions(view.options()).setFillCache(false);
                Cursor rows = database.cursor(database.changes(), once, revisions)) {
            byte[] head = new byte[READ_BYTES];
            for (rows.first(); rows.isValid() && read < READ_BYTES; rows.next()) {
                ByteBuffer row = ByteBuffer.wrap(head, 0, Math.min(rows.value(head), READ_BYTES));
                while (row.remaining() > Integer.BYTES) {
                    changes.put(read + row.position(), KeyLayout.nextBeginning(row, FolderSearch.MAX_NAME_BYTES));
                }
                read += row.limit();
            }
        }
        for (int i = 0; i < KEYS_PER_PART && !changes.isEmpty(); i++) {
            offset = (offset + STEP) % 1;
            KeyLayout.Changed change = changes.floorEntry((int) ((i + offset) * read / KEYS_PER_PART)).getValue();
            boolean isKey = change.kind() == KeyLayout.PUT || change.kind() == KeyLayout.DELETE;
            if (isKey && prefix.contains(Bytes.wrap(change.key()))) {
                keys.merge(change.key(), bytes / KEYS_PER_PART, Long::sum);
            }
        }
    }

    long bytesOf(KeySpan span) {
        return span.within(keys).values().stream().mapToLong(Long::longValue).sum();
    }
}
