package io.canvass.kv.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.storage.RocksFiles;
import io.canvass.raft.storage.RocksManifest;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB database with the column families of {@link KeyLayout}. Writes skip the WAL, because the Raft log serves
 * that purpose. Thread-safe, except that no call may overlap {@link #close}.
 */
final class Database implements AutoCloseable {
    /** The order matches the column family handles. */
    private static final List<String> FAMILIES = List.of("default", "meta", "index", "versions", "changes");

    private static final List<String> HISTORY_FAMILIES = List.of("versions", "changes");

    private static final String CHECK_ACCESS =
            " Check the disk, its inodes (df -i), and the owner and permissions of the files. Then try again.";

    private final RocksDB rocks;
    private final List<ColumnFamilyHandle> handles;
    private final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
    private final ReadOptions latest = new ReadOptions();
    private final RecentKeys recent = new RecentKeys(RecentKeys.MAX_BYTES);
    private final ChangeQueue changeQueue = new ChangeQueue();
    private final ResultSummaries resultSummaries = new ResultSummaries();
    private final KnownCounts counts = new KnownCounts(KnownCounts.MAX_BYTES);
    private final CountTable countTable = new CountTable();
    private final DeletedKeys deleted = new DeletedKeys(DeletedKeys.MAX_BYTES);
    private final Set<ReadView> pinned = new LinkedHashSet<>();
    private final EmptySpans withoutKeys = new EmptySpans();
    private final EmptySpans withoutRows = new EmptySpans();
    private final RocksDbOptions rocksOptions;
    private final CompactionBudget budget;
    private final Compactions compactions;
    private final HistorySpace historySpace;
    private final FileUpkeep upkeep;
    private final Object reclaiming = new Object();
    private Optional<byte[]> systemRow = Optional.empty();
    private boolean systemRowKnown;
    /** 0 until it is read. */
    private long newestFormat;
    /** The slice size that the options are scaled to; 0 if scaling is incomplete. Guarded by this. */
    private long sliceBytes = RocksDbOptions.MAX_SLICE_BYTES;

    private Database(
            RocksDB rocks, List<ColumnFamilyHandle> handles, RocksDbOptions rocksOptions, CompactionBudget budget) {
        this.rocks = rocks;
        this.handles = handles;
        this.rocksOptions = rocksOptions;
        this.budget = budget;
        this.compactions = new Compactions(rocks, handles, budget);
        this.historySpace = new HistorySpace(rocks, this, budget, compactions);
        this.upkeep = new FileUpkeep(this, budget, compactions);
    }

    /** Opens a fully initialised store in any supported format. An append to its manifest that a power cut tore is dropped. */
    static Database open(Path directory, RocksDbOptions rocksOptions) {
        dropTornEnd(directory, rocksOptions, 0);
        return openCopy(directory, rocksOptions);
    }

    /**
     * @param durableIndex the store is known to be flushed up to this index, so a MANIFEST end that is needed to reach
     *     it counts as damaged, not as torn
     */
    static void dropTornEnd(Path directory, RocksDbOptions rocksOptions, long durableIndex) {
        dropTornEnd(directory, () -> {
            try (Database remaining = openReadOnly(directory, rocksOptions)) {
                RocksFiles.requireTables(remaining.rocks);
                if (remaining.state(remaining.latest()).appliedIndex() < durableIndex) {
                    throw new DamagedStateException("The state store in " + directory + " cannot be opened: its MANIFEST has lost"
                            + " records that were synced. Nothing was changed." + StoreException.REMEDY);
                }
            } catch (RocksDBException e) {
                throw cannotOpen(directory, e);
            }
        });
    }

    /** Like {@link #open}, for a copy that was synced as a whole, and so cannot be torn. */
    static Database openCopy(Path directory, RocksDbOptions rocksOptions) {
        requireComplete(directory);
        return openKnown(directory, rocksOptions);
    }

    /** @param check throws if the store is unusable without the MANIFEST's torn end, which is then put back */
    private static void dropTornEnd(Path directory, Runnable check) {
        try (RocksManifest.Cut cut = RocksManifest.read(directory).cutTornEnd()) {
            if (!cut.isEmpty()) {
                check.run();
                cut.keep();
            }
        } catch (IOException e) {
            throw inaccessible(directory, e);
        }
    }

    private static void requireComplete(Path directory) {
        if (format(directory).isEmpty()) {
            throw new DamagedStateException("The directory " + directory + " does not contain a complete state store."
                    + " No format version was found. Nothing was changed." + StoreException.REMEDY);
        }
    }

    /** Opens a store read-only. Several readers may do so at once, provided that there is no writer. */
    static Database openReadOnly(Path directory, RocksDbOptions rocksOptions) {
        requireComplete(directory);
        return openKnown(directory, rocksOptions, RocksDB::openReadOnly);
    }

    /** Durably creates an empty store, or finishes a creation that a crash interrupted. */
    static Database create(Path directory, RocksDbOptions rocksOptions) {
        dropTornEnd(directory, () -> format(directory));
        boolean complete = format(directory).isPresent();
        Database database = openKnown(directory, rocksOptions);
        try {
            if (!complete) {
                database.initialize();
            }
            return database;
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    private void initialize() {
        try (WriteBatch batch = new WriteBatch()) {
            // ApplyBatch upgrades the format when a command first needs it.
            batch.put(meta(), KeyLayout.FORMAT_KEY, KeyLayout.number(Formats.FIRST));
            batch.put(meta(), KeyLayout.STATE_KEY, StoreState.EMPTY.encode());
            write(batch);
            flush();
        } catch (RocksDBException e) {
            throw new StoreException("The state store could not be created: " + e.getMessage(), e);
        }
    }

    private static Database openKnown(Path directory, RocksDbOptions rocksOptions) {
        return openKnown(directory, rocksOptions, RocksDB::open);
    }

    /** Opens RocksDB either read-write or read-only. */
    private interface Opening {
        RocksDB open(
                DBOptions options,
                String path,
                List<ColumnFamilyDescriptor> families,
                List<ColumnFamilyHandle> handles)
                throws RocksDBException;
    }

    private static Database openKnown(Path directory, RocksDbOptions rocksOptions, Opening opening) {
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        for (String name : FAMILIES) {
            ColumnFamilyOptions options = optionsOf(name, rocksOptions);
            families.add(new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.US_ASCII), options));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions(rocksOptions.database())) {
            CompactionBudget budget = new CompactionBudget(directory, rocksOptions.spaceOf(directory));
            try {
                RocksDB rocks = opening.open(budget.applyTo(options), directory.toString(), families, handles);
                return new Database(rocks, handles, rocksOptions, budget);
            } catch (RocksDBException e) {
                budget.close();
                throw e;
            }
        } catch (RocksDBException e) {
            throw cannotOpen(directory, e);
        }
    }

    private static ColumnFamilyOptions optionsOf(String family, RocksDbOptions rocksOptions) {
        return HISTORY_FAMILIES.contains(family) ? rocksOptions.history() : rocksOptions.current();
    }

    /**
     * The store's format; empty if it is missing or not fully initialised. Opens it read-only, so that a newer
     * release's directory is not modified.
     */
    private static Optional<Long> format(Path directory) {
        Optional<Long> format = storedFormat(directory);
        format.ifPresent(found -> requireKnown(directory, found));
        return format;
    }

    /** Like {@link #format}, but also returns one that this release does not know. */
    static Optional<Long> storedFormat(Path directory) {
        if (Files.notExists(directory.resolve("CURRENT"))) {
            return Optional.empty();
        }
        try {
            Optional<String> damage = RocksManifest.read(directory).damageOfCopy();
            if (damage.isPresent()) {
                throw new DamagedStateException("The state store in " + directory + " cannot be opened: it has " + damage.get() + "."
                        + StoreException.REMEDY);
            }
            if (!RocksFiles.columnFamilies(directory).contains("meta")) {
                return Optional.empty();
            }
        } catch (IOException e) {
            throw inaccessible(directory, e);
        } catch (RocksDBException e) {
            throw cannotOpen(directory, e);
        }
        return readFormat(directory);
    }

    static void requireKnown(Path directory, long format) {
        if (format < Formats.FIRST || format > Formats.NEWEST) {
            throw new StoreException("The state store in " + directory + " has format " + format
                    + "; this version of Canvass reads formats " + Formats.FIRST + " to "
                    + Formats.NEWEST + ". Nothing was changed. Start the version"
                    + " that wrote the store, or a newer one.");
        }
    }

    private static Optional<Long> readFormat(Path directory) {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions();
                ColumnFamilyOptions family = new ColumnFamilyOptions();
                RocksDB rocks = RocksDB.openReadOnly(
                        options,
                        directory.toString(),
                        List.of(
                                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family),
                                new ColumnFamilyDescriptor("meta".getBytes(StandardCharsets.US_ASCII), family)),
                        handles)) {
            byte @Nullable [] row = rocks.get(handles.getLast(), KeyLayout.FORMAT_KEY);
            return row == null ? Optional.empty() : Optional.of(KeyLayout.number(row));
        } catch (RocksDBException e) {
            requireUnused(directory);
            throw cannotOpen(directory, e);
        }
    }

    /** A read-only open takes no lock, so a file that a running store has just deleted looks like damage. */
    private static void requireUnused(Path directory) {
        try (Options lockOnly = new Options().setErrorIfExists(true)) {
            RocksDB.open(lockOnly, directory.toString()).close();
        } catch (RocksDBException e) {
            if (isLocked(directory, e)) {
                throw cannotOpen(directory, e);
            }
        }
    }

    /** RocksDB has no status code for this, but both of its messages name the lock file. So does a failure to open that file. */
    private static boolean isLocked(Path directory, RocksDBException e) {
        return String.valueOf(e.getMessage()).contains("LOCK: ") && Files.isWritable(directory.resolve("LOCK"));
    }

    private static StoreException cannotOpen(Path directory, RocksDBException e) {
        String message = String.valueOf(e.getMessage());
        if (isLocked(directory, e)) {
            return new StoreException("The state store in " + directory + " is in use by another process or another"
                    + " store of this process. Nothing was changed. Stop the other one first.", e);
        }
        String sentence = "The state store in " + directory + " cannot be opened: " + message;
        return isDamage(e) || RocksFiles.isMissingFile(e)
                ? new DamagedStateException(sentence + "." + StoreException.REMEDY, e)
                : new StoreException(sentence + "." + CHECK_ACCESS, e);
    }

    private static StoreException inaccessible(Path directory, IOException e) {
        return new StoreException("The state store in " + directory + " cannot be opened: " + e + "." + CHECK_ACCESS, e);
    }

    /** Whether the error is corruption rather than an I/O failure. */
    static boolean isDamage(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    }

    List<ColumnFamilyHandle> families() {
        return handles;
    }

    ColumnFamilyHandle meta() {
        return handles.get(1);
    }

    ColumnFamilyHandle index() {
        return handles.get(2);
    }

    ColumnFamilyHandle versions() {
        return handles.get(3);
    }

    ColumnFamilyHandle changes() {
        return handles.get(4);
    }

    /**
     * System rows use the {@code default} column family, which every RocksDB database has. Older releases can therefore
     * open the store until the first system row is written.
     */
    ColumnFamilyHandle system() {
        return handles.get(0);
    }

    /** Options for reading the latest data, without a snapshot. */
    ReadOptions latest() {
        return latest;
    }

    Optional<byte[]> get(ColumnFamilyHandle family, ReadOptions options, byte[] key) {
        try {
            byte @Nullable [] row = rocks.get(family, options, key);
            return Optional.ofNullable(row);
        } catch (RocksDBException e) {
            throw cannotRead(e);
        }
    }

    /** The length of a row's value; negative if there is no such row. */
    int length(ColumnFamilyHandle family, ReadOptions options, byte[] key, byte[] beginning) {
        try {
            return rocks.get(family, options, key, beginning);
        } catch (RocksDBException e) {
            throw cannotRead(e);
        }
    }

    DeletedKeys deleted() {
        return deleted;
    }

    KnownCounts counts() {
        return counts;
    }

    CountTable countTable() {
        return countTable;
    }

    /** Keeps the view open until {@link #unpin} is called or the database is closed. */
    void pin(ReadView view) {
        synchronized (pinned) {
            view.keepOpen();
            pinned.add(view);
        }
    }

    /** May overlap or follow {@link #close}. */
    void unpin(ReadView view) {
        synchronized (pinned) {
            if (pinned.remove(view)) {
                view.release();
            }
        }
    }

    HistorySpace historySpace() {
        return historySpace;
    }

    CompactionBudget budget() {
        return budget;
    }

    FileUpkeep upkeep() {
        return upkeep;
    }

    /** Whether the unflushed writes fit into the free space that was last measured. */
    boolean canFlush() throws RocksDBException {
        long unflushed = rocks.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
        return unflushed + StateSpace.MARGIN_BYTES <= budget.disk().freeBytes();
    }

    /** Adapts the size of flushes and compactions to the free space that was last measured. */
    synchronized void scale() throws RocksDBException {
        long wanted = budget.sliceBytes();
        // A smaller write buffer causes a flush.
        if (wanted != sliceBytes && canFlush()) {
            sliceBytes = 0;
            for (int i = 0; i < FAMILIES.size(); i++) {
                ColumnFamilyOptions family = optionsOf(FAMILIES.get(i), rocksOptions);
                rocks.setOptions(handles.get(i), RocksDbOptions.scaled(family, wanted));
            }
            sliceBytes = wanted;
        }
    }

    ResultSummaries resultSummaries() {
        return resultSummaries;
    }

    RecentKeys recent() {
        return recent;
    }

    ChangeQueue changeQueue() {
        return changeQueue;
    }

    KeyState keyState(ReadOptions options, byte[] key) {
        return get(index(), options, key).map(KeyState::decode).orElse(KeyState.ABSENT);
    }

    StoreState state(ReadOptions options) {
        return get(meta(), options, KeyLayout.STATE_KEY)
                .map(StoreState::decode)
                .orElseThrow(() -> StoreException.damaged("its applied index is missing"));
    }

    /** Empty in a store of format 1. */
    Optional<SystemState> systemState(ReadOptions options) {
        return get(meta(), options, KeyLayout.SYSTEM_KEY).map(SystemState::decode);
    }

    /** The newest system state, without a lookup for each batch. Only for the apply thread, which is its only writer. */
    Optional<SystemState> newestSystemState() {
        if (!systemRowKnown) {
            systemRow = get(meta(), latest, KeyLayout.SYSTEM_KEY);
            systemRowKnown = true;
        }
        return systemRow.map(SystemState::decode);
    }

    /** Like {@link #newestSystemState}, for the store's format. */
    long newestFormat() {
        if (newestFormat == 0) {
            newestFormat = get(meta(), latest, KeyLayout.FORMAT_KEY).map(KeyLayout::number).orElse(Formats.FIRST);
        }
        return newestFormat;
    }

    void systemStateWritten(byte[] row, long format) {
        systemRow = Optional.of(row);
        newestFormat = format;
    }

    /** The revision up to which compacted history has been deleted. */
    long reclaimed(ReadOptions options) {
        return get(meta(), options, KeyLayout.RECLAIMED_KEY).map(KeyLayout::number).orElse(0L);
    }

    long reclaimBase(ReadOptions options) {
        return get(meta(), options, KeyLayout.RECLAIM_BASE_KEY).map(KeyLayout::number).orElse(0L);
    }

    EmptySpans withoutKeys() {
        return withoutKeys;
    }

    EmptySpans withoutRows() {
        return withoutRows;
    }

    Cursor cursor(ColumnFamilyHandle family, ReadOptions options, KeySpan span) {
        return new Cursor(rocks, family, options, span, null);
    }

    /** Opens a cursor that becomes invalid at a long run of deleted rows. */
    Cursor cursorUntilLongRun(ColumnFamilyHandle family, ReadOptions options, KeySpan span) {
        return new Cursor(rocks, family, options, span, null, true);
    }

    /**
     * Opens a cursor over current keys. It jumps over long runs of deleted keys that an earlier cursor has stepped over.
     *
     * @param appliedIndex the applied index of the state that {@code options} reads
     */
    Cursor keys(ReadOptions options, long appliedIndex, KeySpan span) {
        return new Cursor(rocks, index(), options, span, new Cursor.Shortcuts(withoutKeys, appliedIndex));
    }

    /** Like {@link #keys}, for system rows. */
    Cursor rows(ReadOptions options, long appliedIndex, KeySpan span) {
        return new Cursor(rocks, system(), options, span, new Cursor.Shortcuts(withoutRows, appliedIndex));
    }

    static StoreException cannotRead(RocksDBException e) {
        String sentence = "The state store could not be read: " + e.getMessage();
        return isDamage(e) ? new DamagedStateException(sentence + ".", e) : new StoreException(sentence, e);
    }

    Snapshot snapshot() {
        return rocks.getSnapshot();
    }

    void release(Snapshot snapshot) {
        rocks.releaseSnapshot(snapshot);
    }

    /** Writes the batch atomically to memory. It survives a crash only after a flush. */
    void write(WriteBatch batch) throws RocksDBException {
        rocks.write(withoutWal, batch);
    }

    /** Held for each step of the {@link Reclaimer}. */
    Object reclaiming() {
        return reclaiming;
    }

    /**
     * For a batch that discards the history. A concurrent step of the {@link Reclaimer} could have read the old
     * history, and delete rows of the new one.
     */
    void writeBetweenReclaims(WriteBatch batch) throws RocksDBException {
        synchronized (reclaiming) {
            write(batch);
        }
        historySpace.deletedEverything();
    }

    /**
     * Returns when the state and the {@link Reclaimer}'s steps so far are durable.
     *
     * <p>RocksDB's atomic flush may return as soon as an earlier flush ends, because it mixes up the column families' memtable
     * numbers while it waits ({@code DBImpl::AtomicFlushMemTables}). So this method checks what the files hold.
     */
    void flush() throws RocksDBException {
        flush(false);
    }

    /**
     * Like {@link #flush()}, but does not wait for room in level 0. That wait cannot be cancelled, and on a low disk
     * only {@link Compactions#tidy} makes room, so the thread that compacts would wait for itself.
     */
    void flushAtOnce() throws RocksDBException {
        flush(true);
    }

    private void flush(boolean mayStallWrites) throws RocksDBException {
        long applied = appliedIndex(latest);
        long reclaimed = reclaimed(latest);
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(mayStallWrites);
                ReadOptions files = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
            do {
                rocks.flush(options, handles);
            } while (appliedIndex(files) < applied || reclaimed(files) < reclaimed);
        }
    }

    /** Negative before the store is initialised. */
    private long appliedIndex(ReadOptions options) {
        return get(meta(), options, KeyLayout.STATE_KEY).map(row -> StoreState.decode(row).appliedIndex()).orElse(-1L);
    }

    /**
     * Starts a background flush.
     *
     * @return false if RocksDB is too far behind with flushes or compactions to start one
     */
    boolean tryBeginFlush() throws RocksDBException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
            rocks.flush(options, handles);
            return true;
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.TryAgain) {
                return false;
            }
            throw e;
        }
    }

    /** @param directory must not exist, but its parent must */
    void checkpoint(Path directory) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
            checkpoint.createCheckpoint(directory.toString());
        }
        compactions.filesShared();
    }

    /** The current SST files. They do not include unflushed writes. */
    List<Scrub.Table> tables() {
        return rocks.getLiveFilesMetaData().stream()
                .map(file -> new Scrub.Table(
                        Path.of(file.path(), file.fileName().replaceFirst("^/", "")), file.size()))
                .toList();
    }

    /** RocksDB's estimate of the bytes that a span of rows has in the SST files. */
    long fileBytes(ColumnFamilyHandle family, KeySpan rows) {
        try (Slice start = new Slice(rows.start().array());
                Slice end = new Slice(rows.end().map(Bytes::array).orElseGet(KeyLayout::beyondAllRows))) {
            List<Range> one = List.of(new Range(start, end));
            return rocks.getApproximateSizes(family, one, SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    /** The size of the SST files plus the memtables. */
    long sizeBytes() {
        try {
            return rocks.getAggregatedLongProperty("rocksdb.total-sst-files-size")
                    + rocks.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
        } catch (RocksDBException e) {
            throw cannotRead(e);
        }
    }

    /** Discards unflushed writes. */
    @Override
    public void close() {
        upkeep.stop();
        synchronized (pinned) {
            pinned.forEach(ReadView::release);
            pinned.clear();
        }
        handles.forEach(ColumnFamilyHandle::close);
        compactions.close();
        latest.close();
        withoutWal.close();
        rocks.close();
        budget.close();
    }
}
