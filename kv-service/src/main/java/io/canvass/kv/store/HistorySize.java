package io.canvass.kv.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import io.canvass.kv.store.model.KeySpan;
import org.rocksdb.ReadOptions;

/**
 * Measures the history: the bytes of the replaced and deleted versions that a compaction would delete, before
 * compression. Creating a key adds nothing, and deleting one adds its whole value. Thread-safe, except that calls of
 * {@link #measure} must not overlap.
 *
 * <p>The size is derived from the change feed, and nothing is stored. It is therefore the same after a restart or a
 * snapshot, and for data of any release.
 *
 * <p>Finding the version that a change replaced takes a seek. If a step has more than {@value #STEP_SEEKS} changes, it
 * looks up one of each few, and the result is an estimate.
 */
public final class HistorySize {
    private static final int STEP_SEEKS = 512;
    /** One change is looked up for at most this many. */
    private static final int MAX_STRIDE = 16;
    /** A step ends with the revision that reaches one of these two limits. */
    private static final int STEP_CHANGES = STEP_SEEKS * MAX_STRIDE;

    private static final long STEP_KEY_BYTES = 1L << 20;
    /** Spreads the measurement of a long history over several calls, so that it does not slow down a start. */
    private static final int MAX_STEPS = 16;
    /** Neighbouring parts are merged while they are less than the history divided by this. */
    private static final int RESOLUTION = 1024;

    private final KvStore store;
    /** Oldest first. */
    private final Deque<Part> parts = new ArrayDeque<>();
    private long totalBytes;
    private long measuredRevision;

    /** A compaction to {@code revision} deletes these bytes, and those of all earlier parts. */
    private record Part(long revision, long bytes) {}

    private record Change(long revision, KeyLayout.Changed changed) {}

    public HistorySize(KvStore store) {
        this.store = store;
    }

    /** Adds the revisions since the last call, or the oldest 130,000 or so of their changes. Blocks on the disk. */
    public void measure() {
        long revision = store.revision();
        for (int i = 0; i < MAX_STEPS && measuredRevision < revision && store.damage().isEmpty(); i++) {
            measuredRevision = store.readEvenIfMigrating(this::step);
        }
    }

    /** The size of the history that is measured and not compacted. Does no I/O. */
    public synchronized long bytes() {
        long compacted = store.compactRevision();
        while (!parts.isEmpty() && parts.getFirst().revision() <= compacted) {
            totalBytes -= parts.removeFirst().bytes();
        }
        return totalBytes;
    }

    /** The revision to compact to, so that at most {@code keptBytes} remain; 0 if the history is no larger. */
    public synchronized long revisionThatKeeps(long keptBytes) {
        long remaining = bytes();
        long revision = 0;
        for (Part part : parts) {
            if (remaining <= keptBytes) {
                break;
            }
            remaining -= part.bytes();
            revision = part.revision();
        }
        return revision;
    }

    /** @return the last revision of this step */
    private long step(Database database, ReadView view) {
        long first = Math.max(measuredRevision, view.state().compactRevision()) + 1;
        try (ReadOptions options = new ReadOptions(view.options()).setFillCache(false)) {
            List<Change> changes = changes(database, options, first, view.state().revision());
            int stride = Math.min(MAX_STRIDE, Math.ceilDiv(changes.size(), STEP_SEEKS));
            List<Part> found = new ArrayList<>();
            for (int from = 0; from < changes.size(); from += stride) {
                List<Change> group = changes.subList(from, Math.min(from + stride, changes.size()));
                Change sample = group.get(scattered(first + from, group.size()));
                found.add(new Part(group.getLast().revision(), group.size() * freedBy(database, options, sample)));
            }
            // Only now, because a step that fails is repeated.
            found.stream().filter(part -> part.bytes() > 0).forEach(this::add);
            return changes.isEmpty() ? view.state().revision() : changes.getLast().revision();
        }
    }

    private static List<Change> changes(Database database, ReadOptions options, long first, long last) {
        List<Change> changes = new ArrayList<>();
        long keyBytes = 0;
        try (Cursor rows = database.cursor(database.changes(), options, KeyLayout.changesBetween(first, last))) {
            rows.first();
            for (; rows.isValid() && changes.size() < STEP_CHANGES && keyBytes < STEP_KEY_BYTES; rows.next()) {
                long revision = KeyLayout.number(rows.key());
                for (KeyLayout.Changed changed : KeyLayout.changed(rows.value())) {
                    changes.add(new Change(revision, changed));
                    keyBytes += changed.key().length;
                }
            }
        }
        return changes;
    }

    /** A number below {@code bound} that follows no period of the writes, such as alternating sizes. */
    private static int scattered(long seed, int bound) {
        long mixed = seed * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xbf58476d1ce4e5b9L;
        return (int) ((mixed >>> 32) % bound);
    }

    /** The row that the change replaced, and the change's own copy of the key. */
    private static long freedBy(Database database, ReadOptions options, Change change) {
        byte kind = change.changed().kind();
        byte[] key = change.changed().key();
        if (kind != KeyLayout.PUT && kind != KeyLayout.DELETE) {
            return key.length;
        }
        KeySpan before = KeyLayout.versionsUpTo(key, change.revision() - 1);
        try (Cursor older = database.cursor(database.versions(), options, before)) {
            older.first();
            return older.isValid() ? (long) key.length + older.key().length + older.value(new byte[1]) : 0;
        }
    }

    private synchronized void add(Part part) {
        boolean merges = bytes() > 0 && parts.getLast().bytes() + part.bytes() <= totalBytes / RESOLUTION;
        parts.addLast(merges ? new Part(part.revision(), parts.removeLast().bytes() + part.bytes()) : part);
        totalBytes += part.bytes();
    }
}
