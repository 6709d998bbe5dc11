package io.canvass.kv.watch;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.core.Bytes;

/**
 * Many watchers that share one client. Each gets its matching revisions once and in order. The group never waits, and never
 * ends because its client is slow. Not thread-safe.
 *
 * <p>The hub puts each revision that concerns a watcher into the group's {@link GroupQueue}. The group has one position,
 * {@code through}, up to which it has emptied that queue. A watcher that needs earlier revisions, because of its start or
 * because the queue overflowed, is <em>behind</em>: {@link CatchUp} reads history for it, up to that position. The two sources
 * take turns, and a watcher changes from one to the other only between batches.
 */
public final class WatchGroup implements AutoCloseable {
    /** This many watchers need about as much memory as one stream, and take one place among the hub's open watches. */
    public static final int WATCHERS_PER_PLACE = 10;

    /** The size of the keys and values in one part of a large revision. */
    public static final long PART_BYTES = 2L << 20;

    /** A watcher counts once more for each this many bytes of its range's bounds. */
    private static final int KEY_BYTES_PER_WATCHER = 512;

    private static final Delivery AGAIN = new Delivery.Again();

    private final WatchHub hub;
    private final KvQueries queries;
    private final GroupQueue queue;
    private final Watch.Meter meter;

    private final Set<Watcher> watchers = new LinkedHashSet<>();
    private final SubscriptionIndex index = new SubscriptionIndex();
    private final CatchUp catchUp;
    private final GroupProgress progress = new GroupProgress(watchers);
    private final Deque<Delivery> cancellations = new ArrayDeque<>(1);

    private long through;
    private int weight;
    private boolean historysTurn;
    private Optional<Unfinished> unfinished = Optional.empty();

    /** A revision from the queue, of which a watcher has got some changes in parts. */
    private record Unfinished(Watcher watcher, long revision, int sent) {}

    /** A watcher, and the revision as of which it was added. */
    public record Added(Watcher watcher, long revision) {}

    WatchGroup(WatchHub hub, KvQueries queries, GroupQueue queue, Watch.Meter meter, long maxEventBytes) {
        this.hub = hub;
        this.queries = queries;
        this.queue = queue;
        this.meter = meter;
        this.catchUp = new CatchUp(queries, index, meter, maxEventBytes);
    }

    /**
     * Adds a watcher. If its first revision is compacted, the next poll cancels it.
     *
     * @param askedAt a watcher without a first revision starts after this one, if the store is past it and has its history
     * @throws WatchRefusedException if too many watches are open or the node is stopping
     */
    public Added add(long id, Watcher.Options options, long askedAt) {
        int more = weightOf(options.span());
        hub.admit(places(weight + more) - places(weight));
        weight += more;
        Watcher watcher = new Watcher(id, options, queue);
        long compactRevision = queries.compactRevision();
        long revision = hub.attach(watcher, options.from().isEmpty() && askedAt >= compactRevision - 1 ? askedAt : Long.MAX_VALUE);
        watchers.add(watcher);
        index.add(watcher);
        if (watcher.next() < compactRevision) {
            cancel(watcher, new Delivery.Compacted(compactRevision));
        } else if (watcher.next() < watcher.from()) {
            catchUp.add(watcher);
        }
        return new Added(watcher, revision);
    }

    private static int weightOf(KeySpan span) {
        return 1 + (span.start().size() + span.end().map(Bytes::size).orElse(0)) / KEY_BYTES_PER_WATCHER;
    }

    private static int places(int weight) {
        return Math.ceilDiv(weight, WATCHERS_PER_PLACE);
    }

    /** Nothing more is delivered for the watcher, except a cancellation that is already due. A second call does nothing. */
    public void remove(Watcher watcher) {
        if (!watchers.remove(watcher)) {
            return;
        }
        watcher.become(Watcher.State.REMOVED);
        hub.leave(watcher);
        index.remove(watcher);
        catchUp.remove(watcher);
        unfinished = unfinished.filter(rest -> !rest.watcher().equals(watcher));
        int before = places(weight);
        weight -= weightOf(watcher.options().span());
        hub.vacate(before - places(weight));
        if (watchers.isEmpty()) {
            queue.clear();
            catchUp.discard();
            progress.clear();
        }
    }

    /** Removes the watcher, and reports that before any other delivery. */
    public void cancel(Watcher watcher, Delivery.Cause cause) {
        remove(watcher);
        cancellations.add(new Delivery.Cancelled(watcher, cause));
        if (cause instanceof Delivery.Compacted(long compactRevision)) {
            hub.counts().ended(new WatchEnd.Compacted(compactRevision));
        }
    }

    /** A view, in the order in which they were added. */
    public Collection<Watcher> watchers() {
        return Collections.unmodifiableSet(watchers);
    }

    /** Why no watcher can continue on this node, if so. May be called from any thread. */
    public Optional<WatchEnd> end() {
        return queue.end();
    }

    /**
     * Returns the next thing to send. If the meter throws, poll again later.
     *
     * @throws BusyStoreException if the history cannot be read now; poll again later
     */
    public Delivery poll() {
        if (queue.end().isPresent()) {
            return new Delivery.Idle();
        }
        try {
            Delivery next = next();
            if (next instanceof Delivery.Events events) {
                count(events);
            } else if (next instanceof Delivery.Cancelled cancelled) {
                remove(cancelled.watcher());
            }
            return next;
        } catch (RevisionCompactedException e) {
            compacted(e.compactRevision());
        } catch (BusyStoreException e) {
            throw e;
        } catch (StoreException e) {
            queue.end(new WatchEnd.Goodbye(WatchEnd.Reason.DAMAGED));
        }
        return AGAIN;
    }

    private void count(Delivery.Events events) {
        events.watcher().gotEvents();
        long last = 0;
        for (Delivery.Event event : events.events()) {
            if (event.revision() != last && events.complete()) {
                hub.counts().event();
            }
            last = event.revision();
        }
    }

    private void compacted(long compactRevision) {
        if (catchUp.isInRevision()) {
            // A client would take any further message of the watcher for the revision's last part.
            queue.end(new WatchEnd.Compacted(compactRevision));
            return;
        }
        catchUp.discard();
        catchUp.before(compactRevision).forEach(watcher -> cancel(watcher, new Delivery.Compacted(compactRevision)));
    }

    private Delivery next() {
        Optional<Batch> live = queue.batch();
        if (live.isEmpty()) {
            unfinished.ifPresent(rest -> catchUp.finishRevision(rest.watcher(), rest.revision(), rest.sent()));
            unfinished = Optional.empty();
        }
        if (!cancellations.isEmpty() && !isInRevision()) {
            return cancellations.remove();
        }
        if (catchUp.isDelivering()) {
            return catchUp.next();
        }
        if (live.isPresent()) {
            return deliver(live.get());
        }
        catchUp.promote(through);
        return owedProgress().orElseGet(this::nextBatch);
    }

    /** Call it only between batches, when every live watcher has got everything up to the position, and nothing after it. */
    private Optional<Delivery> owedProgress() {
        return progress.ofIdleWatcher(through)
                .or(() -> catchUp.isEmpty() ? progress.ofAll(through, queries.revision()) : Optional.empty());
    }

    private Delivery nextBatch() {
        historysTurn = !historysTurn;
        if (historysTurn && catchUp.read(through)) {
            return catchUp.next();
        }
        switch (queue.next()) {
            case GroupQueue.Changes(Batch batch) -> batch.match(index, watcher -> watcher.state() == Watcher.State.LIVE);
            case GroupQueue.Gap gap -> fallBehind(gap);
            case GroupQueue.Empty(long empty) -> {
                through = Math.max(through, empty);
                return catchUp.read(through) ? catchUp.next() : owedProgress().orElseGet(this::idle);
            }
        }
        return AGAIN;
    }

    private Delivery idle() {
        if (queue.isPending() || !catchUp.isEmpty() || progress.isOwed()) {
            hub.wakeOnAdvance(queue);
            if (hub.through() > queue.seen()) {
                return AGAIN;
            }
        }
        return new Delivery.Idle();
    }

    private Delivery deliver(Batch batch) {
        Optional<Delivery.Events> next = batch.peek();
        if (next.isEmpty()) {
            queue.delivered();
            through = Math.max(through, batch.through());
            return AGAIN;
        }
        Delivery.Events events = next.get();
        Watcher watcher = events.watcher();
        meter.reserve(events.events().stream().mapToLong(event -> SharedRevision.OVERHEAD_BYTES + watcher.bytesOf(event.change())).sum());
        batch.sent(events);
        int sent = events.events().size() + unfinished.map(Unfinished::sent).orElse(0);
        unfinished = events.complete() ? Optional.empty() : Optional.of(new Unfinished(watcher, events.through(), sent));
        return events;
    }

    /** A watcher that the gap does not concern stays live, so no compaction can cancel it. */
    private void fallBehind(GroupQueue.Gap gap) {
        for (Watcher watcher : watchers) {
            if (watcher.state() == Watcher.State.LIVE && watcher.offered() >= gap.from()) {
                watcher.skipTo(gap.from());
                catchUp.add(watcher);
            }
        }
        through = Math.max(through, gap.through());
    }

    /** Whether the last delivery was a part of a revision. Nothing may be sent before its other parts. */
    public boolean isInRevision() {
        return unfinished.isPresent() || catchUp.isInRevision();
    }

    /** The size of the page of history that is kept for further watchers. It is 0 between two pages. */
    public long pageBytes() {
        return catchUp.pageBytes();
    }

    /** Frees that page. The watchers that have not got it yet read it again. */
    public void dropPage() {
        if (catchUp.pageBytes() > 0) {
            catchUp.discard();
        }
    }

    /**
     * Asks for one {@link Delivery.ProgressOfAll} at this revision or a later one. There is none if the group has no watchers,
     * or one of them starts after the store's revision.
     */
    public void requestProgress(long revision) {
        progress.request(revision);
    }

    /** Asks for a {@link Delivery.Progress} for each watcher that wants it, and has had no event since the last call. */
    public void endProgressInterval() {
        progress.endInterval(queries.revision());
    }

    /** Removes all watchers. A second call does nothing. */
    @Override
    public void close() {
        List.copyOf(watchers).forEach(this::remove);
        queue.end(new WatchEnd.Goodbye(WatchEnd.Reason.SHUTDOWN));
        hub.forget(queue);
    }
}
