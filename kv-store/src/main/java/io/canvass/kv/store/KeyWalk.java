package io.canvass.kv.store;

import java.util.Arrays;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/** A cursor over the keys of a span that exist at one revision, in one order. Not thread-safe. */
abstract sealed class KeyWalk implements AutoCloseable permits KeyWalk.Current, KeyWalk.Past, RewoundWalk {
    /** @param revision a revision that the view can read */
    static KeyWalk open(Database database, ReadView view, KeySpan span, long revision, Order order) {
        if (revision == view.state().revision()) {
            return new Current(database, view, span, order);
        }
        return database.deleted().after(revision, span)
                .<KeyWalk>map(deletions -> new RewoundWalk(database, view, span, revision, order, deletions))
                .orElseGet(() -> new Past(database, view.options(), span, revision, order));
    }

    /** Moves to the first key, in the walk's order, of what is left of the span. */
    abstract void start(KeySpan rest);

    abstract void next();

    abstract boolean isValid();

    abstract byte[] key();

    abstract StoredValue entry();

    /** The key's metadata, without reading its value. */
    abstract KeyState state();

    StoredValue withoutValue() {
        return state().entry(key(), ByteString.EMPTY);
    }

    /** The length of the key's value, without copying it. */
    abstract int valueBytes();

    @Override
    public abstract void close();

    private static void enter(Cursor rows, KeySpan rest, Order order) {
        if (order == Order.ASCENDING) {
            rows.seek(rest.start().array());
        } else {
            rest.end().map(Bytes::array).ifPresentOrElse(rows::lastBefore, rows::last);
        }
    }

    /** Iterates over the current keys by reading the {@code index} column family. */
    static final class Current extends KeyWalk {
        private final Database database;
        private final ReadOptions options;
        private final Cursor index;
        private final AscendingValues values;
        private final Order order;

        Current(Database database, ReadView view, KeySpan span, Order order) {
            this.order = order;
            this.database = database;
            this.options = view.options();
            index = view.keys(span);
            values = new AscendingValues(database, options, span);
        }

        @Override
        void start(KeySpan rest) {
            enter(index, rest, order);
        }

        @Override
        void next() {
            if (order == Order.ASCENDING) {
                index.next();
            } else {
                index.previous();
            }
        }

        @Override
        boolean isValid() {
            return index.isValid();
        }

        @Override
        byte[] key() {
            return index.key();
        }

        @Override
        StoredValue entry() {
            return entry(key(), state());
        }

        StoredValue entry(byte[] key, KeyState state) {
            return values.read(Bytes.wrap(key), state);
        }

        @Override
        KeyState state() {
            return KeyState.decode(index.value());
        }

        @Override
        int valueBytes() {
            return Reads.valueBytes(database, options, Bytes.wrap(index.key()), state().modRevision());
        }

        @Override
        public void close() {
            index.close();
            values.close();
        }
    }

    /** Iterates over the keys that existed at a past revision by reading the {@code versions} column family. */
    static final class Past extends KeyWalk {
        /** A step costs a fraction of a seek, and most keys have few versions. */
        private static final int STEPS_BEFORE_SEEK = 2;
        /** A key with more versions may end in a long run of reclaimed rows, which a step would visit and a seek does not. */
        private static final int MAX_STEPPED_VERSION = 64;

        private final Cursor versions;
        private final long revision;
        private final Order order;
        /** The user key at the iterator's position, while the iterator is valid. */
        private byte[] key = new byte[0];
        /** The record at the iterator's position, up to its value. */
        private final byte[] head = new byte[KeyLayout.HEAD_BYTES];
        private int recordBytes;

        Past(Database database, ReadOptions options, KeySpan span, long revision, Order order) {
            this.order = order;
            versions = database.cursor(database.versions(), options, KeyLayout.versionsOf(span));
            this.revision = revision;
        }

        @Override
        void start(KeySpan rest) {
            enter(versions, KeyLayout.versionsOf(rest), order);
            settle();
        }

        @Override
        void next() {
            if (order == Order.DESCENDING) {
                versions.lastBefore(KeyLayout.versionsStart(key));
            } else if (state().version() <= MAX_STEPPED_VERSION) {
                advanceTo(KeyLayout.versionsEnd(key));
            } else {
                versions.seek(KeyLayout.versionsEnd(key));
            }
            settle();
        }

        /** Moves to a key that existed at the revision, and that does not precede the current one in the walk's order. */
        void moveTo(byte[] existing) {
            if (isValid() && Arrays.equals(key, existing)) {
                return;
            }
            byte[] wanted = KeyLayout.versionKey(existing, revision);
            if (order == Order.ASCENDING && isValid() && valueBytes() <= AscendingValues.MAX_VALUE_BYTES
                    && state().version() <= MAX_STEPPED_VERSION) {
                advanceTo(wanted);
            } else {
                versions.seek(wanted);
            }
            key = existing;
            if (!isValid() || !KeyLayout.sameKey(versions.key(), wanted) || !existed()) {
                throw StoreException.damaged("a key of " + key.length + " bytes existed at revision " + revision + ", but has no such version");
            }
        }

        private void settle() {
            if (order == Order.ASCENDING) {
                settleForward();
            } else {
                settleBackward();
            }
        }

        /** Moves to the first row at or after {@code target}, which must be after the current row. */
        private void advanceTo(byte[] target) {
            for (int steps = 0; steps < STEPS_BEFORE_SEEK; steps++) {
                versions.next();
                if (!versions.isValid() || Arrays.compareUnsigned(versions.key(), target) >= 0) {
                    return;
                }
            }
            versions.seek(target);
        }

        private void settleForward() {
            while (versions.isValid()) {
                byte[] row = versions.key();
                key = KeyLayout.keyOf(row);
                if (KeyLayout.revisionOf(row) > revision) {
                    byte[] wanted = KeyLayout.versionKey(key, revision);
                    advanceTo(wanted);
                    if (!versions.isValid() || !KeyLayout.sameKey(versions.key(), wanted)) {
                        // The key was created after the requested revision, so the cursor has already moved past it.
                        continue;
                    }
                }
                if (existed()) {
                    return;
                }
                versions.seek(KeyLayout.versionsEnd(key));
            }
        }

        private void settleBackward() {
            while (versions.isValid()) {
                key = KeyLayout.keyOf(versions.key());
                byte[] wanted = KeyLayout.versionKey(key, revision);
                versions.seek(wanted);
                if (versions.isValid() && KeyLayout.sameKey(versions.key(), wanted) && existed()) {
                    return;
                }
                versions.lastBefore(KeyLayout.versionsStart(key));
            }
        }

        private boolean existed() {
            recordBytes = versions.value(head);
            return !KeyLayout.isDeletion(head, recordBytes);
        }

        @Override
        boolean isValid() {
            return versions.isValid();
        }

        @Override
        byte[] key() {
            return key;
        }

        @Override
        StoredValue entry() {
            return KeyLayout.stored(Bytes.wrap(key), KeyLayout.revisionOf(versions.key()), versions.value())
                    .orElseThrow();
        }

        @Override
        KeyState state() {
            return KeyLayout.stateOf(head, recordBytes, KeyLayout.revisionOf(versions.key()));
        }

        @Override
        int valueBytes() {
            return recordBytes - KeyLayout.valueOffset(head, recordBytes);
        }

        @Override
        public void close() {
            versions.close();
        }
    }
}
