package io.canvass.kv.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

import io.canvass.kv.store.model.KeySpan;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Sorts keys by revision in a temporary database, because they need not fit in memory. Not thread-safe. */
final class RevisionOrder implements AutoCloseable {
    private static final int MAX_OPEN_FILES = 32;

    private final Path directory;
    private final Options options;
    private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
    private final ReadOptions reads = new ReadOptions().setFillCache(false);
    private final RocksDB rocks;
    private long added;

    /** @param directory a new one, which the caller deletes afterwards */
    RevisionOrder(Path directory, RocksDbOptions shared) throws IOException {
        this.directory = directory;
        options = new Options(shared.database(), shared.history()).setMaxOpenFiles(MAX_OPEN_FILES);
        try {
            rocks = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            closeOptions();
            throw failed(e);
        }
    }

    void add(long revision, byte[] key, int size) throws IOException {
        ByteBuffer row = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES);
        try {
            rocks.put(writes, row.putLong(revision).putLong(added++).putInt(size).array(), key);
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    /** A row's key begins with the revision and ends with the size. Its value is the key that was added. */
    Cursor rows() {
        return new Cursor(rocks, rocks.getDefaultColumnFamily(), reads, KeySpan.ALL, null);
    }

    private IOException failed(RocksDBException cause) {
        return new IOException("Cannot sort the keys in " + directory + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        rocks.close();
        closeOptions();
    }

    private void closeOptions() {
        reads.close();
        writes.close();
        options.close();
    }
}
