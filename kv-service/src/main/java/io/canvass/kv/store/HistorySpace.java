package io.canvass.kv.store;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/**
 * Frees the disk space of deleted history. RocksDB does that only when new writes trigger a compaction, so an idle store would
 * never shrink. Thread-safe.
 *
 * <p>The history is rewritten only if at least a third of its versions are deleted. The work per deletion is therefore constant,
 * whatever the size of the store.
 */
final class HistorySpace implements AutoCloseable {
    static final long WORTHWHILE_BYTES = 8 << 20;

    private final RocksDB rocks;
    private final ColumnFamilyHandle versions;
    private final ColumnFamilyHandle changes;
    private final CompactRangeOptions options = new CompactRangeOptions().setExclusiveManualCompaction(false);
    private boolean closed;

    HistorySpace(RocksDB rocks, ColumnFamilyHandle versions, ColumnFamilyHandle changes) {
        this.rocks = rocks;
        this.versions = versions;
        this.changes = changes;
    }

    /** Blocks until the space is free, or until {@link #cancel} is called. */
    void freeIfWorthwhile() throws RocksDBException {
        if (!isWorthwhile()) {
            return;
        }
        try {
            rocks.compactRange(changes, null, null, options);
            rocks.compactRange(versions, null, null, options);
        } catch (RocksDBException e) {
            if (!options.canceled()) {
                throw e;
            }
        }
    }

    private boolean isWorthwhile() throws RocksDBException {
        if (number("live-sst-files-size") + number("cur-size-all-mem-tables") < WORTHWHILE_BYTES) {
            return false;
        }
        long rows = number("num-entries-active-mem-table") + number("num-entries-imm-mem-tables");
        long tombstones = number("num-deletes-active-mem-table") + number("num-deletes-imm-mem-tables");
        for (TableProperties table : rocks.getPropertiesOfAllTables(versions).values()) {
            rows += table.getNumEntries();
            tombstones += table.getNumDeletions();
        }
        return 3 * tombstones >= rows - tombstones;
    }

    private long number(String property) throws RocksDBException {
        return rocks.getLongProperty(versions, "rocksdb." + property);
    }

    /** Stops the running rewrite and all later ones, so that the database can be closed without a long wait. */
    synchronized void cancel() {
        if (!closed) {
            options.setCanceled(true);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        options.close();
    }
}
