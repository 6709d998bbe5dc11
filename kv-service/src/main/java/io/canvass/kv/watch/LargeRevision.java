package io.canvass.kv.watch;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.watch.Delivery.Event;
import io.canvass.raft.core.Bytes;

/**
 * Reads a revision that exceeds a batch from history, separately for each watcher. Deleting a range can have gigabytes of
 * previous values, so no more is read at once than one delivery needs. Not thread-safe.
 */
final class LargeRevision {
    private final KvQueries queries;
    private final Watch.Meter meter;
    private final long maxEventBytes;
    private final long revision;
    private final Deque<Watcher> unserved;

    /** The first watcher's position. */
    private FeedPosition position;
    /** The size of what was read before that position, for a watcher that needs the whole revision. */
    private long measuredBytes;
    /** How many changes after that position the watcher has already got from the group's queue. */
    private int alreadySent;

    LargeRevision(KvQueries queries, Watch.Meter meter, long maxEventBytes, long revision, Collection<Watcher> watchers) {
        this.queries = queries;
        this.meter = meter;
        this.maxEventBytes = maxEventBytes;
        this.revision = revision;
        this.unserved = new ArrayDeque<>(watchers);
        this.position = FeedPosition.at(revision);
    }

    /** Continues a revision of which the first watcher has got this many changes. */
    void skip(int changes) {
        alreadySent = changes;
    }

    long revision() {
        return revision;
    }

    /** Whether a watcher has got some parts of the revision, but not the last. */
    boolean isInRevision() {
        return (position.skip() > 0 || alreadySent > 0)
                && unserved.getFirst().state() != Watcher.State.REMOVED
                && unserved.getFirst().options().large() == Watcher.Large.IN_PARTS;
    }

    /** Empty if no watcher is left. If it throws, nothing has changed. */
    Optional<Delivery> next() {
        while (!unserved.isEmpty() && unserved.getFirst().state() == Watcher.State.REMOVED) {
            served();
        }
        if (unserved.isEmpty()) {
            return Optional.empty();
        }
        Watcher watcher = unserved.getFirst();
        FeedPage part = meter.read(() -> read(watcher, position, WatchGroup.PART_BYTES));
        boolean last = part.through() == revision;
        if (watcher.options().large() == Watcher.Large.IN_PARTS || (last && position.skip() == 0)) {
            return Optional.of(deliver(watcher, part));
        }
        long bytes = measuredBytes + Watch.bytesOf(part);
        if (bytes > maxEventBytes) {
            served();
            return Optional.of(new Delivery.Cancelled(watcher, new Delivery.TooLarge(revision, maxEventBytes)));
        }
        if (last) {
            meter.reserve(bytes);
            return Optional.of(deliver(watcher, read(watcher, FeedPosition.at(revision), bytes)));
        }
        measuredBytes = bytes;
        position = part.next();
        return Optional.of(new Delivery.Again());
    }

    private FeedPage read(Watcher watcher, FeedPosition from, long maxBytes) {
        AtomicInteger found = new AtomicInteger();
        Predicate<Bytes> unsent = _ -> found.incrementAndGet() > alreadySent;
        FeedSelection own = new FeedSelection(
                revision, keys(watcher, Watch.Kind.PUT).and(unsent), keys(watcher, Watch.Kind.DELETE).and(unsent));
        return queries.selectedChanges(own, from, Integer.MAX_VALUE, maxBytes, watcher.previous());
    }

    private static Predicate<Bytes> keys(Watcher watcher, Watch.Kind kind) {
        return watcher.options().kinds().contains(kind) ? watcher.filter()::includes : _ -> false;
    }

    private Delivery deliver(Watcher watcher, FeedPage page) {
        List<Event> events = page.revisions().getFirst().changes().stream().map(change -> new Event(revision, change)).toList();
        boolean complete = page.through() == revision;
        if (complete) {
            served();
        } else {
            position = page.next();
            alreadySent = 0;
        }
        return new Delivery.Events(watcher, events, revision, complete);
    }

    private void served() {
        unserved.remove().skipTo(revision + 1);
        position = FeedPosition.at(revision);
        measuredBytes = 0;
        alreadySent = 0;
    }
}
