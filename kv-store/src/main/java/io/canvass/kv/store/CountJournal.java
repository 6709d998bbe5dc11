package io.canvass.kv.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;

/**
 * The newest changes to the counts of a {@link CountTable}, by revision. An entry names its block by the block's start.
 * Every boundary that existed then has that start and the block's keys on the same side, so later splits and merges
 * leave the entry valid. Not thread-safe.
 */
final class CountJournal {
    private static final int CHUNK_ENTRIES = 256;
    private static final int CHUNK_BYTES = CHUNK_ENTRIES * (Long.BYTES + 2 * Integer.BYTES);

    private final long maxBytes;
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    private long bytes;
    private long oldestRevision;

    /** Arrays give the garbage collector less work than an object for each entry. */
    private static final class Chunk {
        final long[] revisions = new long[CHUNK_ENTRIES];
        final byte[][] blocks = new byte[CHUNK_ENTRIES][];
        final int[] keys = new int[CHUNK_ENTRIES];
        int size;
        long bytes = CHUNK_BYTES;

        long lastRevision() {
            return revisions[size - 1];
        }
    }

    CountJournal(long revision, long maxBytes) {
        this.oldestRevision = revision;
        this.maxBytes = maxBytes;
    }

    /** The journal has all changes after this revision. */
    long oldestRevision() {
        return oldestRevision;
    }

    long bytes() {
        return bytes;
    }

    /** Add all changes of a revision before the next call of {@link #after}. */
    @SuppressWarnings("ReferenceEquality") // The start of a block is always the same array.
    void add(long revision, byte[] block, int keys) {
        Chunk last = chunks.peekLast();
        if (last != null && last.lastRevision() == revision && last.blocks[last.size - 1] == block) {
            last.keys[last.size - 1] += keys;
            return;
        }
        if (last == null || last.size == CHUNK_ENTRIES) {
            last = new Chunk();
            chunks.add(last);
            bytes += last.bytes;
        }
        last.revisions[last.size] = revision;
        last.blocks[last.size] = block;
        last.keys[last.size++] = keys;
        trim();
    }

    /** Accounts for the start of a block that is gone, which the entries so far may keep on the heap. */
    void retains(long startBytes) {
        if (!chunks.isEmpty()) {
            chunks.getLast().bytes += startBytes;
            bytes += startBytes;
            trim();
        }
    }

    private void trim() {
        while (bytes > maxBytes) {
            forgetOldest();
        }
    }

    /** The changes up to this revision are no longer needed. */
    void forgetThrough(long revision) {
        while (!chunks.isEmpty() && chunks.getFirst().lastRevision() <= revision) {
            forgetOldest();
        }
        oldestRevision = Math.max(oldestRevision, revision);
    }

    private void forgetOldest() {
        Chunk oldest = chunks.removeFirst();
        bytes -= oldest.bytes;
        oldestRevision = Math.max(oldestRevision, oldest.lastRevision());
    }

    /** @param revision not below {@link #oldestRevision} */
    Tail after(long revision) {
        List<Chunk> newestFirst = new ArrayList<>();
        for (Chunk chunk : chunks.reversed()) {
            if (chunk.lastRevision() <= revision) {
                break;
            }
            newestFirst.add(chunk);
        }
        return new Tail(revision, newestFirst);
    }

    /** The changes after a revision, up to the time when it was taken. It can be read while the journal changes. */
    static final class Tail {
        private final long revision;
        private final List<Chunk> newestFirst;
        private final int newestSize;

        private Tail(long revision, List<Chunk> newestFirst) {
            this.revision = revision;
            this.newestFirst = newestFirst;
            newestSize = newestFirst.isEmpty() ? 0 : newestFirst.getFirst().size;
        }

        /** @param blocks its bounds must have been boundaries since the revision */
        long keysAddedTo(KeySpan blocks) {
            long added = 0;
            int size = newestSize;
            for (Chunk chunk : newestFirst) {
                for (int at = size - 1; at >= 0 && chunk.revisions[at] > revision; at--) {
                    added += blocks.contains(Bytes.wrap(chunk.blocks[at])) ? chunk.keys[at] : 0;
                }
                size = CHUNK_ENTRIES;
            }
            return added;
        }
    }
}
