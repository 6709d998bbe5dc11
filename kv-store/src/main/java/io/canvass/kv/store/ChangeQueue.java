package io.canvass.kv.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Passes the applied changes to {@link HistorySize}, which then need not read them back. The queue fills only after a
 * {@link #take}, and is cleared when it overflows. Thread-safe.
 */
final class ChangeQueue {
    static final int MAX_BYTES = 4 << 20;
    /** Estimated heap overhead per change. */
    private static final int CHANGE_BYTES = 80;

    private static final long OFF = Long.MAX_VALUE;

    /**
     * @param replacedRevision the revision of the value that the change replaced; 0 if it had none, or that is not known
     * @param replacedBytes the length of the record of {@code versions} that the change replaced, or {@link RecentKeys#UNKNOWN}
     */
    record Change(long revision, KeyLayout.Changed changed, long replacedRevision, int replacedBytes) {
        int heapBytes() {
            return CHANGE_BYTES + changed.key().length;
        }
    }

    private final Deque<Change> changes = new ArrayDeque<>();
    private long bytes;
    /** The queue has all changes after this revision. */
    private long since = OFF;

    private boolean wanted;

    /** Call this for every batch, before a reader can see it. */
    synchronized void add(long revisionBefore, List<Change> batch) {
        if (wanted) {
            since = Math.min(since, revisionBefore);
            for (Change change : batch) {
                changes.addLast(change);
                bytes += change.heapBytes();
            }
            if (bytes > MAX_BYTES) {
                clear();
            }
        }
    }

    /** Call this instead of {@link #add} for a batch that changes keys outside the order of revisions. */
    synchronized void clear() {
        changes.clear();
        bytes = 0;
        since = OFF;
        wanted = false;
    }

    /** Removes the changes of these revisions and of all earlier ones. Returns empty if the queue lacks some of them. */
    synchronized Optional<List<Change>> take(long first, long last) {
        wanted = true;
        if (since >= first) {
            return Optional.empty();
        }
        List<Change> taken = new ArrayList<>();
        while (!changes.isEmpty() && changes.getFirst().revision() <= last) {
            Change change = changes.removeFirst();
            bytes -= change.heapBytes();
            if (change.revision() >= first) {
                taken.add(change);
            }
        }
        since = Math.max(since, last);
        return Optional.of(taken);
    }
}
