package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of deleted log entries on a background thread, which exits when idle. Thread-safe.
 *
 * <p>A range delete only hides entries until RocksDB compacts them. With ascending keys the SST files rarely overlap,
 * so that can take a long time. This class compacts the deleted range once it uses {@value #WORTHWHILE_BYTES} bytes.
 * Each file is read once. Only the file that contains the base is rewritten, at most
 * {@link LogDatabaseOptions#LOG_TABLE_BYTES}. Smaller ranges, memtables and the WAL are left alone.
 *
 * <p>{@code deleteFilesInRanges} would avoid the reads but is unsafe. It can delete a range tombstone before the
 * entries that it hides. Those entries would reappear and look like corruption.
 */
final class LogReclaimer implements AutoCloseable {
    static final long WORTHWHILE_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(LogReclaimer.class);
    private static final long IDLE_SECONDS = 1;

    private final Path directory;
    private final LogDatabase database;
    private final CompactRangeOptions options = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setAllowWriteStall(false);
    /** One task runs and one waits. Further tasks are discarded, because the waiting one covers their ranges. */
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1), Thread.ofPlatform().name("raft-log-reclaimer").daemon(true).factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    private volatile long dropped;

    LogReclaimer(Path directory, LogDatabase database) {
        this.directory = directory;
        this.database = database;
        thread.allowCoreThreadTimeOut(true);
    }

    /** Schedules reclamation of the entries up to {@code index}. Does not block. */
    void dropped(long index) {
        if (index == 0) {
            return;
        }
        dropped = index;
        thread.execute(this::reclaim);
    }

    private void reclaim() {
        long last = dropped;
        if (options.canceled()) {
            return;
        }
        try {
            long before = bytesUpTo(last);
            if (before < WORTHWHILE_BYTES) {
                return;
            }
            database.db().compactRange(database.log(), EntryCodec.key(0), EntryCodec.key(last), options);
            LOG.info("Reclaimed disk space: the compacted log entries up to index {} used {} bytes in {} and now use {} bytes",
                    last, before, directory, bytesUpTo(last));
        } catch (RocksDBException e) {
            // No data is lost. If the disk is faulty, the next write fails and halts the replica.
            if (!options.canceled()) {
                LOG.warn("Could not free the disk space of compacted log entries in {}: {}. The next compaction will"
                        + " retry.", directory, e.getMessage());
            }
        }
    }

    /** The approximate size in SST files, including deleted entries that are not yet reclaimed. */
    private long bytesUpTo(long index) {
        try (Slice first = new Slice(EntryCodec.key(0));
                Slice end = new Slice(EntryCodec.key(index + 1))) {
            return database.db().getApproximateSizes(
                    database.log(), List.of(new Range(first, end)), SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    /** Cancels any running compaction and waits for it to stop. */
    @Override
    public void close() {
        options.setCanceled(true);
        thread.close();
        options.close();
    }
}
