package io.canvass.kv.store;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreException;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/**
 * Frees the disk space of deleted history. RocksDB does that only when new writes trigger a compaction, so an idle store would
 * never shrink. Any thread may report deletions, and one thread at a time may free space.
 *
 * <p>The history is rewritten if at least a third of its versions or bytes are deleted. The work per deletion is
 * therefore constant, whatever the size of the store. Less is enough when the disk needs the space.
 */
final class HistorySpace implements Compactions.Forecast {
    static final long WORTHWHILE_BYTES = 8 << 20;
    private static final long WORTHWHILE_ON_LOW_DISK_BYTES = 256 << 10;
    /** On a low disk, a rewrite is followed by a pause of this many times its duration. */
    private static final int PAUSE_FACTOR = 3;
    /** The pause ends early when the deleted bytes reach the history's files divided by this. */
    private static final int URGENT_SHARE = 10;
    /** More than any store holds. */
    private static final long EVERYTHING_BYTES = 1L << 46;
    /** RocksDB's sizes include a sequence number for each row. */
    private static final int ROW_BYTES = Long.BYTES;

    private final RocksDB rocks;
    private final Database database;
    private final CompactionBudget budget;
    private final Compactions compactions;
    /** Before compression, since the last rewrite. RocksDB's own compactions may have freed some of them. */
    private final AtomicLong deletedBytes = new AtomicLong();
    /** The value of {@link #deletedBytes} that was last found too small for the files. */
    private long judgedBytes;
    private OptionalLong pausedUntilNanos = OptionalLong.empty();

    /** The rows of a column family in memory and in files, including deleted ones. */
    private record Contents(long rows, long tombstones, long bytes) {}

    HistorySpace(RocksDB rocks, Database database, CompactionBudget budget, Compactions compactions) {
        this.rocks = rocks;
        this.database = database;
        this.budget = budget;
        this.compactions = compactions;
    }

    /** Call this after the deletions are written. */
    void deleted(long bytes) {
        deletedBytes.addAndGet(bytes);
    }

    void deletedEverything() {
        deleted(EVERYTHING_BYTES);
    }

    /** Finds the bytes that were deleted before the database was opened. Reads all versions, if some are deleted. */
    void recount() throws RocksDBException {
        Contents stored = contents(database.versions());
        if (stored.tombstones() == 0) {
            return;
        }
        long liveBytes = 0;
        byte[] kind = new byte[1];
        try (ReadOptions once = new ReadOptions().setFillCache(false);
                Cursor versions = database.cursor(database.versions(), once, KeySpan.ALL)) {
            for (versions.first(); versions.isValid() && !compactions.isCancelled(); versions.next()) {
                liveBytes += versions.key().length + ROW_BYTES + versions.value(kind);
            }
        }
        deletedBytes.accumulateAndGet(stored.bytes() - liveBytes, Math::max);
    }

    /** Whether {@link #freeIfWorthwhile} may put work off, because a rewrite on a low disk has just ended. */
    boolean isPausing(long nowNanos) {
        return nowNanos - pausedUntilNanos.orElse(nowNanos) < 0;
    }

    /** Blocks until the space is free, or until {@link #cancel} is called. */
    void freeIfWorthwhile(LongSupplier nanoTime) throws RocksDBException {
        long deleted = deletedBytes.get();
        if (budget.disk().isLow() && deleted >= WORTHWHILE_ON_LOW_DISK_BYTES) {
            long start = nanoTime.getAsLong();
            if (!isPausing(start) || deleted >= historyFileBytes() / URGENT_SHARE) {
                rewrite(database.families(), BottommostLevelCompaction.kSkip);
                long end = nanoTime.getAsLong();
                pausedUntilNanos = OptionalLong.of(end + PAUSE_FACTOR * (end - start));
            }
        } else if (deleted >= Math.max(WORTHWHILE_BYTES, budget.disk().spareBytes() / 4) || isThirdOfHistory(deleted)) {
            rewrite(List.of(database.versions(), database.changes()), BottommostLevelCompaction.kSkip);
        }
    }

    /** Like {@link #freeIfWorthwhile}, but rewrites every file. */
    void freeAll() throws RocksDBException {
        rewrite(database.families(), BottommostLevelCompaction.kForceOptimized);
    }

    private void rewrite(List<ColumnFamilyHandle> families, BottommostLevelCompaction lastLevel)
            throws RocksDBException {
        if (compactions.isCancelled()) {
            return;
        }
        budget.measure();
        if (!database.canFlush()) {
            throw new StoreException("The disk has no space for the changes that are still in memory");
        }
        long deleted = deletedBytes.get();
        database.scale();
        database.flushAtOnce();
        try {
            rewriteEach(families, lastLevel);
            deletedBytes.addAndGet(-deleted);
            judgedBytes = 0;
        } catch (RocksDBException e) {
            if (!compactions.isCancelled()) {
                throw e;
            }
        }
    }

    /** A column family that lacks space does not hold back the others. */
    private void rewriteEach(List<ColumnFamilyHandle> families, BottommostLevelCompaction lastLevel)
            throws RocksDBException {
        Optional<RocksDBException> failure = Optional.empty();
        for (ColumnFamilyHandle family : families) {
            try {
                compactions.rewrite(family, lastLevel, this);
            } catch (RocksDBException e) {
                if (Database.isDamage(e) || compactions.isCancelled()) {
                    throw e;
                }
                failure = Optional.of(e);
            }
            tidy();
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /** Writes fill level 0 during a long rewrite. {@link FileUpkeep} tidies too, and reports a lasting failure. */
    private void tidy() throws RocksDBException {
        try {
            compactions.tidy(this);
        } catch (RocksDBException e) {
            if (Database.isDamage(e)) {
                throw e;
            }
        }
    }

    @Override
    public boolean fitsAtOnce(ColumnFamilyHandle family) throws RocksDBException {
        long deleted = deletedBytes.get();
        if (!family.equals(database.versions()) || deleted < WORTHWHILE_BYTES) {
            return false;
        }
        double share = (double) deleted / (contents(family).bytes() + contents(database.changes()).bytes());
        // With a third, a rewrite is due.
        return 3 * share >= 1 && (1 - share) * fileBytes(family) < budget.disk().roomBytes();
    }

    private boolean isThirdOfHistory(long deleted) throws RocksDBException {
        if (deleted == judgedBytes || historyFileBytes() < WORTHWHILE_BYTES) {
            return false;
        }
        Contents versions = contents(database.versions());
        if (3 * versions.tombstones() >= versions.rows() - versions.tombstones()
                || 3 * deleted >= versions.bytes() + contents(database.changes()).bytes()) {
            return true;
        }
        judgedBytes = deleted;
        return false;
    }

    private long historyFileBytes() throws RocksDBException {
        return fileBytes(database.versions()) + fileBytes(database.changes());
    }

    private long fileBytes(ColumnFamilyHandle family) throws RocksDBException {
        return number(family, "live-sst-files-size") + number(family, "cur-size-all-mem-tables");
    }

    private Contents contents(ColumnFamilyHandle family) throws RocksDBException {
        long rows = number(family, "num-entries-active-mem-table") + number(family, "num-entries-imm-mem-tables");
        long tombstones = number(family, "num-deletes-active-mem-table") + number(family, "num-deletes-imm-mem-tables");
        long bytes = rows == 0 ? 0 : number(family, "cur-size-all-mem-tables");
        for (TableProperties table : rocks.getPropertiesOfAllTables(family).values()) {
            rows += table.getNumEntries();
            tombstones += table.getNumDeletions();
            bytes += table.getRawKeySize() + table.getRawValueSize();
        }
        return new Contents(rows, tombstones, bytes);
    }

    private long number(ColumnFamilyHandle family, String property) throws RocksDBException {
        return rocks.getLongProperty(family, "rocksdb." + property);
    }

    /** See {@link Compactions#cancel}. */
    void cancel() {
        compactions.cancel();
    }
}
