package io.canvass.kv.node.watch;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongUnaryOperator;

import io.canvass.kv.store.ChangeScan;

/**
 * Decides which revisions of the feed a group reads. A {@link ChangeScan} lets it skip other keys' changes, but reads
 * the whole watched range, which may cost more than the feed. Neither cost is known in advance. So the group spends on
 * scans only what it knows the feed to cost, and in all at most about twice the cheaper way. Not thread-safe.
 */
final class FeedPlan {
    /** Enough for a small range. The next revision may be huge, however few follow. */
    private static final int FREE_COST = 256;
    private static final int SLICE_COST = 4096;

    private final ChangeScans scans;
    /** The changes that were read in the feed for nothing, less the cost of the scans. */
    private long credit = FREE_COST;

    /** A revision before which a watcher needs nothing more. */
    private record Due(long revision, Optional<ChangeScan> scan) {}

    FeedPlan(ChangeScans scans) {
        this.scans = scans;
    }

    /** Counts a change in the feed that no watcher wanted. */
    void skipped() {
        credit++;
    }

    /**
     * Continues the scans that the watchers need and can afford.
     *
     * @param through the last revision to read
     * @return true if it has read a whole slice, so that other streams should take their turn before the next page
     */
    boolean scan(List<Watcher> watchers, long through) {
        long left = SLICE_COST;
        for (Watcher watcher : watchers) {
            long affordable = credit + through - watcher.next();
            if (watcher.next() <= through && affordable > 0
                    && scans.find(watcher).filter(ChangeScan::isDone).isEmpty()) {
                long cost = scans.advance(watcher, Math.min(affordable, left));
                credit -= cost;
                left -= cost;
                if (left <= 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /** See {@link io.canvass.kv.store.KvQueries.FeedSelection#next}. Use the result for one page. */
    LongUnaryOperator revisions(List<Watcher> watchers) {
        Queue<Due> dues = new PriorityQueue<>(Comparator.comparingLong(Due::revision));
        for (Watcher watcher : watchers) {
            dues.add(due(watcher.next(), scans.find(watcher)));
        }
        return revision -> {
            while (dues.element().revision() < revision) {
                Due next = due(revision, dues.remove().scan());
                dues.add(next);
                if (next.revision() == revision) {
                    return revision;
                }
            }
            return dues.element().revision();
        };
    }

    private static Due due(long from, Optional<ChangeScan> scan) {
        return new Due(scan.map(known -> known.next(from)).orElse(from), scan);
    }
}
