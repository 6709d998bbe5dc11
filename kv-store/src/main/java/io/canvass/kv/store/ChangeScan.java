package io.canvass.kv.store;

import java.util.Arrays;

import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the revisions at which a span's keys changed. It reads their rows in {@code versions}, in slices, so its cost
 * does not depend on other keys. History never changes, so any number of readers can share the result. A compaction
 * deletes only rows up to its revision, for which the feed ignores the result. Thread-safe.
 */
public final class ChangeScan {
    /**
     * Only this many of the newest revisions are kept. A reader that needs more has enough to deliver to read the feed.
     */
    static final int MAX_REVISIONS = 8192;

    // Costs are in small rows, which take about as long to read as one change in the feed.
    private static final int CURSOR_COST = 16;
    private static final int BYTES_PER_COST = 512;

    private final KvStore store;
    private final KeySpan span;
    private final long from;
    private final FeedSelection wanted;

    // Guarded by this.
    private long[] found = new long[4];
    private int count;
    /** Changes before this revision are unknown. */
    private long first;
    private byte[] position;
    private long cost;

    private volatile @Nullable Result result;

    /** The sorted revisions of all changes from {@code first} on. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Result(long first, long[] revisions) {}

    ChangeScan(KvStore store, KeySpan span, long from, FeedSelection wanted) {
        this.store = store;
        this.span = span;
        this.from = from;
        this.wanted = wanted;
        this.first = from;
        this.position = KeyLayout.versionsStart(span.start().array());
    }

    /** Whether the revision is among those that the scan was made for. */
    public boolean includes(long revision) {
        return from <= revision && revision <= wanted.through();
    }

    public boolean isDone() {
        return result != null;
    }

    /**
     * The first revision from this one on that may have a selected change. Before the scan is done, any may have one.
     */
    public long next(long revision) {
        Result known = result;
        if (known == null || revision < known.first() || revision > wanted.through()) {
            return revision;
        }
        int at = Arrays.binarySearch(known.revisions(), revision);
        int next = at >= 0 ? at : -at - 1;
        return next < known.revisions().length ? known.revisions()[next] : wanted.through() + 1;
    }

    /** Like {@link #next}, but backwards, for a revision that the scan {@link #includes}. */
    long previous(long revision) {
        Result known = result;
        if (known == null || revision < known.first()) {
            return revision;
        }
        int at = Arrays.binarySearch(known.revisions(), revision);
        int previous = at >= 0 ? at : -at - 2;
        return previous >= 0 ? known.revisions()[previous] : known.first() - 1;
    }

    /** The heap of the revisions found so far. */
    public synchronized long bytes() {
        return (long) found.length * Long.BYTES;
    }

    /**
     * Reads one slice. If it throws, it can be repeated.
     *
     * @param budget the cost, in rows read, after which the slice ends. A large row counts several times
     * @return the slice's cost
     */
    public synchronized long advance(long budget) {
        long before = cost;
        if (result == null && store.readEvenIfMigrating((database, view) -> scan(database, view, cost + budget))) {
            keepNewest();
            found = Arrays.copyOf(found, count);
            result = new Result(first, found);
        }
        return cost - before;
    }

    /** Returns whether it has reached the span's end. Each key's rows come newest first. */
    private boolean scan(Database database, ReadView view, long maxCost) {
        byte[] kind = new byte[1];
        byte[] tooOld = null;
        try (Cursor rows = database.cursor(database.versions(), view.options(), KeyLayout.versionsOf(span))) {
            for (rows.seek(position); rows.isValid() && cost < maxCost; ) {
                byte[] row = rows.key();
                cost += 1 + (row.length + rows.value(kind)) / BYTES_PER_COST;
                long revision = KeyLayout.revisionOf(row);
                if (revision >= first) {
                    visit(row, revision, KeyLayout.kindOf(kind[0]));
                    rows.next();
                } else if (tooOld != null && KeyLayout.sameKey(tooOld, row)) {
                    rows.seek(KeyLayout.versionsEnd(KeyLayout.keyOf(row)));
                } else {
                    // Most keys have one old version, and a step is cheaper than a seek.
                    tooOld = row;
                    rows.next();
                }
            }
            cost += CURSOR_COST;
            position = rows.isValid() ? rows.key() : position;
            return !rows.isValid();
        }
    }

    private void visit(byte[] row, long revision, byte kind) {
        Bytes key = Bytes.wrap(KeyLayout.keyOf(row));
        if (revision > wanted.through() || !(kind == KeyLayout.DELETE ? wanted.deletions() : wanted.puts()).test(key)) {
            return;
        }
        found[count++] = revision;
        if (count == found.length) {
            keepNewest();
            found = Arrays.copyOf(found, Math.max(found.length, 2 * count));
        }
    }

    /** Sorts the revisions, and drops repeated ones and those beyond the limit. */
    private void keepNewest() {
        long[] sorted = Arrays.stream(found, 0, count).sorted().distinct().toArray();
        count = Math.min(sorted.length, MAX_REVISIONS);
        int dropped = sorted.length - count;
        if (dropped > 0) {
            first = Math.max(first, sorted[dropped - 1] + 1);
        }
        System.arraycopy(sorted, dropped, found, 0, count);
    }
}
