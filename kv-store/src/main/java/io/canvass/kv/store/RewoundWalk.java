package io.canvass.kv.store;

import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.NavigableSet;

import io.canvass.kv.store.DeletedKeys.Deletion;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the keys of a past revision by reading {@code index}: without the keys that were created since, and with the {@link
 * DeletedKeys}. It reads {@code versions} only for values, and for the metadata of keys that have changed since. Not thread-safe.
 */
final class RewoundWalk extends KeyWalk {
    private final Database database;
    private final ReadView view;
    private final KeySpan span;
    private final long revision;
    private final Order order;
    private final NavigableSet<Deletion> deletions;
    private final Current index;
    private @Nullable Past versions;
    private Iterator<Deletion> later = Collections.emptyIterator();
    private @Nullable Deletion deletion;
    private byte[] key = new byte[0];
    /** The key's row in the index, now or when it was deleted. Both sources have already moved past it. */
    private KeyState newest = KeyState.ABSENT;

    RewoundWalk(Database database, ReadView view, KeySpan span, long revision, Order order, NavigableSet<Deletion> deletions) {
        this.database = database;
        this.view = view;
        this.span = span;
        this.revision = revision;
        this.order = order;
        this.deletions = deletions;
        index = new Current(database, view, span, order);
    }

    @Override
    void start(KeySpan rest) {
        index.start(rest);
        NavigableSet<Deletion> within = DeletedKeys.within(deletions, rest);
        later = order == Order.ASCENDING ? within.iterator() : within.descendingIterator();
        deletion = later.hasNext() ? later.next() : null;
        next();
    }

    @Override
    void next() {
        while (deletion != null || index.isValid()) {
            if (deletion != null && (!index.isValid() || precedes(deletion.key(), index.key()))) {
                key = deletion.key();
                // The view's index still has a key that was deleted after the view was taken.
                newest = deletion.revision() > revision && deletion.revision() <= view.state().revision() ? deletion.state() : KeyState.ABSENT;
                deletion = later.hasNext() ? later.next() : null;
            } else {
                key = index.key();
                newest = index.state();
                index.next();
            }
            if (newest.exists() && newest.createRevision() <= revision) {
                return;
            }
        }
        newest = KeyState.ABSENT;
    }

    private boolean precedes(byte[] one, byte[] other) {
        return (Arrays.compareUnsigned(one, other) < 0) == (order == Order.ASCENDING);
    }

    @Override
    boolean isValid() {
        return newest.exists();
    }

    @Override
    byte[] key() {
        return key;
    }

    @Override
    StoredValue entry() {
        return hasChanged() ? version().entry() : index.entry(key, newest);
    }

    @Override
    KeyState state() {
        return hasChanged() ? version().state() : newest;
    }

    @Override
    int valueBytes() {
        return hasChanged() ? version().valueBytes() : Reads.valueBytes(database, view.options(), Bytes.wrap(key), newest.modRevision());
    }

    private boolean hasChanged() {
        return newest.modRevision() > revision;
    }

    private Past version() {
        if (versions == null) {
            versions = new Past(database, view.options(), span, revision, order);
        }
        versions.moveTo(key);
        return versions;
    }

    @Override
    public void close() {
        index.close();
        if (versions != null) {
            versions.close();
        }
    }
}
