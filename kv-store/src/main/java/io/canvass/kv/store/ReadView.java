package io.canvass.kv.store;

import java.util.OptionalLong;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.RevisionInFutureException;
import io.canvass.kv.store.model.StoreState;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A RocksDB snapshot and the store state in it, for a single read on one thread. */
final class ReadView implements AutoCloseable {
    private final Database database;
    private final Snapshot snapshot;
    private final ReadOptions options;
    private final StoreState state;
    private boolean keptOpen;

    ReadView(Database database) {
        this.database = database;
        snapshot = database.snapshot();
        options = new ReadOptions().setSnapshot(snapshot);
        try {
            state = database.state(options);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    ReadOptions options() {
        return options;
    }

    /** Opens a cursor over the current keys in a span. */
    Cursor keys(KeySpan span) {
        return database.keys(options, state.appliedIndex(), span);
    }

    /** Opens a cursor over the system rows in a span. */
    Cursor rows(KeySpan span) {
        return database.rows(options, state.appliedIndex(), span);
    }

    StoreState state() {
        return state;
    }

    /**
     * Returns the revision to read at.
     *
     * @param asked empty for the current revision
     * @throws RevisionCompactedException if the revision is compacted
     * @throws RevisionInFutureException if the store has not reached the revision
     */
    long revision(OptionalLong asked) {
        long revision = asked.orElse(state.revision());
        requireReadable(state, revision);
        return revision;
    }

    static void requireReadable(StoreState state, long revision) {
        if (revision < state.compactRevision()) {
            throw new RevisionCompactedException(revision, state.compactRevision());
        }
        if (revision > state.revision()) {
            throw new RevisionInFutureException(revision, state.revision());
        }
    }

    /** From now on, only {@link #release} ends the view. */
    void keepOpen() {
        keptOpen = true;
    }

    @Override
    public void close() {
        if (!keptOpen) {
            release();
        }
    }

    void release() {
        options.close();
        database.release(snapshot);
    }
}
