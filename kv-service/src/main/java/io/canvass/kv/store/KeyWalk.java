package io.canvass.kv.store;

import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/** A cursor over the keys of a span that exist at one revision. Not thread-safe. */
abstract sealed class KeyWalk implements AutoCloseable {
    /** Moves to the first key at or after {@code start}. */
    abstract void first(byte[] start);

    /** Moves to the last key before {@code end}. */
    abstract void lastBefore(byte[] end);

    /** Moves to the last key. */
    abstract void last();

    abstract void next();

    abstract void previous();

    abstract boolean isValid();

    abstract byte[] key();

    abstract StoredValue entry();

    @Override
    public abstract void close();

    /** Iterates over the current keys by reading the {@code index} column family. */
    static final class Current extends KeyWalk {
        private final Database database;
        private final ReadOptions options;
        private final Cursor index;

        Current(Database database, ReadView view, KeySpan span) {
            this.database = database;
            this.options = view.options();
            index = view.keys(span);
        }

        @Override
        void first(byte[] start) {
            index.seek(start);
        }

        @Override
        void lastBefore(byte[] end) {
            index.lastBefore(end);
        }

        @Override
        void last() {
            index.last();
        }

        @Override
        void next() {
            index.next();
        }

        @Override
        void previous() {
            index.previous();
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
            return Reads.existing(database, options, Bytes.wrap(index.key()), KeyState.decode(index.value()));
        }

        @Override
        public void close() {
            index.close();
        }
    }

    /** Iterates over the keys that existed at a past revision by reading the {@code versions} column family. */
    static final class Past extends KeyWalk {
        private final Cursor versions;
        private final long revision;
        /** The user key at the iterator's position, while the iterator is valid. */
        private byte[] key = new byte[0];

        Past(Database database, ReadOptions options, KeySpan span, long revision) {
            versions = database.cursor(database.versions(), options, KeyLayout.versionsOf(span));
            this.revision = revision;
        }

        @Override
        void first(byte[] start) {
            versions.seek(KeyLayout.versionsStart(start));
            settleForward();
        }

        @Override
        void lastBefore(byte[] end) {
            versions.lastBefore(KeyLayout.versionsStart(end));
            settleBackward();
        }

        @Override
        void last() {
            versions.last();
            settleBackward();
        }

        @Override
        void next() {
            versions.seek(KeyLayout.versionsEnd(key));
            settleForward();
        }

        @Override
        void previous() {
            versions.lastBefore(KeyLayout.versionsStart(key));
            settleBackward();
        }

        private void settleForward() {
            while (versions.isValid()) {
                byte[] row = versions.key();
                key = KeyLayout.keyOf(row);
                if (KeyLayout.revisionOf(row) > revision) {
                    byte[] wanted = KeyLayout.versionKey(key, revision);
                    versions.seek(wanted);
                    if (!versions.isValid() || !KeyLayout.sameKey(versions.key(), wanted)) {
                        // The key was created after the requested revision, so the seek has already moved past it.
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
            return versions.value()[0] != KeyLayout.DELETE;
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
        public void close() {
            versions.close();
        }
    }
}
