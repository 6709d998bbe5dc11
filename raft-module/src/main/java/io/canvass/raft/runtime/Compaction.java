package io.canvass.raft.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;

/** Tracks log growth and decides when and how far to compact. Not thread-safe. */
final class Compaction {
    private static final long MARK_EVERY_BYTES = 1 << 20;
    private static final long MARK_EVERY_ENTRIES = 1000;
    private static final long MARKS_AT_START = 256;

    /** @param bytesBefore the total size of the entries counted up to this index */
    private record Mark(long index, long bytesBefore) {}

    private final LogPolicy policy;
    private final Deque<Mark> marks = new ArrayDeque<>();
    private long lastIndex;
    private long bytes;
    private long bytesAtLast;
    private long indexAtLast;
    private boolean underWay;

    /**
     * Counts existing entries beyond the retained amount as growth. Otherwise a replica that restarts often would never
     * compact its log.
     *
     * @param base the index before the first entry
     * @param bytesThere the approximate size of the log; its entries are assumed to be equal in size
     */
    Compaction(LogPolicy policy, long base, long lastIndex, long bytesThere) {
        this.policy = policy;
        this.lastIndex = lastIndex;
        this.bytes = lastIndex > base ? bytesThere : 0;
        this.indexAtLast = Math.min(lastIndex, base + policy.keptEntries());
        this.bytesAtLast = Math.min(bytes, policy.keptBytes());
        long entries = lastIndex - base;
        long step = Math.max(1, entries / MARKS_AT_START);
        for (long counted = 0; counted < entries; counted += step) {
            marks.addLast(new Mark(base + counted, (long) ((double) bytes * counted / entries)));
        }
        marks.addLast(new Mark(lastIndex, bytes));
    }

    void wrote(Effect.LogWrite write) {
        for (Entry entry : write.entries()) {
            bytes += entry.sizeBytes();
            lastIndex = entry.index();
            Mark newest = marks.getLast();
            if (bytes - newest.bytesBefore() >= MARK_EVERY_BYTES
                    || lastIndex - newest.index() >= MARK_EVERY_ENTRIES) {
                marks.addLast(new Mark(lastIndex, bytes));
            }
        }
    }

    /** Whether to flush the state machine now so that the log can be compacted. Returns true once per compaction. */
    boolean isDue() {
        boolean due = !underWay
                && (bytes - bytesAtLast >= policy.everyBytes() || lastIndex - indexAtLast >= policy.everyEntries());
        underWay |= due;
        return due;
    }

    /**
     * @param upTo the last index that may be deleted
     * @param must the last index that must be deleted, even if a peer needs it
     */
    record Where(long upTo, long must) {}

    /** Returns how far to compact, given that the state is durable up to this index. */
    Optional<Where> flushed(long index) {
        underWay = false;
        bytesAtLast = bytes;
        indexAtLast = lastIndex;
        long upTo = Math.min(index, keeping(policy.keptBytes(), policy.keptEntries()));
        long must = Math.min(upTo, keeping(policy.heldBytes(), policy.heldEntries()));
        while (marks.size() > 1 && marks.getFirst().index() < must) {
            marks.removeFirst();
        }
        return upTo > 0 ? Optional.of(new Where(upTo, must)) : Optional.empty();
    }

    /**
     * Also deletes the held entries that exceed the spare disk space. They can then take at most half of what would be
     * spare without them. The other half covers the writes until the next measurement, and until deleted entries have
     * freed their space.
     */
    Where within(Where where, long spareBytes) {
        long bySpace = spareBytes <= 0 ? where.upTo() : keeping(spareBytes, Long.MAX_VALUE);
        return new Where(where.upTo(), Math.clamp(bySpace, where.must(), where.upTo()));
    }

    /**
     * Returns the last index to delete so that about {@code keptBytes} bytes or {@code keptEntries} entries remain,
     * whichever leaves the shorter log.
     */
    private long keeping(long keptBytes, long keptEntries) {
        long byEntries = lastIndex - keptEntries;
        long byBytes = 0;
        for (Mark mark : marks) {
            if (bytes - mark.bytesBefore() < keptBytes) {
                break;
            }
            byBytes = mark.index();
        }
        return Math.max(0, Math.max(byEntries, byBytes));
    }
}
