package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;

/**
 * Estimates the disk space of spans within one prefix, history included. Not thread-safe.
 *
 * <p>For the files, RocksDB's estimate comes from their indexes, and is a number of whole blocks. For unflushed writes,
 * it would take all rows to have the same size, so this class adds up their lengths itself, before compression.
 */
final class DiskBytes {
    private static final int SLICE_ROWS = 10_000;
    /** The groups of unflushed rows grow until they take this much heap at most. */
    private static final long MAX_HEAP_BYTES = 512 << 10;

    private static final int GROUP_BYTES = 64;
    /** Enough to compare a row with the bounds of any folder, whose bytes may all be escaped. */
    private static final int MAX_ROW_BYTES = 2 * FolderSearch.MAX_NAME_BYTES + 3;

    final FeedSample feed;
    private KeySpan unread;
    private List<Group> groups = new ArrayList<>();
    private long groupLimitBytes;
    private long heapBytes;
    private long unflushedBytes;

    /** Adjacent unflushed rows: the beginning of the first, and the bytes of all earlier groups. */
    @SuppressWarnings("ArrayRecordComponent") // Compared only by row.
    private record Group(byte[] row, long bytesBefore) {}

    DiskBytes(KeySpan prefix) {
        feed = new FeedSample(prefix);
        unread = KeyLayout.versionsOf(prefix);
    }

    /** Reads one slice of the unflushed rows, and returns whether more follow. Finish this before any estimate. */
    boolean readUnflushed(Database database, ReadView view) {
        byte[] kind = new byte[1];
        try (ReadOptions inMemory = new ReadOptions(view.options()).setReadTier(ReadTier.MEMTABLE_TIER);
                Cursor rows = database.cursor(database.versions(), inMemory, unread)) {
            rows.first();
            for (int count = 0; rows.isValid() && count < SLICE_ROWS; count++, rows.next()) {
                byte[] row = rows.key();
                add(Arrays.copyOf(row, Math.min(row.length, MAX_ROW_BYTES)), (long) row.length + rows.value(kind));
                while (heapBytes > MAX_HEAP_BYTES) {
                    regroup();
                }
            }
            unread = rows.isValid() ? unread.startingAt(rows.key()) : unread;
            return rows.isValid();
        }
    }

    private void add(byte[] row, long bytes) {
        if (groups.isEmpty() || unflushedBytes + bytes - groups.getLast().bytesBefore() > groupLimitBytes) {
            groups.add(new Group(row, unflushedBytes));
            heapBytes += GROUP_BYTES + row.length;
        }
        unflushedBytes += bytes;
    }

    private void regroup() {
        List<Group> small = groups;
        long allBytes = unflushedBytes;
        groups = new ArrayList<>();
        groupLimitBytes = Math.max(GROUP_BYTES, 2 * groupLimitBytes);
        heapBytes = 0;
        unflushedBytes = 0;
        for (int at = 0; at < small.size(); at++) {
            long through = at + 1 < small.size() ? small.get(at + 1).bytesBefore() : allBytes;
            add(small.get(at).row(), through - unflushedBytes);
        }
    }

    private long unflushedBefore(Bytes row) {
        int at = Collections.binarySearch(
                groups, new Group(row.array(), 0), Comparator.comparing(Group::row, Arrays::compareUnsigned));
        int next = at >= 0 ? at : -at - 1;
        return next < groups.size() ? groups.get(next).bytesBefore() : unflushedBytes;
    }

    /** The bytes of the span's versions, and of their keys in the change feed. Reads no block of rows. */
    long ofVersions(Database database, KeySpan keys) {
        if (keys.isEmpty()) {
            return 0;
        }
        KeySpan rows = KeyLayout.versionsOf(keys);
        long unflushed = rows.end().map(this::unflushedBefore).orElse(unflushedBytes) - unflushedBefore(rows.start());
        return unflushed + database.fileBytes(database.versions(), rows) + feed.bytesOf(keys);
    }

    /** The bytes of all rows of the keys with a prefix. */
    long ofFolder(Database database, ReadView view, Bytes prefix) {
        KeySpan keys = KeySpan.prefix(prefix);
        long last = keys.end().map(end -> ofLastBlock(database, view, end)).orElse(0L);
        return ofVersions(database, keys) + last + database.fileBytes(database.index(), keys);
    }

    /** RocksDB may place a block anywhere between its last row and the next one, and one value can fill a block. */
    private static long ofLastBlock(Database database, ReadView view, Bytes end) {
        KeySpan beyond = KeySpan.from(end);
        KeySpan rows;
        try (Cursor keys = view.keys(beyond)) {
            keys.first();
            rows = KeyLayout.versionsOf(keys.isValid() ? beyond.endingBefore(keys.key()) : beyond);
        }
        if (database.fileBytes(database.versions(), rows) == 0) {
            return 0;
        }
        try (ReadOptions once = new ReadOptions(view.options()).setFillCache(false);
                Cursor deleted = database.cursor(database.versions(), once, rows)) {
            deleted.first();
            return database.fileBytes(database.versions(), deleted.isValid() ? rows.endingBefore(deleted.key()) : rows);
        }
    }
}
