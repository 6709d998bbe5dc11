package io.canvass.kv.watch;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/** Reads history for the watchers of a group that are behind. They share pages, which have only their keys. Not thread-safe. */
final class CatchUp {
    private final KvQueries queries;
    private final SubscriptionIndex index;
    private final Watch.Meter meter;
    private final long maxEventBytes;
    private final Set<Watcher> behind = new LinkedHashSet<>();

    // What is being delivered, and the watchers for which it was read.
    private @Nullable Batch batch;
    private @Nullable LargeRevision large;
    private List<Watcher> readers = List.of();
    private long pageBytes;
    /** Where the last page began. It was read for the watchers that had come this far. */
    private long from;
    private boolean fromOldest;

    /** @param index all watchers of the group */
    CatchUp(KvQueries queries, SubscriptionIndex index, Watch.Meter meter, long maxEventBytes) {
        this.queries = queries;
        this.index = index;
        this.meter = meter;
        this.maxEventBytes = maxEventBytes;
    }

    void add(Watcher watcher) {
        watcher.become(Watcher.State.BEHIND);
        behind.add(watcher);
    }

    void remove(Watcher watcher) {
        behind.remove(watcher);
    }

    boolean isEmpty() {
        return behind.isEmpty();
    }

    /** Whether {@link #next} must be called before anything else is delivered. */
    boolean isDelivering() {
        return batch != null || large != null;
    }

    /** The size of the page in memory, or 0. */
    long pageBytes() {
        return pageBytes;
    }

    boolean isInRevision() {
        return large != null && large.isInRevision();
    }

    /** Lets the watchers that need nothing up to the group's position use its queue. */
    void promote(long through) {
        behind.removeIf(watcher -> {
            boolean caughtUp = watcher.next() > through && watcher.next() >= watcher.from();
            if (caughtUp) {
                watcher.become(Watcher.State.LIVE);
            }
            return caughtUp;
        });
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
        Previous previous = sharing.stream().anyMatch(watcher -> watcher.previous() == Previous.WITH) ? Previous.WITH : Previous.WITHOUT;
        FeedSelection wanted = new FeedSelection(through, isWanted(Watch.Kind.PUT), isWanted(Watch.Kind.DELETE));
        FeedPage page = meter.read(() ->
                queries.selectedChanges(wanted, FeedPosition.at(from), Batch.MAX_CHANGES, Batch.MAX_BYTES, previous));
        if (page.revisions().size() == 1 && !page.revisions().getFirst().complete()) {
            long revision = page.next().revision();
            large = new LargeRevision(queries, meter, maxEventBytes, revision, concernedBy(revision));
        } else {
            batch = Batch.of(page);
            pageBytes = Watch.bytesOf(page);
            batch.match(index, this::isReader);
        }
        readers = sharing;
        return true;
    }

    private boolean isReader(Watcher watcher) {
        return watcher.state() == Watcher.State.BEHIND && watcher.next() >= from;
    }

    /** Reads the rest of a revision that was dropped from the group's queue after the watcher had got some of its changes. */
    void finishRevision(Watcher watcher, long revision, int sent) {
        large = new LargeRevision(queries, meter, maxEventBytes, revision, List.of(watcher));
        large.skip(sent);
    }

    private Predicate<Bytes> isWanted(Watch.Kind kind) {
        List<Watcher> found = new ArrayList<>();
        return key -> {
            found.clear();
            find(key, kind, found::add);
            return !found.isEmpty();
        };
    }

    /** Reads only the revision's keys. */
    private Set<Watcher> concernedBy(long revision) {
        Set<Watcher> found = new LinkedHashSet<>();
        FeedSelection none = new FeedSelection(revision, collect(Watch.Kind.PUT, found), collect(Watch.Kind.DELETE, found));
        queries.selectedChanges(none, FeedPosition.at(revision), 1, 0, Previous.WITHOUT);
        found.removeIf(watcher -> watcher.next() > revision);
        return found;
    }

    private Predicate<Bytes> collect(Watch.Kind kind, Set<Watcher> found) {
        return key -> {
            find(key, kind, found::add);
            return false;
        };
    }

    private void find(Bytes key, Watch.Kind kind, Consumer<Watcher> found) {
        index.find(key, subscription -> {
            if (subscription instanceof Watcher watcher && isReader(watcher) && watcher.options().kinds().contains(kind)) {
                found.accept(watcher);
            }
        });
    }

    /** The next delivery from what was read. It can be repeated if it throws. */
    Delivery next() {
        if (large != null) {
            long revision = large.revision();
            return large.next().orElseGet(() -> finish(revision));
        }
        if (batch == null) {
            return new Delivery.Again();
        }
        Optional<Delivery.Events> events = batch.peek();
        if (events.isEmpty()) {
            return finish(batch.through());
        }
        batch.sent(events.get());
        if (batch.isDone()) {
            finish(batch.through());
        }
        return events.get();
    }

    private Delivery finish(long through) {
        readers.forEach(watcher -> watcher.skipTo(through + 1));
        discard();
        return new Delivery.Again();
    }

    /** Forgets what was read. Watchers that have not got it read it again. */
    void discard() {
        batch = null;
        large = null;
        readers = List.of();
        pageBytes = 0;
    }

    /** The watchers that need a revision below this one. */
    List<Watcher> before(long revision) {
        return behind.stream().filter(watcher -> watcher.next() < revision).toList();
    }
}
