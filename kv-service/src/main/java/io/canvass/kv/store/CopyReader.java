package io.canvass.kv.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.ToIntFunction;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/**
 * Reads the current keys and leases of a checkpoint, with about 32 MiB of native memory. Methods throw a {@link StoreException} if
 * the copy cannot be read. Not thread-safe.
 */
public final class CopyReader {
    private static final StoreLimits LIMITS = new StoreLimits(16 << 20, 8 << 20, StoreLimits.DEFAULT_REPLAY_BYTES);

    private final Database database;
    private final ReadOptions options;
    private final RevisionOrder order;
    private final StoreState state;

    /** Receives one item. It may block, and its exception ends the read. */
    @FunctionalInterface
    public interface Visitor<T> {
        void visit(T item) throws IOException, InterruptedException;
    }

    /** A key's last write, and the size that {@link #sort} measured. */
    public record Sized(long revision, int bytes) {}

    private CopyReader(Database database, RevisionOrder order) {
        this.database = database;
        this.order = order;
        options = database.latest();
        state = database.state(options);
        state.requireVisible();
    }

    /**
     * Opens a copy for the duration of {@code work}. A copy that was made during a migration is refused.
     *
     * @param scratch a new directory for the keys without their values, which the caller deletes afterwards
     */
    public static void read(Path copy, Path scratch, Visitor<CopyReader> work)
            throws IOException, InterruptedException {
        try (RocksDbOptions rocksOptions = new RocksDbOptions(LIMITS);
                Database database = Database.openReadOnly(copy, rocksOptions);
                RevisionOrder order = new RevisionOrder(scratch, rocksOptions)) {
            work.visit(new CopyReader(database, order));
        }
    }

    /** Like {@link #read}, but passes only the keys of a span, in ascending order. The iterator is valid during {@code work}. */
    public static void readSpan(Path copy, KeySpan span, Visitor<Iterator<StoredValue>> work) throws IOException, InterruptedException {
        try (RocksDbOptions rocksOptions = new RocksDbOptions(LIMITS);
                Database database = Database.openReadOnly(copy, rocksOptions);
                Cursor index = database.cursor(database.index(), database.latest(), span)) {
            database.state(database.latest()).requireVisible();
            index.first();
            work.visit(new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return index.isValid();
                }

                @Override
                public StoredValue next() {
                    if (!hasNext()) {
                        throw new NoSuchElementException();
                    }
                    StoredValue entry = Reads.existing(database, database.latest(), Bytes.wrap(index.key()), KeyState.decode(index.value()));
                    index.next();
                    return entry;
                }
            });
        }
    }

    /**
     * Call it once, before {@link #keys} and {@link #sizes}.
     *
     * @param pace receives the size of each row that is read
     * @param measure is called once for each existing key
     */
    public void sort(Visitor<Integer> pace, ToIntFunction<StoredValue> measure)
            throws IOException, InterruptedException {
        try (CopyScan versions = new CopyScan(database)) {
            while (versions.next()) {
                pace.visit(versions.bytes());
                if (versions.isCurrent()) {
                    StoredValue entry = versions.entry();
                    order.add(entry.modRevision(), entry.key().array(), measure.applyAsInt(entry));
                }
            }
        }
    }

    public long revision() {
        return state.revision();
    }

    public long keyCount() {
        return state.keyCount();
    }

    /** Like {@link #keys}, but reads no values, and so is many times faster. */
    public void sizes(Visitor<Sized> visitor) throws IOException, InterruptedException {
        try (Cursor rows = order.rows()) {
            for (rows.first(); rows.isValid(); rows.next()) {
                ByteBuffer row = ByteBuffer.wrap(rows.key());
                visitor.visit(new Sized(row.getLong(), row.getInt(row.limit() - Integer.BYTES)));
            }
        }
    }

    /** Visits the existing keys in the order of their last writes. */
    public void keys(Visitor<StoredValue> visitor) throws IOException, InterruptedException {
        try (Cursor rows = order.rows()) {
            for (rows.first(); rows.isValid(); rows.next()) {
                long revision = ByteBuffer.wrap(rows.key()).getLong();
                byte[] key = rows.value();
                visitor.visit(database.get(database.versions(), options, KeyLayout.versionKey(key, revision))
                        .flatMap(record -> KeyLayout.stored(Bytes.wrap(key), revision, record))
                        .orElseThrow(() -> StoreException.damaged("a key has no value at revision " + revision)));
            }
        }
    }

    /** Visits the keys that the newest revision deleted. */
    public void lastDeletions(Visitor<Bytes> visitor) throws IOException, InterruptedException {
        List<KeyLayout.Changed> changes =
                database.get(database.changes(), options, KeyLayout.number(revision())).map(KeyLayout::changed).orElse(List.of());
        for (KeyLayout.Changed change : changes) {
            if (change.kind() == KeyLayout.DELETE && database.get(database.index(), options, change.key()).isEmpty()) {
                visitor.visit(Bytes.wrap(change.key()));
            }
        }
    }

    /** Visits all leases, also those that are ending, in the order of their unsigned IDs. */
    public void leases(Visitor<LeaseInfo> visitor) throws IOException, InterruptedException {
        try (Cursor rows = database.cursor(database.system(), options, SystemLayout.all(SystemLayout.LEASE))) {
            for (rows.first(); rows.isValid(); rows.next()) {
                visitor.visit(LeaseRecord.decode(rows.value()).info(SystemLayout.lastNumber(rows.key())));
            }
        }
    }
}
