package io.canvass.kv.store;

import java.util.Optional;

import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/** Consistent reads of single keys. Thread-safe. */
final class Reads {
    private Reads() {}

    /**
     * Reads a key at a published revision without taking a snapshot. If the key's newest version is not above the revision,
     * that version is returned. Otherwise a concurrent batch may have changed or deleted the key, so its history is searched.
     *
     * <p>A concurrent compaction can delete that history. The caller must check afterwards that the compact revision is
     * not above {@code revision}.
     */
    static Optional<StoredValue> get(Database database, Bytes key, long revision) {
        KeyState newest = database.keyState(database.latest(), key.array());
        if (!newest.exists() && database.state(database.latest()).revision() == revision) {
            // No later batch can have deleted the key, so its history need not be searched.
            return Optional.empty();
        }
        if (newest.exists() && newest.modRevision() <= revision) {
            Optional<StoredValue> found = find(database, database.latest(), key, newest.modRevision());
            if (found.isPresent()) {
                return found;
            }
            // Either the key was rewritten and compacted since the index was read, or the store is corrupt.
            KeyState again = database.keyState(database.latest(), key.array());
            if (again.equals(newest)) {
                throw missing(key, newest.modRevision());
            }
        }
        return at(database, database.latest(), key, revision);
    }

    /** Reads the value of a key found in the index. */
    static StoredValue existing(Database database, ReadOptions options, Bytes key, KeyState state) {
        return version(database, options, key, state.modRevision());
    }

    /** What was written to a key at exactly this revision. */
    static StoredValue version(Database database, ReadOptions options, Bytes key, long revision) {
        return find(database, options, key, revision).orElseThrow(() -> missing(key, revision));
    }

    /** The length of the value that {@link #version} returns. */
    static int valueBytes(Database database, ReadOptions options, Bytes key, long revision) {
        byte[] head = new byte[KeyLayout.HEAD_BYTES];
        int recordBytes = head(database, options, key, revision, head);
        int offset = KeyLayout.valueOffset(head, recordBytes);
        if (offset < 0) {
            throw missing(key, revision);
        }
        return recordBytes - offset;
    }

    /** Copies the beginning of the record at exactly this revision. Returns its length, or less than 0 for none. */
    static int head(Database database, ReadOptions options, Bytes key, long revision, byte[] head) {
        return database.length(database.versions(), options, KeyLayout.versionKey(key.array(), revision), head);
    }

    /** Like {@link #version}, with its authorship. */
    static KvQueries.Version authored(Database database, ReadOptions options, Bytes key, long revision) {
        return database.get(database.versions(), options, KeyLayout.versionKey(key.array(), revision))
                .map(record -> decode(key, revision, record))
                .orElseThrow(() -> missing(key, revision));
    }

    static KvQueries.Version decode(Bytes key, long revision, byte[] record) {
        return new KvQueries.Version(revision, KeyLayout.stored(key, revision, record), KeyLayout.authorshipOf(record));
    }

    private static Optional<StoredValue> find(Database database, ReadOptions options, Bytes key, long revision) {
        return database.get(database.versions(), options, KeyLayout.versionKey(key.array(), revision))
                .flatMap(record -> KeyLayout.stored(key, revision, record));
    }

    static StoreException missing(Bytes key, long revision) {
        return StoreException.damaged("the index lists revision " + revision + " for a key of " + key.size()
                + " bytes, but there is no such version");
    }

    /** The newest version that is not above {@code revision}: one seek. */
    static Optional<StoredValue> at(Database database, ReadOptions options, Bytes key, long revision) {
        try (Cursor versions = database.cursor(database.versions(), options, KeyLayout.versionsUpTo(key.array(), revision))) {
            versions.first();
            return versions.isValid() ? KeyLayout.stored(key, KeyLayout.revisionOf(versions.key()), versions.value()) : Optional.empty();
        }
    }
}
