package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.RequestLock.Held;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Divides the keys into blocks, and knows how many keys each block has. A count then adds whole blocks, and walks only
 * its two ends. The table belongs to one {@link Database} and is never stored. Thread-safe.
 *
 * <p><b>It is always exact.</b> It begins as one block with all keys, whose number the store knows. The apply thread
 * reports each created and deleted key before it writes, so the table is never behind a view. A reader takes the
 * {@link CountJournal}'s later changes off again, and so gets the count at its own revision. For that, it can use only
 * the boundaries that existed at this revision.
 *
 * <p><b>Blocks split and merge in a {@link Survey},</b> which {@link BlockSplitter} runs beside the apply thread.
 *
 * <p><b>A boundary must be worth its heap.</b> The block before it needs a share of all keys that equals the boundary's
 * share of {@link Sizes#boundaryBytes}, and the boundary goes when half of them are left. So a store with very many or
 * very long keys has larger blocks, and all boundaries take at most twice that size.
 */
final class CountTable {
    /** Estimated heap overhead per block, and per change that a survey keeps. */
    private static final int ENTRY_BYTES = 64;
    /** A survey is void if it would have to keep more changes. */
    private static final long MAX_SURVEY_BYTES = 4 << 20;

    private static final int MAX_SURVEY_BLOCKS = 256;

    private final RequestLock lock = new RequestLock();
    // Guarded by the lock.
    private Sizes sizes = Sizes.DEFAULT;
    private CountJournal journal = new CountJournal(0, 0);
    private List<Block> blocks = List.of();
    /** By block. An array of its own is summed many times faster, and the apply thread may be waiting. */
    private long[] keys = {};

    private long allKeys;
    private long revision = -1;
    /** A migration changes keys without raising the revision, so the table says nothing about earlier states. */
    private long firstIndex = Long.MAX_VALUE;

    private @Nullable Survey survey;

    private volatile List<Change> unwritten = List.of();
    private volatile boolean due;

    /** @param blockKeys the fewest keys that are split off as a block */
    record Sizes(int blockKeys, long boundaryBytes, long journalBytes) {
        static final Sizes DEFAULT = new Sizes(1024, 2 << 20, 1 << 20);

        /** The keys that a boundary of this length needs before it. */
        long keysFor(int length, long allKeys) {
            return Math.max(blockKeys, (ENTRY_BYTES + length) * allKeys / boundaryBytes);
        }
    }

    /** @param keys 1 if the key was created, and -1 if it was deleted */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Change(byte[] key, long revision, int keys) {}

    /** Adjacent blocks, and their number of keys at a revision. */
    record Counted(KeySpan span, long revision, long keys) {}

    private static final class Block {
        final byte[] start;
        /** The revision at which the boundary at {@link #start} was made. */
        final long since;
        /** A block is walked again only when it has doubled, even if it could not be split. */
        long maxKeys;

        Block(byte[] start, long since, long maxKeys) {
            this.start = start;
            this.since = since;
            this.maxKeys = maxKeys;
        }
    }

    /** Forgets all blocks. No batch may be applied meanwhile. */
    void start(StoreState state, Sizes newSizes) {
        try (Held _ = lock.hold()) {
            sizes = newSizes;
            reset(state);
        }
    }

    private void reset(StoreState state) {
        revision = state.revision();
        allKeys = state.keyCount();
        firstIndex = state.appliedIndex();
        journal = new CountJournal(revision, sizes.journalBytes());
        blocks = List.of(new Block(new byte[0], 0, maxKeys(0)));
        keys = new long[] {allKeys};
        survey = null;
        due = !state.migrating() && isDue(0);
    }

    /**
     * Call it for every batch, before any view can show the batch, and then {@link #written}.
     *
     * @param changes oldest first; ignored for a batch of a migration
     */
    void beforeWrite(StoreState before, StoreState after, List<Change> changes) {
        try (Held _ = lock.hold()) {
            if (before.migrating() || after.migrating() || before.revision() != revision) {
                reset(after);
                return;
            }
            revision = after.revision();
            allKeys = after.keyCount();
            changes.forEach(this::add);
            // Without a boundary, no count needs the journal.
            journal.forgetThrough(blocks.size() == 1 ? revision : after.compactRevision());
            unwritten = changes;
            if (survey != null && !survey.keep(changes)) {
                survey = null;
            }
        }
    }

    void written() {
        unwritten = List.of();
    }

    private void add(Change change) {
        int at = blockOf(change.key());
        Block block = blocks.get(at);
        keys[at] += change.keys();
        block.maxKeys = Math.min(block.maxKeys, maxKeys(keys[at]));
        if (blocks.size() > 1) {
            journal.add(change.revision(), block.start, change.keys());
        }
        if (!due && isDue(at)) {
            due = true;
        }
    }

    private int blockOf(byte[] key) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (Arrays.compareUnsigned(blocks.get(middle).start, key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private long maxKeys(long blockKeys) {
        return 2 * Math.max(sizes.blockKeys(), blockKeys);
    }

    private boolean isDue(int at) {
        return keys[at] > blocks.get(at).maxKeys || (at + 1 < blocks.size() && !isWorth(blocks.get(at + 1), keys[at]));
    }

    private boolean isWorth(Block boundary, long keysBefore) {
        return 2 * keysBefore >= sizes.keysFor(boundary.start.length, allKeys);
    }

    /** Whether a block may need to be split or merged. */
    boolean isDue() {
        return due;
    }

    /**
     * Counts the longest run of whole blocks in a span. The result is for the first revision from {@code wanted} to
     * {@code latest} at which the table knows them; empty if there is none.
     *
     * @param view the state that the caller reads; {@code latest} is not after it
     */
    Optional<Counted> within(KeySpan span, StoreState view, long wanted, long latest) {
        Counted now;
        CountJournal.Tail later;
        try (Held _ = lock.hold()) {
            if (view.appliedIndex() < firstIndex || latest < journal.oldestRevision()) {
                return Optional.empty();
            }
            int first = blockOf(span.start().array());
            first += Arrays.equals(blocks.get(first).start, span.start().array()) ? 0 : 1;
            int end = span.end().map(key -> blockOf(key.array())).orElse(blocks.size());
            while (first < end && since(first) > latest) {
                first++;
            }
            while (first < end && since(end) > latest) {
                end--;
            }
            if (first >= end) {
                return Optional.empty();
            }
            long known = Math.max(journal.oldestRevision(), Math.max(since(first), since(end)));
            now = new Counted(span(first, end), Math.max(wanted, known), sum(first, end));
            later = journal.after(now.revision());
        }
        return Optional.of(new Counted(now.span(), now.revision(), now.keys() - later.keysAddedTo(now.span())));
    }

    private long since(int boundary) {
        return boundary == blocks.size() ? 0 : blocks.get(boundary).since;
    }

    private KeySpan span(int first, int end) {
        Bytes start = Bytes.wrap(blocks.get(first).start);
        return end == blocks.size() ? KeySpan.from(start) : KeySpan.between(start, Bytes.wrap(blocks.get(end).start));
    }

    private long sum(int first, int end) {
        long sum = 0;
        for (int at = first; at < end; at++) {
            sum += keys[at];
        }
        return sum;
    }

    /** The estimated heap of the boundaries and the journal. */
    long heapBytes() {
        try (Held _ = lock.hold()) {
            return journal.bytes() + blocks.stream().mapToLong(block -> ENTRY_BYTES + block.start.length).sum();
        }
    }

    /** Begins a survey, which makes any other one void. Take its view afterwards. */
    Survey survey() {
        try (Held _ = lock.hold()) {
            Survey begun = new Survey(sizes, allKeys);
            for (int at = 0; at < blocks.size() && begun.large.size() < MAX_SURVEY_BLOCKS; at++) {
                if (keys[at] > blocks.get(at).maxKeys) {
                    begun.large.add(new Large(at, span(at, at + 1), keys[at]));
                }
            }
            survey = begun.keep(unwritten) ? begun : null;
            return begun;
        }
    }

    /** A block that should be split, with its keys when the survey began. */
    record Large(int index, KeySpan span, long keys) {}

    /** The keys of a view from the previous cut, or from the block's start, up to a new boundary. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Cut(byte[] boundary, long keys) {}

    /** @param restKeys the block after the last cut is walked again at twice this size; 0 if that is unknown */
    record Split(Large block, List<Cut> cuts, long restKeys) {}

    /** Keeps the changes that are applied while a view is searched for new boundaries. For one thread. */
    final class Survey implements AutoCloseable {
        private final Sizes surveyed;
        private final long surveyedKeys;
        private final List<Large> large = new ArrayList<>();
        // Guarded by the lock.
        private final List<Change> changes = new ArrayList<>();
        private long bytes;

        private Survey(Sizes sizes, long allKeys) {
            surveyed = sizes;
            surveyedKeys = allKeys;
        }

        /** In ascending order. */
        List<Large> large() {
            return large;
        }

        /** See {@link Sizes#keysFor}. */
        long keysFor(int boundaryLength) {
            return surveyed.keysFor(boundaryLength, surveyedKeys);
        }

        private boolean keep(List<Change> applied) {
            for (Change change : applied) {
                bytes += ENTRY_BYTES + change.key().length;
            }
            changes.addAll(applied);
            return bytes <= MAX_SURVEY_BYTES || large.isEmpty();
        }

        /**
         * Makes the splits, and merges the blocks that are too small.
         *
         * @param splits in ascending order, as found in {@code view}
         * @return false if the survey is void, and nothing was changed
         */
        boolean finish(StoreState view, List<Split> splits) {
            try (Held _ = lock.hold()) {
                if (survey != this || view.appliedIndex() < firstIndex || view.migrating()) {
                    return false;
                }
                survey = null;
                rebuild(splits, addedBefore(splits, view.revision()));
                return true;
            }
        }

        /** For each cut, in order: the keys that the part before it has gained after the revision. */
        private long[] addedBefore(List<Split> splits, long seen) {
            List<byte[]> starts = new ArrayList<>();
            List<byte[]> ends = new ArrayList<>();
            for (Split split : splits) {
                byte[] start = split.block().span().start().array();
                for (Cut cut : split.cuts()) {
                    starts.add(start);
                    start = cut.boundary();
                    ends.add(start);
                }
            }
            long[] added = new long[starts.size()];
            for (Change change : changes) {
                int found = Collections.binarySearch(starts, change.key(), Arrays::compareUnsigned);
                int at = found >= 0 ? found : -found - 2;
                if (change.revision() > seen && at >= 0 && Arrays.compareUnsigned(change.key(), ends.get(at)) < 0) {
                    added[at] += change.keys();
                }
            }
            return added;
        }

        @Override
        public void close() {
            try (Held _ = lock.hold()) {
                if (survey == this) {
                    survey = null;
                }
            }
        }
    }

    private void rebuild(List<Split> splits, long[] added) {
        Builder next = new Builder(blocks.size() + added.length);
        int split = 0;
        int part = 0;
        for (int at = 0; at < blocks.size(); at++) {
            Block block = blocks.get(at);
            long rest = keys[at];
            if (split < splits.size() && splits.get(split).block().index() == at) {
                for (Cut cut : splits.get(split).cuts()) {
                    long partKeys = cut.keys() + added[part++];
                    next.add(new Block(block.start, block.since, maxKeys(Math.min(cut.keys(), partKeys))), partKeys);
                    rest -= partKeys;
                    block = new Block(cut.boundary(), revision, 0);
                }
                block = new Block(block.start, block.since, maxKeys(Math.min(splits.get(split++).restKeys(), rest)));
            }
            next.add(block, rest);
        }
        blocks = next.built;
        keys = next.builtKeys;
        due = false;
        for (int at = 0; at < blocks.size() && !due; at++) {
            due = isDue(at);
        }
    }

    /** Collects blocks in ascending order, and merges each into the previous one if that is too small. */
    private final class Builder {
        final List<Block> built;
        final long[] builtKeys;

        Builder(int capacity) {
            built = new ArrayList<>(capacity);
            builtKeys = new long[capacity];
        }

        void add(Block block, long blockKeys) {
            if (built.isEmpty() || isWorth(block, builtKeys[built.size() - 1])) {
                built.add(block);
            } else {
                Block small = built.removeLast();
                built.add(new Block(small.start, small.since, block.maxKeys));
                journal.retains(ENTRY_BYTES + block.start.length);
            }
            builtKeys[built.size() - 1] += blockKeys;
        }
    }
}
