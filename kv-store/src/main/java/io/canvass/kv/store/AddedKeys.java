package io.canvass.kv.store;

import java.nio.ByteBuffer;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.raft.core.Bytes;

/**
 * Finds how many keys a span has gained between two revisions. It reads the change feed in slices, so its cost does not
 * depend on the size of the span. Not thread-safe.
 */
final class AddedKeys {
    // Costs are in changes of the feed. A slice takes about as long as one of a SlicedWalk.
    private static final int SLICE_COST = 10_000;
    private static final int LOOKUP_COST = 10;
    private static final int BYTES_PER_COST = 1024;

    private final PinnedView view;
    private final KeySpan span;
    private final long last;
    private final RequiredPermission need;
    private final byte[] head = new byte[KeyLayout.HEAD_BYTES];
    private long revision;
    /** Where the next change begins in the row of {@link #revision}. */
    private int offset;

    private long added;
    private long cost;

    /** The view must be able to read both revisions. */
    AddedKeys(PinnedView view, KeySpan span, long after, long last, RequiredPermission need) {
        this.view = view;
        this.span = span;
        this.revision = after + 1;
        this.last = last;
        this.need = need;
    }

    boolean isDone() {
        return revision > last;
    }

    /** Negative if more keys were deleted than created. */
    long added() {
        return added;
    }

    /** Reads one slice, as one of the node's few concurrent scans. */
    void scan() {
        view.guard().giveWay();
        revision = view.guard().scan(() -> view.read(need, this::slice));
    }

    /** Returns the revision at which the next slice begins. */
    private long slice(Database database, ReadView state) {
        cost = 0;
        KeySpan unread = KeyLayout.changesBetween(revision, last);
        try (Cursor rows = database.cursor(database.changes(), state.options(), unread)) {
            for (rows.first(); rows.isValid(); rows.next()) {
                long at = KeyLayout.number(rows.key());
                for (ByteBuffer row = ByteBuffer.wrap(rows.value()).position(offset); row.hasRemaining(); ) {
                    if (cost >= SLICE_COST) {
                        offset = row.position();
                        return at;
                    }
                    add(database, state, KeyLayout.nextChanged(row), at);
                }
                offset = 0;
            }
        }
        return last + 1;
    }

    /** A migrated revision has only each key's last change, so even a deleted key may not have existed before it. */
    private void add(Database database, ReadView state, KeyLayout.Changed change, long at) {
        cost += 1 + change.key().length / BYTES_PER_COST;
        boolean isPut = change.kind() == KeyLayout.PUT;
        if ((isPut || change.kind() == KeyLayout.DELETE) && span.contains(Bytes.wrap(change.key()))) {
            KeySpan earlier = KeyLayout.versionsUpTo(change.key(), at - 1);
            try (Cursor versions = database.cursor(database.versions(), state.options(), earlier)) {
                versions.first();
                int bytes = versions.isValid() ? versions.value(head) : 0;
                boolean existed = versions.isValid() && !KeyLayout.isDeletion(head, bytes);
                added += (isPut ? 1 : 0) - (existed ? 1 : 0);
                cost += LOOKUP_COST + bytes / BYTES_PER_COST;
            }
        }
    }
}
