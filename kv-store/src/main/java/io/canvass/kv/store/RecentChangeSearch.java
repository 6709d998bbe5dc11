package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.RecentChange;
import io.canvass.kv.store.KvQueries.RecentChanges;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;

/**
 * Finds the newest changes in a span by reading {@code changes} backwards. If the span's own history is small, a
 * {@link ChangeScan} names its revisions first, so the writes to other keys cost nothing. Not thread-safe.
 */
final class RecentChangeSearch {
    /** Each of the two phases ends at this cost, in small rows. */
    static final int MAX_COST = 50_000;

    private static final int BYTES_PER_COST = 1024;

    private final KeySpan span;
    private final int limit;
    private final List<RecentChange> found = new ArrayList<>();
    private long bytesLeft;
    private long cost;

    RecentChangeSearch(KeySpan span, int limit, long maxBytes) {
        this.span = span;
        this.limit = limit;
        this.bytesLeft = maxBytes;
    }

    /** Call it once. */
    RecentChanges run(KvStore store) {
        long newest = store.revision();
        FeedSelection all = new FeedSelection(newest, _ -> true, _ -> true);
        ChangeScan scan = new ChangeScan(store, span, store.compactRevision() + 1, all);
        long _ = scan.advance(MAX_COST);
        return store.read((database, view) -> {
            boolean whole = walk(database, view, scan, newest);
            return new RecentChanges(newest, view.state().compactRevision(), found, !whole);
        });
    }

    /** Returns whether it has reached the compact revision. */
    private boolean walk(Database database, ReadView view, ChangeScan scan, long newest) {
        KeySpan retained = KeyLayout.changesBetween(view.state().compactRevision() + 1, newest);
        try (Cursor rows = database.cursor(database.changes(), view.options(), retained)) {
            rows.lastBefore(KeyLayout.number(scan.previous(newest) + 1));
            while (rows.isValid()) {
                long revision = KeyLayout.number(rows.key());
                if (cost >= MAX_COST || !addAll(database, view, revision, rows.value())) {
                    return false;
                }
                long previous = scan.previous(revision - 1);
                if (previous == revision - 1) {
                    rows.previous();
                } else {
                    rows.lastBefore(KeyLayout.number(previous + 1));
                }
            }
            return true;
        }
    }

    /** Returns whether all of the revision's changes fit. */
    private boolean addAll(Database database, ReadView view, long revision, byte[] row) {
        List<KeyLayout.Changed> changes = KeyLayout.changed(row);
        for (KeyLayout.Changed changed : changes.reversed()) {
            Bytes key = Bytes.wrap(changed.key());
            if ((changed.kind() == KeyLayout.PUT || changed.kind() == KeyLayout.DELETE) && span.contains(key)) {
                bytesLeft -= key.size();
                if (!found.isEmpty() && (found.size() == limit || bytesLeft < 0 || cost >= MAX_COST)) {
                    return false;
                }
                found.add(read(database, view, key, revision));
            }
        }
        cost += changes.size() + row.length / BYTES_PER_COST;
        return true;
    }

    private RecentChange read(Database database, ReadView view, Bytes key, long revision) {
        byte[] head = new byte[KeyLayout.HEAD_BYTES];
        int recordBytes = Reads.head(database, view.options(), key, revision, head);
        cost += recordBytes / BYTES_PER_COST;
        boolean deleted = KeyLayout.isDeletion(head, recordBytes);
        long version = deleted ? 0 : KeyLayout.stateOf(head, recordBytes, revision).version();
        return new RecentChange(key, revision, version, KeyLayout.authorshipOf(head));
    }
}
