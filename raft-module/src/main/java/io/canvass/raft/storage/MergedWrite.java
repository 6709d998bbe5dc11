package io.canvass.raft.storage;

import java.util.ArrayList;
import java.util.List;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * Several consecutive writes merged into one. Apply the deletions before the puts: after a snapshot replaces the log, a
 * new entry can have the index of a deleted one.
 *
 * @param state the hard state after the last write
 * @param puts the contiguous new entries that no later write removed
 * @param base the last base, or null if no write has one
 * @param purged stored entries to delete from the start of the log; all of them if a snapshot replaced it
 * @param truncated stored entries to delete from the end of the log, excluding those that are overwritten
 */
record MergedWrite(
        HardState state, List<Entry> puts, @Nullable LogBase base, IndexRange purged, IndexRange truncated) {
    /** An inclusive range, which is empty if {@code last} is below {@code first}. */
    record IndexRange(long first, long last) {
        boolean isEmpty() {
            return last < first;
        }
    }

    /**
     * Merges the writes and updates {@code shape} to match.
     *
     * @param shape the shape of the stored log
     * @param stored the stored hard state
     * @throws StorageException if a write leaves a gap, lowers the epoch or changes a vote; {@code shape} is then
     *     unusable
     */
    static MergedWrite of(LogShape shape, HardState stored, List<Effect.Persist> batch) {
        Merge merge = new Merge(shape, stored);
        batch.forEach(merge::add);
        return merge.result();
    }

    boolean changesLog() {
        return !puts.isEmpty() || base != null || !truncated.isEmpty();
    }

    private static final class Merge {
        private final LogShape shape;
        private final long storedFirst;
        private final long storedLast;
        private final List<Entry> puts = new ArrayList<>();
        private HardState state;
        private @Nullable LogBase base;
        private boolean replaced;

        private Merge(LogShape shape, HardState stored) {
            this.shape = shape;
            this.storedFirst = shape.base().index() + 1;
            this.storedLast = shape.lastIndex();
            this.state = stored;
        }

        private void add(Effect.Persist persist) {
            requireForward(state, persist.state());
            state = persist.state();
            Effect.LogWrite log = persist.log();
            LogBase nextBase = log.base();
            if (nextBase != null && log.truncateFrom() == 1) {
                replace(nextBase, log.entries());
            } else {
                truncate(log.truncateFrom());
                append(log.entries());
                if (nextBase != null) {
                    dropUpTo(nextBase);
                }
            }
            // An epoch must be stored before or together with its entries, or a restarted replica could follow an old
            // leader.
            require(shape.lastEpoch() > state.epoch()
                    ? "epoch " + state.epoch() + " is lower than epoch " + shape.lastEpoch() + " of log entry "
                            + shape.lastIndex()
                    : "");
        }

        private void append(List<Entry> entries) {
            for (Entry entry : entries) {
                require(shape.objectionTo(entry.index(), entry.epoch()));
                shape.append(entry.index(), entry.epoch());
                puts.add(entry);
            }
        }

        private void truncate(long from) {
            if (from == 0) {
                return;
            }
            // The bootstrap entry is never replaced.
            require(from < 2 || from > shape.lastIndex() + 1
                    ? "it truncates from index " + from + ", but the log ends at " + shape.lastIndex()
                    : "");
            // Everything up to the base is committed and must never be truncated.
            require(from <= shape.base().index()
                    ? "it truncates from index " + from + ", but the log begins after " + shape.base().index()
                    : "");
            while (!puts.isEmpty() && puts.getLast().index() >= from) {
                puts.removeLast();
            }
            shape.truncateFrom(from);
        }

        private void dropUpTo(LogBase next) {
            LogPosition position = next.position();
            requireRising(position);
            require(shape.holds(position) ? "" : "it compacts up to entry " + position
                    + ", which is not in the log. The log ends at " + shape.end());
            int dropped = 0;
            while (dropped < puts.size() && puts.get(dropped).index() <= position.index()) {
                dropped++;
            }
            puts.subList(0, dropped).clear();
            shape.dropUpTo(position);
            base = next;
        }

        private void replace(LogBase next, List<Entry> entries) {
            LogPosition position = next.position();
            require(entries.isEmpty() ? "" : "it both appends entries and replaces the log with a snapshot up to " + position);
            requireRising(position);
            // A log that matches the snapshot must keep its later entries, which may have been acknowledged.
            require(shape.holds(position) ? "it replaces the log with a snapshot up to " + position
                    + ", but the log already contains that entry" : "");
            puts.clear();
            shape.replaceBy(position);
            base = next;
            replaced = true;
        }

        private void requireRising(LogPosition position) {
            LogPosition before = shape.base();
            require(position.index() <= before.index() || position.epoch() < before.epoch()
                    ? "the new log base " + position + " is not after the current base " + before
                    : "");
        }

        private MergedWrite result() {
            long dropped = base == null ? storedFirst - 1 : base.position().index();
            IndexRange purged = new IndexRange(storedFirst, replaced ? storedLast : Math.min(dropped, storedLast));
            IndexRange truncated = new IndexRange(Math.max(shape.lastIndex(), purged.last()) + 1, storedLast);
            return new MergedWrite(state, puts, base, purged, truncated);
        }
    }

    private static void requireForward(HardState before, HardState after) {
        require(after.epoch() < before.epoch() ? "it lowers the epoch from " + before.epoch() + " to " + after.epoch() : "");
        // Changing or clearing a vote within an epoch would let the replica vote twice.
        boolean voteKept = before.epoch() < after.epoch()
                || before.vote().isNone()
                || before.vote().matches(after.vote());
        require(voteKept ? "" : "it changes the vote in epoch " + after.epoch() + " from " + before.vote()
                + " to " + after.vote());
    }

    private static void require(String objection) {
        if (!objection.isEmpty()) {
            throw new StorageException("A write was refused, because it contradicts what is stored: " + objection + "."
                    + " This is a bug in Canvass; please report it.");
        }
    }
}
