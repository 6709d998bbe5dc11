package io.canvass.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * An in-memory cache of the newest log entries, used to replicate and apply them. Both its size in bytes and its number
 * of entries are limited.
 */
final class LogTail {
    /**
     * Limits how many applied entries stay cached. Without this limit, small entries would live long enough to reach
     * the garbage collector's old generation and cause full collections.
     */
    static final int MAX_APPLIED_ENTRIES = 4096;

    private final int maxBytes;
    private Entry[] ring = new Entry[1024];
    private long firstIndex;
    private int size;
    private long bytes;

    LogTail(int maxBytes, long nextIndex) {
        this.maxBytes = maxBytes;
        this.firstIndex = nextIndex;
    }

    long firstIndex() {
        return firstIndex;
    }

    long nextIndex() {
        return firstIndex + size;
    }

    void append(Entry entry) {
        if (entry.index() != nextIndex()) {
            throw new IllegalStateException("Cannot append entry " + entry.index() + ": the last index is " + (nextIndex() - 1));
        }
        if (size == ring.length) {
            grow();
        }
        ring[slot(entry.index())] = entry;
        size++;
        bytes += entry.sizeBytes();
    }

    void truncate(long from) {
        while (size > 0 && nextIndex() > from) {
            int last = slot(nextIndex() - 1);
            bytes -= ring[last].sizeBytes();
            clear(last);
            size--;
        }
        if (size == 0) {
            firstIndex = Math.min(firstIndex, from);
        }
    }

    /**
     * Evicts the oldest entries until the cache fits its limit. Entries above {@code keepAbove} stay, because they are
     * not yet durable or not yet applied.
     */
    void evict(long keepAbove) {
        while ((bytes > maxBytes || keepAbove - firstIndex >= MAX_APPLIED_ENTRIES) && firstIndex <= keepAbove) {
            int first = slot(firstIndex);
            bytes -= ring[first].sizeBytes();
            clear(first);
            firstIndex++;
            size--;
        }
    }

    /** Empties the cache. The next entry must have this index. */
    void restart(long nextIndex) {
        truncate(0);
        firstIndex = nextIndex;
    }

    boolean holds(long from) {
        return from >= firstIndex && from < nextIndex();
    }

    Entry get(long index) {
        if (!holds(index)) {
            throw new IllegalStateException("Entry " + index + " is not in memory");
        }
        return ring[slot(index)];
    }

    /**
     * Returns as many entries from {@code from} to {@code to} as fit in {@code budgetBytes}, but at least one. All must
     * be cached.
     */
    List<Entry> slice(long from, long to, long budgetBytes) {
        List<Entry> out = new ArrayList<>((int) Math.min(to - from + 1, 4096));
        long used = 0;
        for (long index = from; index <= to; index++) {
            Entry entry = get(index);
            used += entry.sizeBytes();
            if (index > from && used > budgetBytes) {
                break;
            }
            out.add(entry);
        }
        return out;
    }

    private int slot(long index) {
        return (int) (index % ring.length);
    }

    @SuppressWarnings("NullAway") // A slot outside [firstIndex, nextIndex) is never read.
    private void clear(int slot) {
        ring[slot] = null;
    }

    private void grow() {
        Entry[] larger = new Entry[ring.length * 2];
        for (long index = firstIndex; index < nextIndex(); index++) {
            larger[(int) (index % larger.length)] = ring[slot(index)];
        }
        ring = larger;
    }
}
