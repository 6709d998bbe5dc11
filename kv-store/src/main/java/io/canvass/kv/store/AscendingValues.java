package io.canvass.kv.store;

import java.util.Arrays;
import java.util.Optional;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;

/**
 * Reads the values of ascending keys. Keys with little history are neighbours in {@code versions} too, and a step there costs a
 * fraction of a lookup. Where steps fail, it looks values up, for twice as long after each failure. Not thread-safe.
 */
final class AscendingValues implements AutoCloseable {
    /** A seek costs about as much as this many lookups. */
    private static final int LOOKUPS_BEFORE_SEEK = 8;

    private static final int MAX_STEPS = 8;

    /** A larger value has a block of its own, so a step over its older versions reads more than a lookup does. */
    static final int MAX_VALUE_BYTES = 4096;

    private final Database database;
    private final ReadOptions options;
    private final KeySpan span;
    private @Nullable Cursor versions;
    private long lookupsAfterFailure = LOOKUPS_BEFORE_SEEK;
    private long lookupsLeft = LOOKUPS_BEFORE_SEEK;
    private boolean positioned;

    AscendingValues(Database database, ReadOptions options, KeySpan span) {
        this.database = database;
        this.options = options;
        this.span = span;
    }

    /** Keys in another order are read correctly, but no faster. */
    StoredValue read(Bytes key, KeyState state) {
        Optional<StoredValue> stepped = lookupsLeft-- > 0 ? Optional.empty() : stepTo(key, state.modRevision());
        StoredValue entry = stepped.orElseGet(() -> Reads.existing(database, options, key, state));
        positioned = stepped.isPresent() && entry.value().size() <= MAX_VALUE_BYTES;
        if (!positioned && lookupsLeft < 0) {
            lookupsAfterFailure *= 2;
            lookupsLeft = lookupsAfterFailure;
        }
        return entry;
    }

    private Optional<StoredValue> stepTo(Bytes key, long revision) {
        if (versions == null) {
            versions = database.cursorUntilLongRun(database.versions(), options, KeyLayout.versionsOf(span));
        }
        byte[] wanted = KeyLayout.versionKey(key.array(), revision);
        if (!positioned) {
            versions.seek(wanted);
        }
        for (int steps = 0; steps < MAX_STEPS && versions.isValid() && Arrays.compareUnsigned(versions.key(), wanted) < 0; steps++) {
            versions.next();
        }
        return versions.isValid() && Arrays.equals(versions.key(), wanted) ? KeyLayout.stored(key, revision, versions.value()) : Optional.empty();
    }

    @Override
    public void close() {
        if (versions != null) {
            versions.close();
        }
    }
}
