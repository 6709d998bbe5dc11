package io.canvass.raft.storage;

import java.util.Properties;

import io.canvass.raft.system.OpenFiles;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Statistics;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteOptions;

/**
 * RocksDB options for the Raft store. Native memory stays below {@code MEMTABLES_AT_MOST * (LOG_MEMTABLE_BYTES +
 * META_MEMTABLE_BYTES) + BLOCK_CACHE_BYTES}, about 34 MiB, plus one write batch and a small overhead.
 */
final class LogDatabaseOptions {
    private static final long MIB = 1 << 20;

    /** Small, because the core already keeps the recent entries in memory. */
    static final long LOG_MEMTABLE_BYTES = 8 * MIB;
    /**
     * Every append rewrites the log-end record in the {@code meta} memtable, and when that memtable is full, the log's
     * memtable is flushed with it.
     */
    static final long META_MEMTABLE_BYTES = 2 * MIB;
    /** One active memtable and two being flushed, so that a slow flush does not stall writes immediately. */
    static final int MEMTABLES_AT_MOST = 3;
    /** The cache also holds index blocks, which limits their memory. Log reads are sequential, so it can be small. */
    static final long BLOCK_CACHE_BYTES = 4 * MIB;
    static final long LOG_TABLE_BYTES = 2 * LOG_MEMTABLE_BYTES;
    static final int OPEN_FILES_AT_MOST = OpenFiles.ofThisProcess().log();
    /** Limits the WAL's disk space and its replay time at startup. */
    static final long WAL_BYTES_AT_MOST = 4 * LOG_MEMTABLE_BYTES;

    /** RocksDB begins a new MANIFEST at this size, or at six times the size that its files need. */
    private static final long MANIFEST_BYTES = MIB;
    private static final long LOG_BLOCK_BYTES = 64 << 10;
    private static final int BACKGROUND_JOBS = 2;
    private static final long INFO_LOG_FILES = 2;

    private LogDatabaseOptions() {}

    static Cache blockCache() {
        return new LRUCache(BLOCK_CACHE_BYTES);
    }

    /**
     * Returns the database options. The choice of WAL recovery mode matters for safety:
     *
     * <ul>
     *   <li>kTolerateCorruptedTailRecords is used. It drops an incomplete last record, which was never synced and so
     *       never acknowledged. It refuses a complete record with a bad checksum. It cannot tell a corrupt length from
     *       an incomplete record, so {@link WriteAheadLog} checks that first.
     *   <li>kPointInTimeRecovery stops at the first corruption, which would silently lose votes and acknowledged
     *       entries.
     *   <li>kAbsoluteConsistency refuses to open after a crash that tore the last record (rocksdb #1351).
     * </ul>
     *
     * <p>WAL recycling is off, because a recycled file has no recognisable end.
     */
    static DBOptions database(Statistics statistics) {
        Properties notInJavaApi = new Properties();
        // Record the sizes of closed WAL files, so that a missing or truncated one is not mistaken for a torn tail.
        notInJavaApi.setProperty("track_and_verify_wals_in_manifest", "true");
        DBOptions options = DBOptions.getDBOptionsFromProps(notInJavaApi);
        if (options == null) {
            throw new StorageException("This RocksDB does not know the option track_and_verify_wals_in_manifest. "
                    + "Use the version of rocksdbjni that Canvass was built with.");
        }
        return options.setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setRecycleLogFileNum(0)
                .setParanoidChecks(true)
                .setManualWalFlush(false)
                // The column families share one WAL, which can be deleted only when both are flushed.
                .setAtomicFlush(true)
                .setMaxTotalWalSize(WAL_BYTES_AT_MOST)
                // No automatic recovery: after a failed write or sync, the disk's contents are unknown.
                .setMaxBgErrorResumeCount(0)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setMaxOpenFiles(OPEN_FILES_AT_MOST)
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                .setStatistics(statistics)
                .setStatsDumpPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(INFO_LOG_FILES);
    }

    /** Options for the {@code meta} column family and the unused {@code default} one. */
    static ColumnFamilyOptions meta(Cache blockCache) {
        return common(blockCache).setWriteBufferSize(META_MEMTABLE_BYTES);
    }

    /**
     * Keys are ascending, so flushed files do not overlap and compaction moves them without rewriting. Disabling
     * compaction would save nothing.
     */
    static ColumnFamilyOptions log(Cache blockCache) {
        return common(blockCache)
                .setWriteBufferSize(LOG_MEMTABLE_BYTES)
                .setTargetFileSizeBase(LOG_TABLE_BYTES)
                .setLevelCompactionDynamicLevelBytes(true);
    }

    private static ColumnFamilyOptions common(Cache blockCache) {
        return new ColumnFamilyOptions()
                .setMaxWriteBufferNumber(MEMTABLES_AT_MOST)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setTableFormatConfig(RocksFiles.tableFormat()
                        .setBlockCache(blockCache)
                        .setCacheIndexAndFilterBlocks(true)
                        .setBlockSize(LOG_BLOCK_BYTES));
    }

    /** The options for every write in this package. RocksDB does not sync by default. */
    static WriteOptions syncedWrites() {
        return new WriteOptions().setSync(true).setDisableWAL(false).setIgnoreMissingColumnFamilies(false);
    }

    /** @throws StorageException if these options could lose an acknowledged write */
    static void requireDurable(DBOptions database, WriteOptions writes) {
        if (!writes.sync() || writes.disableWAL() || database.manualWalFlush() || database.recycleLogFileNum() != 0
                || database.walRecoveryMode() != WALRecoveryMode.TolerateCorruptedTailRecords) {
            throw new StorageException("The options of the Raft store would lose acknowledged writes: sync="
                    + writes.sync() + ", disableWAL=" + writes.disableWAL() + ", manualWalFlush="
                    + database.manualWalFlush() + ", recycleLogFileNum=" + database.recycleLogFileNum() + ","
                    + " walRecoveryMode=" + database.walRecoveryMode() + ". This is a bug in Canvass; please report it.");
        }
    }
}
