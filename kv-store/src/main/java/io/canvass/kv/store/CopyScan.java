package io.canvass.kv.store;

import java.util.Arrays;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/**
 * Decodes each row of a copy's {@code versions}, and matches it with the {@code index}. Both have the same order, so
 * their files are read once and from start to end. A lookup for each key would read several blocks, and be many times
 * slower. Not thread-safe.
 */
final class CopyScan implements AutoCloseable {
    private static final int READAHEAD_BYTES = 2 << 20;
    /** A seek costs about as much as steps over this many rows, or over this many bytes. */
    private static final int SEEK_ROWS = 16;
    private static final int SEEK_BYTES = 8 << 10;

    private final ReadOptions once = new ReadOptions().setFillCache(false).setReadaheadSize(READAHEAD_BYTES);
    private final Cursor index;
    private final Cursor versions;
    private final byte[] head = new byte[KeyLayout.HEAD_BYTES];
    private boolean begun;
    private int recordBytes;
    private boolean current;
    /** The history that {@link #nextSkippingHistory} has read since the last current version. */
    private int passedRows;
    private int passedBytes;
    /** The entry at which the index stands, and the row of {@code versions} that must have its value. */
    private KeyState indexed = KeyState.ABSENT;
    private byte[] indexedRow = new byte[0];

    CopyScan(Database database) {
        index = database.cursor(database.index(), once, KeySpan.ALL);
        versions = database.cursor(database.versions(), once, KeySpan.ALL);
    }

    /**
     * Moves to the next version, and returns false after the last one.
     *
     * @throws StoreException if a row cannot be decoded, or a key lacks its value
     */
    boolean next() {
        advance();
        return arrive();
    }

    /** Like {@link #next}, but seeks to the next current version after a few steps through old ones. */
    boolean nextSkippingHistory() {
        if (!begun || current) {
            passedRows = 0;
            passedBytes = 0;
            return next() && index.isValid();
        }
        passedRows++;
        passedBytes += bytes();
        if (passedRows < SEEK_ROWS && passedBytes < SEEK_BYTES) {
            return next();
        }
        versions.seek(indexedRow);
        return arrive();
    }

    private boolean arrive() {
        if (!versions.isValid()) {
            if (index.isValid()) {
                throw missing();
            }
            return false;
        }
        int order = index.isValid() ? Arrays.compareUnsigned(versions.key(), indexedRow) : -1;
        if (order > 0) {
            throw missing();
        }
        current = order == 0;
        decode();
        return true;
    }

    private void advance() {
        if (!begun) {
            begun = true;
            versions.first();
            index.first();
        } else {
            versions.next();
            if (!current) {
                return;
            }
            index.next();
        }
        if (index.isValid()) {
            indexed = KeyState.decode(index.value());
            indexedRow = KeyLayout.versionKey(index.key(), indexed.modRevision());
        }
    }

    private void decode() {
        if (versions.key().length < Long.BYTES) {
            throw StoreException.damaged("a row key in the 'versions' column family has an invalid length of "
                    + versions.key().length + " bytes");
        }
        recordBytes = versions.value(head);
        if (KeyLayout.isDeletion(head, recordBytes)) {
            if (current) {
                throw missing();
            }
            return;
        }
        KeyState stored = KeyLayout.stateOf(head, recordBytes, revision());
        if (current && (stored.createRevision() != indexed.createRevision() || stored.version() != indexed.version())) {
            throw StoreException.damaged("the index entry and the newest stored version of a key (length "
                    + index.key().length + " bytes) contradict each other");
        }
    }

    private StoreException missing() {
        return Reads.missing(Bytes.wrap(index.key()), indexed.modRevision());
    }

    long revision() {
        return KeyLayout.revisionOf(versions.key());
    }

    /** Whether this version is the value that its key has now. */
    boolean isCurrent() {
        return current;
    }

    /** The key and its value, if this version {@linkplain #isCurrent is current}. */
    StoredValue entry() {
        return KeyLayout.stored(Bytes.wrap(index.key()), revision(), versions.value()).orElseThrow();
    }

    /** The size of this version's row. */
    int bytes() {
        return versions.key().length + recordBytes;
    }

    @Override
    public void close() {
        versions.close();
        index.close();
        once.close();
    }
}
