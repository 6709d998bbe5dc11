package io.canvass.kv.node.watch;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

import io.canvass.kv.node.watch.Delivery.Event;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.QuietCheck;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Reads history for the watchers of a group that are behind. They share pages, which have only their keys, and skip the
 * revisions that a {@link FeedPlan} rules out. A revision that exceeds a page is read separately for each watcher,
 * because deleting a range can have gigabytes of previous values. Not thread-safe.
 */
final class CatchUp {
    private final KvQueries queries;
    private final FeedPlan plan;
    private final SubscriptionIndex<Watcher> index;
    private final WatchGroup.Meter meter;
    private final WatchGroup.Mode mode;
    private final List<Watcher> behind = new ArrayList<>();

    /** What each watcher whose next revision is compacted gets, unless it has missed nothing. */
    private final List<Delivery.Compacted> overtaken = new ArrayList<>();
    /** Of the first of them. */
    private @Nullable QuietCheck check;

    // What is being delivered: a page or one large revision.
    private @Nullable Batch batch;
    private @Nullable Large large;
    /** The watchers for which it was read. */
    private List<Watcher> readers = List.of();
    private long pageBytes;
    /** Where the last page began. It was read for the watchers that had come this far. */
    private long from;
    private boolean fromOldest;

    private record Large(long revision, SequencedSet<Watcher> unserved) {}

    /** @param index all watchers of the group */
    CatchUp(
            KvQueries queries, ChangeScans scans, SubscriptionIndex<Watcher> index, WatchGroup.Meter meter,
            WatchGroup.Mode mode) {
        this.queries = queries;
        this.plan = new FeedPlan(scans);
        this.index = index;
        this.meter = meter;
        this.mode = mode;
    }

    void add(Watcher watcher) {
        watcher.become(Watcher.State.BEHIND);
        behind.add(watcher);
    }

    /** Whether {@link #next} must be called before anything else is delivered. */
    boolean isDelivering() {
        return batch != null || large != null;
    }

    /** The size of the page in memory, or 0. */
    long pageBytes() {
        return pageBytes;
    }

    /** Lets the watchers that need nothing up to the group's position use its queue. Returns true if none is left. */
    boolean promote(long through) {
        behind.removeIf(watcher -> {
            if (watcher.state() == Watcher.State.BEHIND && watcher.next() > through && watcher.next() >= watcher.from()) {
                watcher.become(Watcher.State.LIVE);
            }
            return watcher.state() != Watcher.State.BEHIND;
        });
        return behind.isEmpty();
    }

    /**
     * Reads the next page. It ends at the group's position, so that progress is never below a delivered change. Pages
     * begin alternately at the oldest and the newest position, so that a watcher far behind does not delay one nearly done.
     *
     * @return false if no watcher needs anything up to that position
     */
    boolean read(long through) {
        if (behind.isEmpty()) {
            return false;
        }
        LongSummaryStatistics positions = behind.stream().mapToLong(Watcher::next).filter(next -> next <= through).summaryStatistics();
        if (positions.getCount() == 0) {
            return false;
        }
        fromOldest = !fromOldest;
        from = fromOldest ? positions.getMin() : positions.getMax();
        List<Watcher> sharing = behind.stream().filter(this::isReader).toList();
        FeedPage page = meter.read(() -> readPage(sharing, through));
        if (page.revisions().size() == 1 && !page.revisions().getFirst().complete()) {
            large = new Large(page.next().revision(), concernedBy(page.next().revision()));
        } else {
            List<Event> events = page.revisions().stream().filter(RevisionChanges::complete).flatMap(whole -> Event.allOf(whole).stream()).toList();
            batch = new Batch(events, page.through(), mode).match(index, this::isReader);
            pageBytes = WatchGroup.heapOf(page);
        }
        readers = sharing;
        return true;
    }

    /** While the plan is not ready, the page is empty and ends where it began. */
    private FeedPage readPage(List<Watcher> sharing, long through) {
        if (plan.scan(sharing, through)) {
            return new FeedPage(List.of(), FeedPosition.at(from), from - 1);
        }
        boolean withPrevious = sharing.stream().anyMatch(watcher -> watcher.previous() == Previous.WITH);
        Previous previous = withPrevious ? Previous.WITH : Previous.WITHOUT;
        FeedSelection wanted = select(through, this::isWanted).onlyAt(plan.revisions(sharing));
        return queries.selectedChanges(wanted, FeedPosition.at(from), mode.batchChanges, mode.pageBytes, previous);
    }

    private boolean isWanted(Bytes key, Watcher.Kind kind) {
        boolean wanted = !readersOf(key, kind).isEmpty();
        if (!wanted) {
            plan.skipped();
        }
        return wanted;
    }

    private boolean isReader(Watcher watcher) {
        return watcher.state() == Watcher.State.BEHIND && watcher.next() >= from;
    }

    private static FeedSelection select(long through, BiPredicate<Bytes, Watcher.Kind> wanted) {
        return new FeedSelection(through, key -> wanted.test(key, Watcher.Kind.PUT), key -> wanted.test(key, Watcher.Kind.DELETE));
    }

    private List<Watcher> readersOf(Bytes key, Watcher.Kind kind) {
        List<Watcher> found = new ArrayList<>();
        index.find(new Change.Delete(key, Optional.empty()), found::add);
        found.removeIf(watcher -> !isReader(watcher) || !watcher.options().kinds().contains(kind));
        return found;
    }

    /** Reads only the revision's keys. */
    private SequencedSet<Watcher> concernedBy(long revision) {
        SequencedSet<Watcher> found = new LinkedHashSet<>();
        FeedSelection none = select(revision, (key, kind) -> {
            found.addAll(readersOf(key, kind));
            return false;
        });
        meter.read(() -> queries.selectedChanges(none, FeedPosition.at(revision), 1, 0, Previous.WITHOUT));
        return found;
    }

    /** The next delivery from what was read. It can be repeated if it throws. */
    Delivery next() {
        if (large != null) {
            for (SequencedSet<Watcher> unserved = large.unserved(); !unserved.isEmpty(); unserved.removeFirst()) {
                if (isReader(unserved.getFirst()) && unserved.getFirst().next() <= large.revision()) {
                    return readAlone(unserved.getFirst(), large.revision());
                }
            }
            finish(large.revision());
        } else if (batch != null) {
            Delivery next = batch.next(_ -> {});
            if (batch.isDone()) {
                finish(batch.through());
            }
            return next;
        }
        return Delivery.AGAIN;
    }

    /** Reads the next part of a revision in which the watcher has further changes. */
    Delivery readAlone(Watcher watcher, long revision) {
        FeedPage part = meter.read(() -> read(watcher, FeedPosition.at(revision), mode.partBytes));
        if (part.through() < revision && watcher.options().large() == Watcher.Large.WHOLE) {
            meter.reserve(mode.partBytes + mode.pageBytes);
            return new Delivery.Large(watcher, revision, sink -> readPages(watcher, revision, sink));
        }
        return new Delivery.Events(watcher, Event.allOf(part.revisions().getFirst()), revision, part.through() == revision);
    }

    private void readPages(Watcher watcher, long revision, Consumer<List<Event>> sink) {
        for (FeedPosition next = FeedPosition.at(revision); next.revision() == revision; ) {
            FeedPosition position = next;
            FeedPage page = meter.read(() -> read(watcher, position, mode.pageBytes));
            sink.accept(Event.allOf(page.revisions().getFirst()));
            next = page.next();
        }
    }

    private FeedPage read(Watcher watcher, FeedPosition position, long maxBytes) {
        AtomicInteger found = new AtomicInteger();
        FeedSelection unsent = select(position.revision(), (key, kind) ->
                watcher.options().kinds().contains(kind) && watcher.filter().includes(key) && found.incrementAndGet() > watcher.sent());
        return queries.selectedChanges(unsent, position, WatchGroup.PART_CHANGES, maxBytes, watcher.previous());
    }

    private void finish(long through) {
        readers.forEach(watcher -> watcher.skipTo(through + 1));
        discard();
    }

    /** Forgets what was read. Watchers that have not got it read it again. */
    void discard() {
        batch = null;
        large = null;
        readers = List.of();
        pageBytes = 0;
    }

    /** Call it when a read finds its revision compacted. */
    void compacted(long compactRevision) {
        discard();
        behind.forEach(watcher -> compacted(watcher, compactRevision));
    }

    void compacted(Watcher watcher, long compactRevision) {
        if (watcher.next() < compactRevision) {
            overtaken.add(new Delivery.Compacted(watcher, compactRevision));
        }
    }

    /** Whether {@link #passCompacted} must be called before history is read. */
    boolean isOvertaken() {
        return !overtaken.isEmpty();
    }

    /** Lets the next such watcher skip the compacted revisions, or ends it. Clients of {@code /v1} resume at their progress instead. */
    Delivery passCompacted() {
        Watcher watcher = overtaken.getFirst().watcher();
        if (watcher.state() == Watcher.State.REMOVED || mode == WatchGroup.Mode.SINGLE) {
            return passed(watcher.state() == Watcher.State.REMOVED ? Delivery.AGAIN : overtaken.getFirst());
        }
        if (check == null) {
            FeedSelection wanted = select(Long.MAX_VALUE, (_, kind) -> watcher.options().kinds().contains(kind));
            check = queries.quietSince(watcher.options().span(), watcher.next(), wanted);
        }
        FeedPage page;
        try {
            page = meter.read(check::advance);
        } catch (RevisionCompactedException _) {
            return passed(overtaken.getFirst());
        }
        if (page.through() < watcher.next()) {
            return Delivery.AGAIN;
        }
        watcher.skipTo(page.next().revision());
        return passed(page.revisions().isEmpty()
                ? Delivery.AGAIN
                : new Delivery.Events(watcher, Event.allOf(page.revisions().getFirst()), page.through(), true));
    }

    private Delivery passed(Delivery outcome) {
        overtaken.removeFirst();
        check = null;
        return outcome;
    }
}
