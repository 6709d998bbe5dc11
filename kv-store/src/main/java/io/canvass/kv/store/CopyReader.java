package io.canvass.kv.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.LongConsumer;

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
 * Reads the current keys and leases of a checkpoint, with about 50 MiB of native memory. Methods throw a
 * {@link StoreException} if the copy cannot be read. Not thread-safe.
 */
public final class CopyReader {
    /** The memory for sorting. The scratch file grows in steps of about this size. */
    public static final int SORT_BYTES = 32 << 20;

    private static final StoreLimits LIMITS = new StoreLimits(16 << 20, 8 << 20, StoreLimits.DEFAULT_REPLAY_BYTES);
    /** A larger row is as quick to look up as to sort. */
    private static final int MAX_SORTED_ROW_BYTES = 32 << 10;

    private final Database database;
    private final ReadOptions options;
    private final RevisionOrder order;
    private final StoreState state;

    /** Receives one item. It may block, and its exception ends the read. */
    @FunctionalInterface
    public interface Visitor<T> {
        void visit(T item) throws IOException, InterruptedException;
    }

    /** Receives the encoded form of a key, and the revision of its last write. */
    @FunctionalInterface
    public interface RowVisitor {
        void visit(long revision, byte[] row) throws IOException, InterruptedException;
    }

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
     * @param scratch a new file for {@link #sort}, which the caller deletes afterwards
     */
    public static void read(Path copy, Path scratch, Visitor<CopyReader> work)
            throws IOException, InterruptedException {
        try (RocksDbOptions rocksOptions = new RocksDbOptions(LIMITS);
                Database database = Database.openReadOnly(copy, rocksOptions);
                RevisionOrder order = new RevisionOrder(scratch, SORT_BYTES)) {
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

    public long revision() {
        return state.revision();
    }

    public long keyCount() {
        return state.keyCount();
    }

    /** The size of the scratch file. */
    public long scratchBytes() {
        return order.fileBytes();
    }

    /**
     * Reads the existing keys in their order, and sorts them by their last writes. Call it once.
     *
     * @param roomBytes the scratch file takes values up to this size. Beyond it, the file takes only keys, and their
     *     values are looked up later, which is several times slower
     * @param pace receives the size of each row that is read
     * @param encode must give the same bytes each time
     * @param sorted receives the number of keys so far
     */
    public Sorted sort(long roomBytes, Visitor<Integer> pace, Function<StoredValue, byte[]> encode, LongConsumer sorted)
            throws IOException, InterruptedException {
        long keys = 0;
        long bytes = 0;
        try (CopyScan versions = new CopyScan(database)) {
            while (versions.nextSkippingHistory()) {
                pace.visit(versions.bytes());
                if (versions.isCurrent()) {
                    StoredValue entry = versions.entry();
                    byte[] row = encode.apply(entry);
                    boolean whole = row.length <= MAX_SORTED_ROW_BYTES && bytes + row.length <= roomBytes;
                    // A negative size marks a body that is only the key.
                    byte[] body = whole ? row : entry.key().array();
                    order.add(new RevisionOrder.Row(entry.modRevision(), whole ? row.length : ~row.length, body));
                    bytes += body.length + RevisionOrder.HEAD_BYTES;
                    keys++;
                }
                sorted.accept(keys);
            }
        }
        return new Sorted(encode);
    }

    /** The existing keys, in the order of their last writes. */
    public final class Sorted {
        private final Function<StoredValue, byte[]> encode;

        private Sorted(Function<StoredValue, byte[]> encode) {
            this.encode = encode;
        }

        public void rows(RowVisitor visitor) throws IOException, InterruptedException {
            order.read(RevisionOrder.Parts.ALL, row -> visitor.visit(row.revision(), row.size() >= 0
                    ? row.body()
                    : encode.apply(Reads.version(database, options, Bytes.wrap(row.body()), row.revision()))));
        }

        /** Like {@link #rows}, but much faster, because zeros stand for their content. */
        public void blankRows(RowVisitor visitor) throws IOException, InterruptedException {
            order.read(RevisionOrder.Parts.HEADS,
                    row -> visitor.visit(row.revision(), new byte[Math.max(row.size(), ~row.size())]));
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
