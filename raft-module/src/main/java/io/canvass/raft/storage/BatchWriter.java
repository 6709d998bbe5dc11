package io.canvass.raft.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.storage.MergedWrite.IndexRange;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * Writes synced batches to the database. After one failure it refuses all writes, because the disk's contents are
 * unknown. Not thread-safe.
 *
 * <p>The first batch that writes a log base or a snapshot installation marker also raises the directory's format
 * version. The higher version keeps an older release from misreading a compacted log.
 */
final class BatchWriter implements AutoCloseable {
    /** Entries up to this size are encoded in a reused off-heap buffer, which RocksDB reads directly. */
    private static final int BUFFERED_VALUE_BYTES = 1 << 20;
    /** A batch that grows beyond this size is replaced, to free its native memory. */
    private static final int RETAINED_BATCH_BYTES = 8 << 20;
    private static final int FIRST_BATCH_BYTES = 64 << 10;

    private final Path directory;
    private final LogDatabase database;
    private final LogShape shape;
    private final ByteBuffer key = ByteBuffer.allocateDirect(EntryCodec.KEY_BYTES);
    private final ByteBuffer value = ByteBuffer.allocateDirect(BUFFERED_VALUE_BYTES);
    private WriteBatch batch = new WriteBatch(FIRST_BATCH_BYTES);
    private HardState state;
    private boolean formatKnowsBases;
    private @Nullable LogBase installing;
    private @Nullable Throwable firstFailure;

    /** Adds zero or more changes to the batch. */
    private interface Fill {
        void run() throws RocksDBException;
    }

    /** @param shape the shape of the stored log; this writer takes ownership of it */
    BatchWriter(Path directory, LogDatabase database, LogShape shape, StoredMeta meta) {
        this.directory = directory;
        this.database = database;
        this.shape = shape;
        this.state = meta.hardState();
        this.formatKnowsBases = meta.format().knowsBases();
        this.installing = meta.installing();
    }

    HardState state() {
        return state;
    }

    LogShape shape() {
        return shape;
    }

    void write(List<Effect.Persist> writes) {
        writeOnce(() -> fill(MergedWrite.of(shape, state, writes)));
    }

    /** Records that a snapshot up to {@code base} is about to replace the state. Replaces any earlier marker. */
    void noteInstalling(LogBase base) {
        writeOnce(() -> {
            if (base.position().index() <= shape.base().index()) {
                throw new StorageException("Cannot install a snapshot up to " + base.position() + ": the log already"
                        + " begins after " + shape.base() + ". This is a bug in Canvass; please report it.");
            }
            putInstalling(base);
        });
    }

    /** Clears the marker of a snapshot that was not installed. */
    void forgetInstalling() {
        writeOnce(this::putNotInstalling);
    }

    private void writeOnce(Fill fill) {
        if (firstFailure != null) {
            throw new StorageException("Nothing was written to " + directory + ", because an earlier write failed ("
                    + firstFailure.getMessage() + ") and the state of the disk is unknown. Restart this node to reload the"
                    + " log.", firstFailure);
        }
        try {
            fill.run();
            if (batch.count() > 0) {
                database.write(batch);
            }
            empty();
        } catch (RocksDBException e) {
            firstFailure = e;
            if (DirectoryErrors.codeOf(e) == Status.Code.Corruption) {
                // A background compaction found a block with a bad checksum.
                throw new DamagedLogException("A write to " + directory + " was refused, because the stored data is"
                        + " damaged: " + e.getMessage() + ". " + UnreadableException.REPLACE, e);
            }
            throw new StorageException("A write to " + directory + " failed: " + e.getMessage() + ". It may or may not"
                    + " be on disk, so this node does not acknowledge it and stops writing. Check the disk, its free"
                    + " space and its inodes (df -i), then restart this node.", e);
        } catch (RuntimeException | Error e) {
            firstFailure = e;
            throw e;
        }
    }

    private void fill(MergedWrite merged) throws RocksDBException {
        if (!merged.state().equals(state)) {
            putMeta(MetaKey.HARD_STATE, MetaCodec.hardState(merged.state()));
            state = merged.state();
        }
        delete(merged);
        for (Entry entry : merged.puts()) {
            put(entry);
        }
        if (merged.changesLog()) {
            putMeta(MetaKey.LOG_END, MetaCodec.logEnd(shape.end()));
        }
        LogBase base = merged.base();
        if (base != null) {
            putBase(base);
        }
    }

    private void delete(MergedWrite merged) throws RocksDBException {
        IndexRange purged = merged.purged();
        if (!purged.isEmpty()) {
            // A range delete is a single record. Reads never go below the base, so its tombstone does not slow them.
            batch.deleteRange(
                    database.log(), EntryCodec.key(purged.first()), EntryCodec.key(purged.last() + 1));
        }
        // Delete individually: a truncated tail is short, and a range tombstone here would slow later reads.
        for (long index = merged.truncated().first(); index <= merged.truncated().last(); index++) {
            batch.delete(database.log(), EntryCodec.key(index));
        }
    }

    private void putBase(LogBase base) throws RocksDBException {
        raiseFormat();
        putMeta(MetaKey.LOG_BASE, MetaCodec.base(MetaKey.LOG_BASE, base));
        LogBase noted = installing;
        if (noted != null && noted.position().index() <= base.position().index()) {
            putNotInstalling();
        }
    }

    private void putInstalling(LogBase base) throws RocksDBException {
        raiseFormat();
        putMeta(MetaKey.INSTALLING, MetaCodec.base(MetaKey.INSTALLING, base));
        installing = base;
    }

    private void putNotInstalling() throws RocksDBException {
        putMeta(MetaKey.INSTALLING, MetaCodec.noBase(MetaKey.INSTALLING));
        installing = null;
    }

    /**
     * Raises the format version if necessary. The new format requires both the log base record and the installation
     * marker record, so both are written empty. The caller then overwrites one of them.
     */
    private void raiseFormat() throws RocksDBException {
        if (formatKnowsBases) {
            return;
        }
        putMeta(MetaKey.FORMAT, MetaCodec.format(StoreFormat.of(StoreFormat.LOG_WITH_BASE)));
        putMeta(MetaKey.LOG_BASE, MetaCodec.noBase(MetaKey.LOG_BASE));
        putMeta(MetaKey.INSTALLING, MetaCodec.noBase(MetaKey.INSTALLING));
        formatKnowsBases = true;
    }

    private void putMeta(MetaKey key, byte[] value) throws RocksDBException {
        batch.put(database.meta(), key.bytes(), value);
    }

    private void put(Entry entry) throws RocksDBException {
        if (EntryCodec.valueSize(entry) > BUFFERED_VALUE_BYTES) {
            batch.put(database.log(), EntryCodec.key(entry.index()), EntryCodec.value(entry));
            return;
        }
        key.clear().putLong(entry.index()).flip();
        value.clear();
        EntryCodec.encode(entry, value);
        batch.put(database.log(), key, value.flip());
    }

    private void empty() {
        if (batch.getDataSize() <= RETAINED_BATCH_BYTES) {
            batch.clear();
        } else {
            batch.close();
            batch = new WriteBatch(FIRST_BATCH_BYTES);
        }
    }

    @Override
    public void close() {
        batch.close();
    }
}
