package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

import io.canvass.kv.store.model.StoreLimits;
import io.canvass.raft.storage.RocksFiles;
import io.canvass.raft.storage.RocksLibrary;
import io.canvass.raft.system.OpenFiles;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;

/**
 * The RocksDB options of the state store. Owns the block cache, and must outlive every {@link Database} that uses it.
 */
final class RocksDbOptions implements AutoCloseable {
    static {
        RocksLibrary.load();
    }

    private static final int MAX_OPEN_FILES = OpenFiles.ofThisProcess().state();
    /** The limit on open files is divided among the shards. With the default of 64 shards, files are closed long before the limit. */
    private static final int OPEN_FILE_SHARD_BITS = 2;
    /** One flush and two compactions, so that the small column families do not wait behind a rewrite of the whole history. */
    private static final int MAX_BACKGROUND_JOBS = 3;
    /** Memtables per column family, including the active one. When all are full, writes wait for a flush. */
    private static final int MAX_WRITE_BUFFERS = 4;
    /** Memtables grow in these steps. With the default of 1 MiB, half-empty blocks would cause early flushes. */
    private static final long ARENA_BLOCK_BYTES = 128 << 10;
    /** Each compaction rewrites most of the history, so it waits for this many flushed files. RocksDB's default is 4. */
    private static final int HISTORY_FILES_PER_COMPACTION = 12;
    /**
     * RocksDB throttles writes at this many flushed files, and soon so hard that applying pauses for seconds. Each flush adds a file
     * to every column family, and under heavy load the default of 20 is reached during one rewrite of the history.
     */
    private static final int FILES_BEFORE_THROTTLING = 64;
    private static final int FILES_BEFORE_STOPPING = 96;
    /** The size of a compaction, and of the first level of the history, on a disk with ample space. */
    static final long MAX_SLICE_BYTES = 256L << 20;
    private static final int FILES_PER_SLICE = 4;
    /** RocksDB begins a new MANIFEST at this size, or at six times the size that its files need. */
    private static final long MAX_MANIFEST_BYTES = 1L << 20;
    /** Each compaction of the history leaves a range tombstone, and reads sort those that are in memory. */
    private static final int MAX_UNFLUSHED_RANGE_DELETIONS = 1000;
    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final double FILTER_SHARE_OF_MEMTABLE = 0.005;
    private static final int MAX_INFO_LOGS = 4;
    /** An SST file is compacted if half of its rows are deletions, or if any window of rows reaches the trigger. */
    private static final int DELETION_WINDOW_ROWS = 4096;

    private static final int DELETION_TRIGGER_ROWS = 3072;
    private static final double DELETION_RATIO = 0.5;
    private static final long MAX_INFO_LOG_BYTES = 4L << 20;

    private static final int SHARDS_BY_SIZE = -1;
    /** Index and filter blocks may use this share before data blocks can evict them. */
    private static final double INDEX_SHARE_OF_CACHE = 0.8;

    private final Function<Path, StateSpace> spaces;
    private final Cache cache;
    private final BloomFilter filter;
    private final DBOptions database;
    private final TablePropertiesCollectorFactory deletions;
    private final ColumnFamilyOptions current;
    private final ColumnFamilyOptions history;

    RocksDbOptions(StoreLimits limits) {
        this(limits, StateSpace::of);
    }

    RocksDbOptions(StoreLimits limits, Function<Path, StateSpace> spaces) {
        this.spaces = spaces;
        cache = new LRUCache(limits.blockCacheBytes(), SHARDS_BY_SIZE, false, INDEX_SHARE_OF_CACHE);
        filter = new BloomFilter(BLOOM_BITS_PER_KEY);
        database = new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // Without a WAL, only atomic flushes keep the column families consistent after a crash.
                .setAtomicFlush(true)
                // Memtables cannot be trusted after a failed write. A clean close flushes explicitly.
                .setAvoidFlushDuringShutdown(true)
                .setDbWriteBufferSize(limits.writeBufferBytes())
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setTableCacheNumshardbits(OPEN_FILE_SHARD_BITS)
                .setMaxBackgroundJobs(MAX_BACKGROUND_JOBS)
                .setMaxManifestFileSize(MAX_MANIFEST_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(MAX_INFO_LOGS)
                .setMaxLogFileSize(MAX_INFO_LOG_BYTES)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
        // Frees the space of deleted rows even in key ranges that get no more writes.
        deletions = TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                DELETION_WINDOW_ROWS, DELETION_TRIGGER_ROWS, DELETION_RATIO);
        try (Options options = new Options()) {
            // ColumnFamilyOptions has no setter for this, but copies it from Options.
            options.setTablePropertiesCollectorFactory(List.of(deletions));
            current = withCommonOptions(new ColumnFamilyOptions(options), limits);
        }
        // These rows are small. With the default of 256 MiB, every few flushes would rewrite millions of them.
        current.setMaxBytesForLevelBase(limits.writeBufferBytes());
        history = withCommonOptions(new ColumnFamilyOptions(), limits)
                .setLevel0FileNumCompactionTrigger(HISTORY_FILES_PER_COMPACTION)
                .setMaxBytesForLevelBase(MAX_SLICE_BYTES);
    }

    private ColumnFamilyOptions withCommonOptions(ColumnFamilyOptions family, StoreLimits limits) {
        return family.setWriteBufferSize(limits.writeBufferBytes())
                .setMaxWriteBufferNumber(MAX_WRITE_BUFFERS)
                .setLevel0SlowdownWritesTrigger(FILES_BEFORE_THROTTLING)
                .setLevel0StopWritesTrigger(FILES_BEFORE_STOPPING)
                .setMaxCompactionBytes(MAX_SLICE_BYTES)
                .setTargetFileSizeBase(fileBytes(MAX_SLICE_BYTES))
                .setMemtableMaxRangeDeletions(MAX_UNFLUSHED_RANGE_DELETIONS)
                .setArenaBlockSize(ARENA_BLOCK_BYTES)
                // Lets a lookup skip the memtables for a key that they lack, such as a new idempotency key.
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(FILTER_SHARE_OF_MEMTABLE)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(RocksFiles.tableFormat()
                        .setBlockCache(cache)
                        .setFilterPolicy(filter)
                        // Otherwise these blocks would use unbounded memory outside the cache.
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true)
                        // Partition indexes and filters, so that a cache miss does not read megabytes.
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        .setPinTopLevelIndexAndFilter(true)
                        .setPinL0FilterAndIndexBlocksInCache(true));
    }

    static long fileBytes(long sliceBytes) {
        return sliceBytes / FILES_PER_SLICE;
    }

    /**
     * Returns the options with which a flush writes at most one slice, and a compaction reads about three. The largest
     * compaction is that of level 0, which begins when that level has the size of the first level.
     *
     * @param family {@link #current} or {@link #history}
     */
    static MutableColumnFamilyOptions scaled(ColumnFamilyOptions family, long sliceBytes) {
        return MutableColumnFamilyOptions.builder()
                .setWriteBufferSize(Math.min(family.writeBufferSize(), sliceBytes))
                .setMaxBytesForLevelBase(Math.min(family.maxBytesForLevelBase(), sliceBytes))
                .setMaxCompactionBytes(sliceBytes)
                .setTargetFileSizeBase(fileBytes(sliceBytes))
                .build();
    }

    StateSpace spaceOf(Path directory) {
        return spaces.apply(directory);
    }

    DBOptions database() {
        return database;
    }

    /** For the column families that hold the current state. */
    ColumnFamilyOptions current() {
        return current;
    }

    /** For {@code versions} and {@code changes}. Deletions do not trigger their compaction; {@link HistorySpace} does. */
    ColumnFamilyOptions history() {
        return history;
    }

    @Override
    public void close() {
        database.close();
        current.close();
        history.close();
        deletions.close();
        filter.close();
        cache.close();
    }
}
