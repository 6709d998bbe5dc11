package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.model.StoreException;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompactionOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/**
 * The RocksDB compactions that the store runs itself, all within the {@link CompactionBudget}. One thread may compact,
 * while another calls {@link #watch}. Any thread may cancel.
 */
final class Compactions implements AutoCloseable {
    /** Small files are merged up to this size. Each merge rewrites the result of the previous one. */
    private static final long MAX_MERGED_BYTES = 32L << 20;

    private final RocksDB rocks;
    private final List<ColumnFamilyHandle> families;
    private final CompactionBudget budget;
    /**
     * A running compaction sees the cancel flag only if it was set before. For the write stall, see
     * {@link Database#flushAtOnce}.
     */
    private final CompactRangeOptions options =
            new CompactRangeOptions().setExclusiveManualCompaction(false).setAllowWriteStall(true).setCanceled(false);

    private final Object aborting = new Object();
    private volatile boolean cancelled;
    /** The free space at which the running work is cancelled; 0 if there is none. */
    private volatile long floorBytes;
    /** Replaces {@link #floorBytes} if a checkpoint crowds the disk. Guarded by this. */
    private long crowdedFloorBytes;

    private interface Work {
        void run() throws RocksDBException;
    }

    /** Estimates the effect of a rewrite. */
    interface Forecast {
        Forecast NONE = _ -> false;

        /** Whether so much of the column family is deleted that a second copy of the rest fits on the disk. */
        boolean fitsAtOnce(ColumnFamilyHandle family) throws RocksDBException;
    }

    Compactions(RocksDB rocks, List<ColumnFamilyHandle> families, CompactionBudget budget) {
        this.rocks = rocks;
        this.families = families;
        this.budget = budget;
    }

    int fileCount() {
        return families.stream().mapToInt(family -> new Levels(rocks, family).all().size()).sum();
    }

    /**
     * Merges small files, and empties a level 0 that is too large for RocksDB to compact. RocksDB never merges files
     * that overlap nothing, as the flushes of ascending keys do. Also drops the deleted rows that a view had kept.
     */
    void tidy(Forecast forecast) throws RocksDBException {
        for (ColumnFamilyHandle family : families) {
            orElse(() -> mergeSmallFiles(family), () -> alone(family, () -> mergeSmallFiles(family)));
            Levels levels = new Levels(rocks, family);
            List<SstFileMetaData> flushed = levels.at(0);
            boolean due = flushed.size() >= Levels.MANY_FLUSHED_FILES || Levels.bytes(flushed) >= budget.sliceBytes();
            if (due && isLevel0TooLarge(family, levels) && stepOutOfLevel0(levels).isPresent()
                    && !sharesTooMuch(levels) && !forecast.fitsAtOnce(family)) {
                alone(family, () -> shrinkLevel0(family, forecast));
            }
        }
        for (ColumnFamilyHandle family : families) {
            orElse(() -> dropReleasedRows(family), () -> alone(family, () -> dropReleasedRows(family)));
        }
    }

    /** A compaction keeps the deleted rows that a view can read, and no later one need touch their files again. */
    private void dropReleasedRows(ColumnFamilyHandle family) throws RocksDBException {
        long oldestView = rocks.getLongProperty("rocksdb.num-snapshots") == 0
                ? Long.MAX_VALUE
                : rocks.getLongProperty("rocksdb.oldest-snapshot-sequence");
        long fileBytes = RocksDbOptions.fileBytes(budget.sliceBytes());
        Levels levels = new Levels(rocks, family);
        for (Levels.Pick pick : levels.withOldDeletions(oldestView, budget.budgetBytes(), fileBytes)) {
            boolean _ = compact(family, pick);
        }
    }

    private void mergeSmallFiles(ColumnFamilyHandle family) throws RocksDBException {
        Optional<Levels.Pick> pick = smallFiles(new Levels(rocks, family));
        while (pick.isPresent() && compact(family, pick.get())) {
            pick = smallFiles(new Levels(rocks, family));
        }
    }

    private Optional<Levels.Pick> smallFiles(Levels levels) {
        long maxBytes = Math.min(MAX_MERGED_BYTES, RocksDbOptions.fileBytes(budget.sliceBytes()));
        return levels.smallFiles(Math.min(maxBytes, budget.budgetBytes()), budget.sliceBytes());
    }

    private boolean isLevel0TooLarge(ColumnFamilyHandle family, Levels levels) throws RocksDBException {
        int base = Math.max(1, (int) rocks.getLongProperty(family, "rocksdb.base-level"));
        return Levels.bytes(levels.at(0)) + Levels.bytes(levels.at(base)) > budget.budgetBytes()
                && levels.at(0).stream().noneMatch(SstFileMetaData::beingCompacted);
    }

    private Optional<Levels.Pick> stepOutOfLevel0(Levels levels) {
        return levels.stepOutOfLevel0(budget.budgetBytes(), RocksDbOptions.fileBytes(budget.sliceBytes()));
    }

    /**
     * Moves files out of level 0 until RocksDB can compact the rest within the budget. Run this {@link #alone}. While
     * one of RocksDB's compactions runs, or pauses after a refusal, no newer file is deleted. The intermediate files
     * of these steps would then fill the disk.
     *
     * <p>It stops once a rewrite fits. These steps reach the deletions last, and writes could keep them from ever
     * getting there.
     */
    private void shrinkLevel0(ColumnFamilyHandle family, Forecast forecast) throws RocksDBException {
        while (true) {
            budget.measure();
            Levels levels = new Levels(rocks, family);
            if (!isLevel0TooLarge(family, levels) || forecast.fitsAtOnce(family)) {
                return;
            }
            Optional<Levels.Pick> step = stepOutOfLevel0(levels);
            if (!(step.isPresent() ? compact(family, step.get()) : splitWideFiles(family, budget.budgetBytes() / 2))) {
                return;
            }
        }
    }

    /**
     * @param maxCoveredBytes see {@link Levels#splitsOfWideFiles}
     * @return whether any file was split
     */
    private boolean splitWideFiles(ColumnFamilyHandle family, long maxCoveredBytes) throws RocksDBException {
        boolean split = false;
        for (Levels.Pick pick : new Levels(rocks, family).splitsOfWideFiles(budget.budgetBytes(), maxCoveredBytes)) {
            int before = new Levels(rocks, family).at(pick.level()).size();
            split |= compact(family, pick) && new Levels(rocks, family).at(pick.level()).size() > before;
        }
        return split;
    }

    /** @return false if nothing was done, because RocksDB or a checkpoint has taken the files, or after a cancel */
    private boolean compact(ColumnFamilyHandle family, Levels.Pick pick) throws RocksDBException {
        budget.measure();
        if (cancelled || (budget.isCrowded() && Levels.bytes(pick.files()) > budget.budgetBytes())) {
            return false;
        }
        List<String> names = pick.files().stream().map(SstFileMetaData::fileName).toList();
        try (CompactionOptions output = new CompactionOptions().setOutputFileSizeLimit(pick.fileBytes())) {
            rocks.compactFiles(output, family, names, pick.level(), 0, null);
            return true;
        } catch (RocksDBException e) {
            if (isConflict(e)) {
                return false;
            }
            throw e;
        }
    }

    private static boolean isConflict(RocksDBException e) {
        Status status = e.getStatus();
        return status != null
                && (status.getCode() == Status.Code.Aborted || status.getCode() == Status.Code.InvalidArgument);
    }

    /**
     * Compacts all flushed deletions of a column family into its last level, which frees the space of the deleted rows.
     *
     * @param lastLevel whether to rewrite the files of that level that no deletion concerns
     * @throws StoreException if a copy of the state shares too many of the files
     */
    void rewrite(ColumnFamilyHandle family, BottommostLevelCompaction lastLevel, Forecast forecast)
            throws RocksDBException {
        requireUnshared(family);
        options.setBottommostLevelCompaction(lastLevel);
        Work compactAll = () -> rocks.compactRange(family, null, null, options);
        orElse(() -> aboveFloor(compactAll), () -> alone(family, () -> {
            requireUnshared(family);
            shrinkLevel0(family, forecast);
            boolean _ = splitWideFiles(family, budget.budgetBytes() / 2);
            orElse(compactAll, () -> {
                requireUnshared(family);
                setFloor(floorBytes);
                shrinkLevel0(family, Forecast.NONE);
                boolean _ = splitWideFiles(family, Long.MAX_VALUE);
                compactAll.run();
            });
        }));
    }

    private void requireUnshared(ColumnFamilyHandle family) {
        budget.measure();
        if (sharesTooMuch(new Levels(rocks, family))) {
            throw new StoreException("A backup or snapshot in progress still needs the files, and the disk has no space"
                    + " for a second copy");
        }
    }

    /** A file that is linked into a checkpoint keeps its space after a compaction. */
    private boolean sharesTooMuch(Levels levels) {
        return Levels.bytes(levels.all()) > budget.budgetBytes()
                && Levels.bytes(levels.all().stream().filter(Compactions::isShared).toList()) > budget.budgetBytes();
    }

    private static boolean isShared(SstFileMetaData file) {
        return CompactionBudget.isShared(Path.of(file.path(), file.fileName()));
    }

    /** Runs the fallback if the work fails, which it does for lack of space. */
    private void orElse(Work work, Work fallback) throws RocksDBException {
        try {
            work.run();
        } catch (RocksDBException e) {
            if (cancelled || Database.isDamage(e)) {
                throw e;
            }
            fallback.run();
        }
    }

    /**
     * Runs work that RocksDB has refused. RocksDB counts a compaction's input, but deleted rows make the output far
     * smaller. So the work runs without that check and without other compactions, and {@link #watch} cancels it if the
     * free space falls to {@link StateSpace.Reading#floorBytes}.
     */
    private void alone(ColumnFamilyHandle family, Work work) throws RocksDBException {
        try {
            setOptions(MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
            abortRunning();
            // One compaction must take all deletions for a file that is larger than a slice.
            long largest = new Levels(rocks, family).all().stream().mapToLong(SstFileMetaData::size).max().orElse(0);
            rocks.setOptions(family, MutableColumnFamilyOptions.builder()
                    .setMaxCompactionBytes(Math.max(largest, budget.sliceBytes()))
                    .build());
            budget.suspend();
            aboveFloor(work);
        } finally {
            budget.enforce();
            setOptions(MutableColumnFamilyOptions.builder()
                    .setDisableAutoCompactions(false)
                    .setMaxCompactionBytes(budget.sliceBytes())
                    .build());
        }
    }

    /** RocksDB deletes their output, and later begins again within the budget of that time. */
    private void abortRunning() {
        synchronized (aborting) {
            rocks.abortAllCompactions();
            rocks.resumeAllCompactions();
        }
    }

    private void aboveFloor(Work work) throws RocksDBException {
        try {
            setFloor(budget.disk().floorBytes());
            work.run();
        } finally {
            setFloor(0);
        }
    }

    /** Call this after a checkpoint, which can begin in the middle of any compaction. */
    void filesShared() {
        budget.filesShared();
        synchronized (this) {
            notifyAll();
        }
    }

    /** Tries every column family, because a full disk fails the call after the options have changed. */
    private void setOptions(MutableColumnFamilyOptions change) throws RocksDBException {
        Optional<RocksDBException> failure = Optional.empty();
        for (ColumnFamilyHandle family : families) {
            try {
                rocks.setOptions(family, change);
            } catch (RocksDBException e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /** Also withdraws a cancellation by the previous floor. */
    private synchronized void setFloor(long bytes) {
        floorBytes = bytes;
        crowdedFloorBytes = bytes > 0 ? budget.disk().crowdedFloorBytes() : 0;
        options.setCanceled(cancelled);
        notifyAll();
    }

    private synchronized long currentFloorBytes() {
        return budget.isCrowded() ? Math.max(floorBytes, crowdedFloorBytes) : floorBytes;
    }

    /**
     * Waits for less time than a compaction needs to use up its space, or until {@link #cancel}. Then measures the
     * disk, and cancels a compaction that has reached its floor or lost its space.
     */
    @SuppressWarnings("WaitNotInLoop") // An early measurement does no harm.
    void watch() throws InterruptedException {
        synchronized (this) {
            if (!cancelled) {
                // Assumes that a compaction writes less than 2 MiB in a millisecond.
                long leftBytes =
                        floorBytes > 0 ? budget.disk().freeBytes() - currentFloorBytes() : budget.budgetBytes();
                wait(Math.clamp(leftBytes >> 21, floorBytes > 0 ? 1 : 20, 1000));
            }
        }
        budget.measure();
        synchronized (this) {
            if (budget.disk().freeBytes() < currentFloorBytes()) {
                options.setCanceled(true);
            }
        }
        if (budget.hasLostItsRoom()) {
            abortRunning();
        }
    }

    /** Stops the running rewrite and all later work, so that the database can be closed without a long wait. */
    synchronized void cancel() {
        if (!cancelled) {
            cancelled = true;
            options.setCanceled(true);
            notifyAll();
        }
    }

    boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void close() {
        cancel();
        options.close();
    }
}
