package io.canvass.raft.storage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.StoredState;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft store in one RocksDB database. When {@link #write} returns, the data is synced to RocksDB's write-ahead log.
 * See {@code docs/design/storage.md}.
 *
 * <p>One thread calls {@code write}. All other methods may be called from any thread. {@link #close} waits for calls in
 * progress, and later calls throw {@link StorageException}.
 */
public final class RocksRaftStore implements RaftStore {
    private static final Logger LOG = LoggerFactory.getLogger(RocksRaftStore.class);

    private final Path directory;
    private final StorageIdentity identity;
    private final Configuration bootstrap;
    private final boolean joined;
    private final OwnedResources resources;
    private final LogDatabase database;
    private final LogReader reader;
    private final BatchWriter writer;
    private final LogReclaimer reclaimer;
    private final Recovery recovery;

    /**
     * Read-locked for every database access. Using a closed database touches freed native memory and crashes the JVM.
     */
    private final ReentrantReadWriteLock lifetime = new ReentrantReadWriteLock();
    /** Rarely contended: only {@link #installing} competes with the single writer. */
    private final ReentrantLock writing = new ReentrantLock();
    private boolean closed;
    /** The last durable index. */
    private volatile long lastIndex;

    private RocksRaftStore(Path directory, Opened opened, OwnedResources resources) {
        this.directory = directory;
        this.identity = opened.meta().identity();
        this.bootstrap = opened.meta().bootstrap();
        this.joined = opened.meta().format().isJoinedFormat();
        this.resources = resources;
        this.database = opened.database();
        LogShape shape = opened.log().shape();
        this.lastIndex = shape.lastIndex();
        this.reader = new LogReader(directory, database, shape.base().index());
        this.writer = resources.own(new BatchWriter(directory, database, shape, opened.meta()));
        this.reclaimer = resources.own(new LogReclaimer(directory, database));
        this.recovery = new Recovery(directory, writer, opened.found(), opened.meta().installing());
        // The previous process may have crashed before it reclaimed the space.
        reclaimer.dropped(shape.base().index());
    }

    private record Opened(LogDatabase database, StoredMeta meta, LogScan log) {
        private StoredState found() {
            return new StoredState(meta.boot() + 1, meta.hardState(), meta.base(), log.shape().epochs(),
                    log.shape().lastIndex(), log.configurations(), 0, meta.format().isJoinedFormat());
        }
    }

    /**
     * Opens the store, formatting the directory if it is empty or missing. Locks the directory until {@link #close},
     * verifies the whole log and increments the boot counter.
     *
     * @param raftDirectory a dedicated directory whose parent exists
     * @throws StorageException if the directory is in use, not writable, corrupt or in a newer format, or if it
     *     contains unrelated files or another node's data. The message says what to do, and the data is left unchanged
     */
    public static RocksRaftStore open(Path raftDirectory, Formation formation) {
        RocksLibrary.load();
        OwnedResources resources = new OwnedResources();
        try {
            DataDirectory directory = resources.own(DataDirectory.claim(raftDirectory));
            if (!directory.isFormatted()) {
                DirectoryCheck.requireFormation(directory.path(), formation);
                StoreFormatter.format(directory, formation);
                LOG.info("Formatted {} for node {}", directory.path(), formation.nodeId());
            }
            Opened opened = open(directory, formation, resources);
            RocksRaftStore store = new RocksRaftStore(directory.path(), opened, resources);
            LOG.info("Opened the Raft store in {} for replica {} (start count {}, epoch {}). The log begins"
                    + " after {} and ends at {} (index@epoch)", directory.path(),
                    store.identity.replica(), opened.meta().boot() + 1, opened.meta().hardState().epoch(),
                    opened.log().shape().base(), opened.log().shape().end());
            return store;
        } catch (RuntimeException | Error e) {
            closeAfter(resources, e);
            throw e;
        }
    }

    /**
     * Whether the directory is already formatted. Checks only file names; {@link #open} detects corruption.
     *
     * @throws StorageException if this process has no permission to find out
     */
    public static boolean isFormatted(Path raftDirectory) {
        DataDirectory.requireVisible(raftDirectory);
        return Files.isDirectory(raftDirectory.resolve(DataDirectory.DATABASE));
    }

    /** Like {@link #inspect(Path, Function)}, but returns the result after releasing the lock. */
    public static StoreInspection inspect(Path raftDirectory) {
        return inspect(raftDirectory, Function.identity());
    }

    /**
     * Verifies the store of a stopped node, as {@link #open} does, without changing its data.
     *
     * @param use receives the result while the directory is still locked
     * @return the value returned by {@code use}
     * @throws StorageException if the store is missing, in use or corrupt; the message says what to do
     */
    public static <T> T inspect(Path raftDirectory, Function<StoreInspection, T> use) {
        DataDirectory.requireVisible(raftDirectory);
        if (!Files.isDirectory(raftDirectory)) {
            throw DirectoryErrors.of(raftDirectory, "no such directory", "the Raft store of a node",
                    "Check the path of the data directory, and that its volume is mounted.");
        }
        RocksLibrary.load();
        try (OwnedResources resources = new OwnedResources()) {
            DataDirectory directory = resources.own(DataDirectory.claim(raftDirectory));
            if (!directory.isFormatted()) {
                throw DirectoryErrors.of(directory.path(), "no database in it", "the Raft store of a node",
                        "Check the path of the data directory.");
            }
            return use.apply(inspect(directory, resources));
        }
    }

    private static StoreInspection inspect(DataDirectory directory, OwnedResources resources) {
        try {
            LogDatabase database = resources.own(LogDatabase.open(directory.database()));
            StoredMeta meta = StoredMeta.read(database);
            LogScan log = LogScan.run(database, meta.logBegin());
            DirectoryCheck.requireConsistent(meta, log);
            DirectoryCheck.requireReadableConfigurations(log);
            LogBase installing = meta.installing();
            return new StoreInspection(
                    meta.identity(),
                    meta.hardState(),
                    meta.logBegin(),
                    log.shape().end(),
                    installing == null ? null : installing.position(),
                    OfflineRaftStore.latestConfiguration(meta, log));
        } catch (UnreadableException e) {
            throw DirectoryErrors.unreadable(directory.path(), e);
        } catch (RocksDBException e) {
            throw DirectoryErrors.unopenable(directory.path(), e);
        }
    }

    private static Opened open(DataDirectory directory, Formation formation, OwnedResources resources) {
        try {
            LogDatabase database = resources.own(LogDatabase.open(directory.database()));
            StoredMeta meta = StoredMeta.read(database);
            DirectoryCheck.requireOwner(directory.path(), meta.identity(), formation);
            LogScan log = LogScan.run(database, meta.logBegin());
            DirectoryCheck.requireConsistent(meta, log);
            DirectoryCheck.requireReadableConfigurations(log);
            countBoot(directory.path(), database, meta.boot() + 1);
            return new Opened(database, meta, log);
        } catch (UnreadableException e) {
            throw DirectoryErrors.unreadable(directory.path(), e);
        } catch (RocksDBException e) {
            throw DirectoryErrors.unopenable(directory.path(), e);
        }
    }

    /** The boot counter must be durable before any round ID uses it. This first write also checks that RocksDB syncs. */
    private static void countBoot(Path directory, LogDatabase database, long boot) throws RocksDBException {
        long syncsBefore = database.walSyncs();
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(database.meta(), MetaKey.BOOT.bytes(), MetaCodec.boot(boot));
            database.write(batch);
        }
        if (database.walSyncs() == syncsBefore) {
            throw new StorageException("The Raft store in " + directory + " was not opened, because RocksDB ignored a"
                    + " request to sync a write. This is a bug in Canvass or RocksDB; please report it.");
        }
    }

    private static void closeAfter(OwnedResources resources, Throwable failure) {
        try {
            resources.close();
        } catch (StorageException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public StorageIdentity identity() {
        return identity;
    }

    @Override
    public Configuration bootstrap() {
        return bootstrap;
    }

    @Override
    public boolean formed() {
        return joined || lastIndex > StoreFormatter.FIRST_INDEX;
    }

    /** The index up to which the log is compacted. */
    public long baseIndex() {
        return changing(() -> writer.shape().base().index());
    }

    @Override
    public StoredState recovered(long appliedIndex) {
        return changing(() -> recovery.recovered(appliedIndex));
    }

    @Override
    public void write(List<Effect.Persist> batch) {
        change(() -> {
            recovery.requireSettled();
            writer.write(batch);
        });
    }

    @Override
    public void installing(LogBase base) {
        change(() -> {
            recovery.requireSettled();
            writer.noteInstalling(base);
        });
    }

    private void change(Runnable change) {
        changing(() -> {
            change.run();
            return this;
        });
    }

    /** Runs a write under the locks, and notifies the reader and the reclaimer if the base moved. */
    private <T> T changing(Supplier<T> change) {
        lifetime.readLock().lock();
        try {
            requireOpen();
            writing.lock();
            try {
                long before = writer.shape().base().index();
                T result = change.get();
                long after = writer.shape().base().index();
                lastIndex = writer.shape().lastIndex();
                if (after > before) {
                    reader.dropped(after);
                    reclaimer.dropped(after);
                }
                return result;
            } finally {
                writing.unlock();
            }
        } finally {
            lifetime.readLock().unlock();
        }
    }

    @Override
    public List<Entry> read(long from, long to, int maxBytes) {
        lifetime.readLock().lock();
        try {
            requireOpen();
            return reader.read(from, to, maxBytes);
        } finally {
            lifetime.readLock().unlock();
        }
    }

    @Override
    public long sizeBytes() {
        lifetime.readLock().lock();
        try {
            requireOpen();
            return database.sizeBytes();
        } catch (RocksDBException e) {
            throw new StorageException("Cannot determine the size of " + directory + ": " + e.getMessage(), e);
        } finally {
            lifetime.readLock().unlock();
        }
    }

    /** The number of WAL syncs since the store was opened, for tests. */
    long walSyncs() {
        lifetime.readLock().lock();
        try {
            requireOpen();
            return database.walSyncs();
        } finally {
            lifetime.readLock().unlock();
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new StorageException("The Raft store in " + directory + " is closed.");
        }
    }

    /** Closes the database and releases the directory. A second call does nothing. */
    @Override
    public void close() {
        lifetime.writeLock().lock();
        try {
            closed = true;
            resources.close();
        } finally {
            lifetime.writeLock().unlock();
        }
    }
}
