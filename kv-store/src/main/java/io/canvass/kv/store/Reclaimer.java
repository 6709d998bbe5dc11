package io.canvass.kv.store;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Deletes compacted history in bounded steps, while entries are being applied. The deletion changes neither the readable data
 * nor the state hash. Progress is stored in the {@code reclaimed} row, and steps lost in a crash are repeated.
 *
 * <p>A step scans {@code changes} up to some revision, its <em>end</em>. For each key found, it keeps the newest
 * version at or below the end, unless that is a deletion, and deletes all older versions. It visits each key once, in
 * storage order, so it reads about as much as it deletes.
 *
 * <p>The scan of a key stops at the <em>base</em>, which is the end of the previous step. Only tombstones lie beyond
 * it, and scanning them for every key would be slow whenever RocksDB's own compaction is behind.
 */
final class Reclaimer {
    /**
     * A step ends with the revision that reaches one of these three limits. Each distinct key costs a seek, so a step covers many
     * changes if they concern few keys.
     */
    private static final int STEP_KEYS = 32_768;

    private static final int STEP_CHANGES = 8 * STEP_KEYS;

    private static final long STEP_BYTES = 4L << 20;
    /** Maximum deletions per write, so that the apply thread is never blocked for long. */
    private static final int WRITE_ROWS = 1000;

    private final Database database;
    private final Sink sink;
    private final long target;
    private final WriteBatch writes;
    private final ReadOptions options;
    private final DeletionSummary deleted;
    private final byte[] kind = new byte[1];
    private long deletedBytes;
    private int changesLeft;
    private long bytesLeft = STEP_BYTES;

    /** Receives the deletions. A read or a crash may happen between any two writes. */
    interface Sink {
        void write(WriteBatch removals) throws RocksDBException;
    }

    private Reclaimer(Database database, Sink sink, long target, List<KeySpan> watched, int maxChanges, WriteBatch writes, ReadOptions options) {
        this.changesLeft = maxChanges;
        this.database = database;
        this.sink = sink;
        this.target = target;
        this.writes = writes;
        this.options = options;
        this.deleted = new DeletionSummary(database, sink, DeletionSummary.MAX_BYTES, watched);
    }

    static boolean isDue(Database database, StoreState published) {
        return database.reclaimed(database.latest()) < published.compactRevision();
    }

    /**
     * @param published a state that readers have already been given, so none will read below its compact revision
     * @return whether more work remains
     */
    static boolean step(Database database, StoreState published, List<KeySpan> watched) throws RocksDBException {
        return step(database, published, watched, STEP_CHANGES, database::write);
    }

    static boolean step(Database database, StoreState published, List<KeySpan> watched, int maxChanges, Sink sink) throws RocksDBException {
        if (!isDue(database, published)) {
            return false;
        }
        try (WriteBatch writes = new WriteBatch();
                ReadOptions options = new ReadOptions().setFillCache(false)) {
            synchronized (database.reclaiming()) {
                return new Reclaimer(database, sink, published.compactRevision(), watched, maxChanges, writes, options).step();
            }
        }
    }

    private boolean step() throws RocksDBException {
        long from = database.reclaimed(options);
        long base = database.reclaimBase(options);
        SortedSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        long end = collect(from, keys);
        if (database.get(database.system(), options, SystemLayout.automaticCompaction()).isPresent()) {
            deleted.write();
        }
        prune(keys, end, base);
        // Delete the changes last, because a retry after a crash needs them to find the keys.
        removeChanges(from, Math.min(end, target - 1));
        boolean whole = end == target;
        boolean done = whole && removeSamples();
        // Recording the target revision would mark the work as finished. If the step reached the target but some time samples
        // are not deleted yet, record the revision before the target, so that another step runs and deletes them. That step
        // processes the target revision again, which is harmless.
        byte[] reached = KeyLayout.number(whole && !done ? end - 1 : end);
        writes.put(database.meta(), KeyLayout.RECLAIMED_KEY, reached);
        // An earlier release may have stopped mid-step. The base is then valid only after a complete pass.
        if (whole || base == from) {
            writes.put(database.meta(), KeyLayout.RECLAIM_BASE_KEY, reached);
        }
        sink.write(writes);
        database.historySpace().deleted(deletedBytes);
        return !done;
    }

    /**
     * @param keys receives the changed keys
     * @return the last revision of this step
     */
    private long collect(long from, SortedSet<byte[]> keys) throws RocksDBException {
        long end = from;
        try (Cursor changes = database.cursor(database.changes(), options, KeyLayout.changesBetween(from, target))) {
            for (changes.first(); changes.isValid(); changes.next()) {
                long revision = KeyLayout.number(changes.key());
                if (changesLeft <= 0 || bytesLeft <= 0 || keys.size() >= STEP_KEYS) {
                    return end;
                }
                byte[] row = changes.value();
                deletedBytes += Long.BYTES + row.length;
                for (KeyLayout.Changed change : KeyLayout.changed(row)) {
                    changesLeft--;
                    if (change.kind() == KeyLayout.DELETE) {
                        deleted.add(change.key(), revision);
                    }
                    if ((change.kind() == KeyLayout.PUT || change.kind() == KeyLayout.DELETE) && keys.add(change.key())) {
                        bytesLeft -= change.key().length;
                    }
                }
                end = revision;
            }
        }
        return target;
    }

    /** The changes at the target revision are kept, and the next compaction starts there. */
    private void removeChanges(long from, long to) throws RocksDBException {
        if (from <= to) {
            writes.deleteRange(database.changes(), KeyLayout.number(from), KeyLayout.number(to + 1));
        }
    }

    private void remove(ColumnFamilyHandle family, byte[] row) throws RocksDBException {
        writes.delete(family, row);
        if (writes.count() >= WRITE_ROWS) {
            sink.write(writes);
            writes.clear();
        }
    }

    private void prune(SortedSet<byte[]> keys, long end, long base) throws RocksDBException {
        if (keys.isEmpty()) {
            return;
        }
        KeySpan span = KeySpan.between(Bytes.wrap(keys.first()), Bytes.wrap(KeySpan.after(keys.last())));
        try (Cursor versions = database.cursor(database.versions(), options, KeyLayout.versionsOf(span))) {
            for (byte[] key : keys) {
                prune(versions, KeyLayout.versionKey(key, end), base);
            }
        }
    }

    private void prune(Cursor versions, byte[] newest, long base) throws RocksDBException {
        versions.seek(newest);
        if (!isOfKey(versions, newest) || KeyLayout.revisionOf(versions.key()) <= base) {
            return;
        }
        boolean deletes = KeyLayout.kindOf(versions.value()[0]) == KeyLayout.DELETE;
        Optional<byte[]> deletion = deletes ? Optional.of(versions.key()) : Optional.empty();
        for (versions.next(); isOfKey(versions, newest); versions.next()) {
            deletedBytes += versions.key().length + versions.value(kind);
            remove(database.versions(), versions.key());
            if (KeyLayout.revisionOf(versions.key()) <= base) {
                break;
            }
        }
        if (deletion.isPresent()) {
            // The key's deletion record must be removed last. Otherwise an older version would briefly become the key's value
            // again.
            remove(database.versions(), deletion.get());
        }
    }

    private static boolean isOfKey(Cursor versions, byte[] row) {
        return versions.isValid() && KeyLayout.sameKey(versions.key(), row);
    }

    /** @return whether all samples of compacted revisions are now deleted */
    private boolean removeSamples() throws RocksDBException {
        int removed = 0;
        try (Cursor rows = database.cursor(database.system(), options, SystemLayout.all(SystemLayout.SAMPLE))) {
            for (rows.first(); rows.isValid() && KeyLayout.number(rows.value()) < target; rows.next()) {
                if (removed == STEP_KEYS) {
                    return false;
                }
                remove(database.system(), rows.key());
                removed++;
            }
            return true;
        }
    }
}
