package io.canvass.kv.store;

import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.ViewLostException;

/**
 * One state of the store, which later writes and compactions do not change. It is read in short slices, and holds no lock
 * between them, so it never delays the installation of a snapshot. Reads then throw {@link ViewLostException}.
 *
 * <p>One thread at a time may read. Any thread may close the view, which never waits for a slice.
 */
public final class PinnedView implements AutoCloseable {
    private final KvStore store;
    private final Database database;
    private final ReadView view;
    private Guard guard = new Guard() {};
    // Guarded by this.
    private boolean reading;
    private boolean closed;

    /** Decides whether each slice may be read. Its methods refuse by throwing. */
    public interface Guard {
        default void require(RequiredPermission need) {}

        /** Called before each slice of a long read, which may then let other threads run. */
        default void giveWay() {}

        /** Runs a slice that visits many rows, exactly once. */
        default <T> T scan(Supplier<T> slice) {
            return slice.get();
        }
    }

    PinnedView(KvStore store, Database database, ReadView view) {
        this.store = store;
        this.database = database;
        this.view = view;
        database.pin(view);
    }

    public void guardWith(Guard newGuard) {
        guard = newGuard;
    }

    /** The store's revision in this state. */
    public long revision() {
        return view.state().revision();
    }

    /**
     * Returns the revision to read at.
     *
     * @param asked empty for this state's revision
     * @throws RevisionCompactedException if the revision was compacted in this state
     * @throws RevisionInFutureException if this state is older than the revision
     */
    public long readable(OptionalLong asked) {
        return view.revision(asked);
    }

    /** Until this view is closed, no compaction deletes what later writes replace. See {@link RangeRead#before}. */
    public synchronized void keepHistory() {
        if (!closed) {
            store.keepingHistory.add(this);
        }
    }

    /** Like {@link #readable}, but also accepts a compacted revision whose history is not deleted yet. */
    long retained(long revision) {
        long intact = store.intactRevision();
        if (revision < intact) {
            throw new RevisionCompactedException(revision, intact);
        }
        return revision > revision() ? readable(OptionalLong.of(revision)) : revision;
    }

    StoreState state() {
        return view.state();
    }

    KnownCounts counts() {
        return database.counts();
    }

    CountTable countTable() {
        return database.countTable();
    }

    Guard guard() {
        return guard;
    }

    /** Reads one slice. */
    <T> T read(RequiredPermission need, BiFunction<Database, ReadView, T> slice) {
        guard.require(need);
        begin();
        try {
            return store.read((current, _) -> {
                if (!current.equals(database)) {
                    throw new ViewLostException("This node replaced its state with the leader's during the read.");
                }
                return slice.apply(database, view);
            });
        } finally {
            end();
        }
    }

    private synchronized void begin() {
        if (closed) {
            throw new ViewLostException("The request ended during the read.");
        }
        reading = true;
    }

    private synchronized void end() {
        reading = false;
        if (closed) {
            database.unpin(view);
        }
    }

    /** A second call does nothing. */
    @Override
    public synchronized void close() {
        closed = true;
        store.keepingHistory.remove(this);
        if (!reading) {
            database.unpin(view);
        }
    }
}
