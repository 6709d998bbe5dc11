package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.ChangeQueue.Change;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/**
 * Measures the history: the bytes of the replaced and deleted versions that a compaction would delete, before
 * compression. Creating a key adds nothing, and deleting one adds its whole value. Thread-safe, except that calls of
 * {@link #measure} must not overlap.
 *
 * <p>The size is derived from the changes, and nothing is stored. It is therefore the same after a restart or a
 * snapshot, and for data of any release.
 *
 * <p>New changes come through the {@link ChangeQueue}, with the size of what they replaced if their key was cached. For
 * any other change, that version must be read. If a step has more than {@value #STEP_SEEKS} such changes, it
 * looks up only a sample, and the result is an estimate. While such changes create keys, it asks the index first,
 * which is many times smaller than the versions and has filters.
 *
 * <p>After a start, most of a large store's changes may come from its initial load. Once a long run of them has freed
 * nothing, a step without a deletion is only sampled sparsely, and is measured only if a sampled change did not create
 * a key. This can miss updates that are rarer than one in some thousand changes, but never adds history that does not
 * exist.
 */
public final class HistorySize {
    private static final int STEP_SEEKS = 512;
    /** A sample looks up at least one change in this many. */
    private static final int MAX_STRIDE = 16;
    /** A step ends with the revision that reaches one of these two limits. */
    private static final int STEP_CHANGES = STEP_SEEKS * MAX_STRIDE;

    private static final long STEP_KEY_BYTES = 1L << 20;
    /** Spreads the measurement of a long history over several calls, so that it does not slow down a start. */
    private static final int MAX_STEPS = 16;
    /** After this many changes that freed nothing, a step first samples only one change in {@link #GLANCE_STRIDE}. */
    private static final int LOADING_CHANGES = 8 * STEP_CHANGES;

    private static final int GLANCE_STRIDE = 128;
    /** Neighbouring parts are merged while they are less than the history divided by this. */
    private static final int RESOLUTION = 1024;

    /** Less history is taken to be incompressible. */
    private static final long MIN_SAMPLED_BYTES = 1 << 20;
    /** The compression is estimated from this many blocks, whenever 1/TURNOVER of the history has changed. */
    private static final int SAMPLES = 64;

    private static final int TURNOVER = 4;
    private static final int BLOCK_BYTES = 4096;
    private static final int MAX_ROW_KEY_BYTES = 256;

    private final KvStore store;
    /** Oldest first. */
    private final Deque<Part> parts = new ArrayDeque<>();
    private long totalBytes;
    private long changedBytes;
    private volatile double diskShare = 1;
    private volatile boolean complete;
    private long measuredRevision;
    private long changesSinceFreed;

    /**
     * A compaction to {@code revision} deletes these bytes, and those of all earlier parts.
     *
     * @param row a seek key for a typical row among them, or its beginning
     */
    private record Part(long revision, long bytes, Bytes row) {}

    public HistorySize(KvStore store) {
        this.store = store;
    }

    /** Adds the revisions since the last call, or the oldest 130,000 or so of their changes. Blocks on the disk. */
    public void measure() {
        long revision = store.revision();
        for (int i = 0; i < MAX_STEPS && measuredRevision < revision && store.damage().isEmpty(); i++) {
            measuredRevision = store.readEvenIfMigrating(this::step);
        }
        complete = measuredRevision >= revision;
        List<Bytes> rows = rowsToSample();
        if (!rows.isEmpty() && store.damage().isEmpty()) {
            diskShare = store.readEvenIfMigrating((database, view) -> diskShare(database, view, rows));
        }
    }

    /** Whether the last measurement reached the store's revision. */
    public boolean isComplete() {
        return complete;
    }

    /** The estimated share of {@link #bytes} that is left after compression: above 0, and at most 1. */
    public double diskShare() {
        return diskShare;
    }

    /** The estimated disk space of the history. Does no I/O. */
    public long diskBytes() {
        return (long) (bytes() * diskShare);
    }

    /** Rows that are spread evenly over the history's bytes; none while the last estimate holds. */
    private synchronized List<Bytes> rowsToSample() {
        List<Bytes> rows = new ArrayList<>();
        if (bytes() < MIN_SAMPLED_BYTES) {
            diskShare = 1;
        } else if (changedBytes >= totalBytes / TURNOVER) {
            changedBytes = 0;
            long passed = 0;
            for (Part part : parts) {
                passed += part.bytes();
                while (rows.size() < SAMPLES && passed >= (rows.size() + chance(rows.size())) * totalBytes / SAMPLES) {
                    rows.add(part.row());
                }
            }
        }
        return rows;
    }

    /** RocksDB compresses small rows together with their neighbours. Of a large row, one slice is enough. */
    private static double diskShare(Database database, ReadView view, List<Bytes> rows) {
        ByteBuffer block = ByteBuffer.allocate(Compressibility.MAX_BYTES);
        double sum = 0;
        try (ReadOptions options = new ReadOptions(view.options()).setFillCache(false);
                Cursor versions = database.cursor(database.versions(), options, KeySpan.ALL)) {
            for (int i = 0; i < rows.size(); i++) {
                block.clear();
                versions.seek(rows.get(i).array());
                for (; versions.isValid() && block.position() < BLOCK_BYTES; versions.next()) {
                    for (byte[] bytes : List.of(versions.key(), versions.value())) {
                        int length = Math.min(bytes.length, block.remaining());
                        block.put(bytes, scattered(i, bytes.length - length + 1), length);
                    }
                }
                sum += Compressibility.of(block);
            }
        }
        return sum / rows.size();
    }

    /** The size of the history that is measured and not compacted. Does no I/O. */
    public synchronized long bytes() {
        long compacted = store.compactRevision();
        while (!parts.isEmpty() && parts.getFirst().revision() <= compacted) {
            changedBytes += parts.getFirst().bytes();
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
        Optional<List<Change>> queued = database.changeQueue().take(first, view.state().revision());
        try (ReadOptions options = new ReadOptions(view.options()).setFillCache(false)) {
            List<Change> all = queued.orElseGet(() -> changes(database, options, first, view.state().revision()));
            List<Part> found = new ArrayList<>();
            List<Change> changes = new ArrayList<>();
            for (Change change : all) {
                if (change.replacedBytes() == RecentKeys.UNKNOWN) {
                    changes.add(change);
                } else {
                    found.add(freedBy(change, change.replacedBytes()));
                }
            }
            if (queued.isEmpty() && !complete && changesSinceFreed >= LOADING_CHANGES && seemsToLoad(database, options, changes)) {
                return changes.getLast().revision();
            }
            int stride = Math.min(MAX_STRIDE, Math.ceilDiv(changes.size(), STEP_SEEKS));
            boolean creating = false;
            for (int from = 0; from < changes.size(); from += stride) {
                List<Change> group = changes.subList(from, Math.min(from + stride, changes.size()));
                Change sample = group.get(scattered(first + from, group.size()));
                if (creating && createdLiveKey(database, options, sample)) {
                    continue;
                }
                Part freed = freedBy(database, options, sample);
                creating = stride > 1 && freed.bytes() == 0;
                found.add(new Part(group.getLast().revision(), group.size() * freed.bytes(), freed.row()));
            }
            // Add the parts only at the end, because a step that fails is repeated.
            found.stream().filter(part -> part.bytes() > 0).sorted(Comparator.comparingLong(Part::revision)).forEach(this::add);
            boolean freedAny = found.stream().anyMatch(part -> part.bytes() > 0);
            changesSinceFreed = freedAny ? 0 : changesSinceFreed + changes.size();
            return queued.isPresent() || all.isEmpty() ? view.state().revision() : all.getLast().revision();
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
                    changes.add(new Change(revision, changed, 0, RecentKeys.UNKNOWN));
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

    /** Like {@link #scattered}, from 0 to below 1. */
    private static double chance(long seed) {
        return (double) scattered(seed, Integer.MAX_VALUE) / Integer.MAX_VALUE;
    }

    private static boolean seemsToLoad(Database database, ReadOptions options, List<Change> changes) {
        boolean loads = changes.size() >= STEP_CHANGES
                && changes.stream().allMatch(change -> change.changed().kind() == KeyLayout.PUT);
        for (int from = 0; loads && from < changes.size(); from += GLANCE_STRIDE) {
            int group = Math.min(GLANCE_STRIDE, changes.size() - from);
            int at = from + scattered(changes.get(from).revision() + from, group);
            loads = createdLiveKey(database, options, changes.get(at));
        }
        return loads;
    }

    /** Whether the change created the key's current entry. It then replaced at most the few bytes of a deletion. */
    private static boolean createdLiveKey(Database database, ReadOptions options, Change change) {
        return change.changed().kind() == KeyLayout.PUT
                && database.keyState(options, change.changed().key()).createRevision() == change.revision();
    }

    private static Part freedBy(Database database, ReadOptions options, Change change) {
        byte kind = change.changed().kind();
        byte[] key = change.changed().key();
        if (kind != KeyLayout.PUT && kind != KeyLayout.DELETE) {
            return freedBy(change, 0);
        }
        if (change.replacedRevision() > 0) {
            // A lookup skips most files by their filters. A seek reads a block of each.
            byte[] row = KeyLayout.versionKey(key, change.replacedRevision());
            return freedBy(change, Math.max(0, database.length(database.versions(), options, row, new byte[1])));
        }
        KeySpan before = KeyLayout.versionsUpTo(key, change.revision() - 1);
        try (Cursor older = database.cursor(database.versions(), options, before)) {
            older.first();
            return older.isValid() ? freedBy(change, older.value(new byte[1])) : new Part(change.revision(), 0, Bytes.EMPTY);
        }
    }

    /** The row that the change replaced, and the change's own copy of the key. A lock's change has no row. */
    private static Part freedBy(Change change, int recordBytes) {
        byte[] key = change.changed().key();
        byte[] row = recordBytes == 0 ? new byte[0] : KeyLayout.versionKey(key, change.revision() - 1);
        return new Part(change.revision(), (long) key.length + row.length + recordBytes,
                Bytes.wrap(Arrays.copyOf(row, Math.min(row.length, MAX_ROW_KEY_BYTES))));
    }

    private synchronized void add(Part part) {
        boolean merges = bytes() > 0 && parts.getLast().bytes() + part.bytes() <= totalBytes / RESOLUTION;
        parts.addLast(merges ? merged(parts.removeLast(), part) : part);
        totalBytes += part.bytes();
        changedBytes += part.bytes();
    }

    private static Part merged(Part older, Part newer) {
        long bytes = older.bytes() + newer.bytes();
        boolean newerIsTypical = chance(newer.revision() + bytes) * bytes < newer.bytes();
        return new Part(newer.revision(), bytes, newerIsTypical ? newer.row() : older.row());
    }
}
