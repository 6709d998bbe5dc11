package io.canvass.kv.node.watch;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.SharedBudget;
import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The watchers of one stream. Each gets its matching revisions once and in order. The group never waits: it signals when to
 * poll, so one thread can serve many groups. One thread at a time may poll a group, but any thread may close it.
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

    /** The most changes in one part. */
    public static final int PART_CHANGES = 10_000;

    /** A watcher counts once more for each this many bytes of its range's bounds. */
    private static final int KEY_BYTES_PER_WATCHER = 512;

    // The limits of a poll that an event loop can afford.
    private static final int QUICK_BYTES = 16 << 10;
    private static final int QUICK_WEIGHT = 128;

    private final WatchHub hub;
    private final KvQueries queries;
    private final GroupQueue queue;
    private final Meter meter;
    private final Caller caller = SharedBudget.currentCaller();

    private final SubscriptionIndex<Watcher> watchers = new SubscriptionIndex<>();
    /** Null while nothing is read from history. */
    private @Nullable CatchUp catchUp;
    /** Null until progress is asked for. */
    private @Nullable GroupProgress progress;

    private long through;
    private int weight;
    private boolean historysTurn;
    private boolean closed;
    /** The watcher that has got some parts of a revision, but not the last. */
    private @Nullable Watcher unfinished;

    /** The sizes of deliveries and of the queue. */
    public enum Mode {
        /** One watcher, as in {@code /v1}. */
        SINGLE(16 << 10, 256, 64 << 10, 4 << 20),
        /** Any number, as in etcd's API. Many clients accept only 4 MiB in one message. */
        MULTIPLEXED(1 << 20, 1000, 1 << 20, PART_BYTES);

        // Revisions are combined up to a batch, or a page of history. One revision is split if it exceeds a part.
        final long batchBytes;
        final int batchChanges;
        final long pageBytes;
        final long partBytes;

        Mode(long batchBytes, int batchChanges, long pageBytes, long partBytes) {
            this.batchBytes = batchBytes;
            this.batchChanges = batchChanges;
            this.pageBytes = pageBytes;
            this.partBytes = partBytes;
        }
    }

    /** Admits the memory for deliveries. If a method throws, the poll can be repeated. */
    public interface Meter {
        /** False if the group does not count towards the limit on open watches, because another limit covers it. */
        default boolean takesPlaces() {
            return true;
        }

        /** Reads a page of history. */
        default FeedPage read(Supplier<FeedPage> page) {
            return page.get();
        }

        /** Called before changes of this size are delivered. */
        default void reserve(long bytes) {}
    }

    /** A watcher, and the revision as of which it was added. */
    public record Added(Watcher watcher, long revision) {}

    WatchGroup(WatchHub hub, KvQueries queries, Mode mode, Meter meter, Runnable ready) {
        this.hub = hub;
        this.queries = queries;
        this.queue = new GroupQueue(hub, mode, ready);
        this.meter = meter;
    }

    /** The estimated heap of a page. */
    public static long heapOf(FeedPage page) {
        return page.revisions().stream().mapToLong(Batch::heapOf).sum();
    }

    public static long heapOf(RevisionChanges revision) {
        return Batch.heapOf(revision);
    }

    /**
     * Adds a watcher. If its first revision is compacted, a poll ends it, unless it has missed nothing.
     *
     * @param askedAt a watcher without a first revision starts after this revision, if the store is past it and has its
     *     history
     * @throws WatchRefusedException if too many watches are open, the node is stopping or the group is closed
     */
    public synchronized Added add(long id, Watcher.Options options, long askedAt) {
        if (closed) {
            throw new WatchRefusedException(WatchRefusedException.Why.CLOSED, "The stream has ended.");
        }
        int more = weightOf(options.span());
        hub.admit(caller, places(weight + more) - places(weight));
        weight += more;
        Watcher watcher = new Watcher(id, options, queue);
        long compactRevision = queries.compactRevision();
        long revision = hub.attach(watcher, options.from().isEmpty() && askedAt >= compactRevision - 1 ? askedAt : Long.MAX_VALUE);
        watchers.add(watcher);
        if (watcher.next() < Math.max(compactRevision, watcher.from())) {
            catchUp().add(watcher);
            catchUp().compacted(watcher, compactRevision);
        }
        return new Added(watcher, revision);
    }

    private static int weightOf(KeySpan span) {
        return 1 + (span.start().size() + span.end().map(Bytes::size).orElse(0)) / KEY_BYTES_PER_WATCHER;
    }

    private int places(int weight) {
        return meter.takesPlaces() ? Math.ceilDiv(weight, WATCHERS_PER_PLACE) : 0;
    }

    /** Nothing more is delivered for the watcher. A second call does nothing. */
    public synchronized void remove(Watcher watcher) {
        if (!watchers.remove(watcher)) {
            return;
        }
        watcher.become(Watcher.State.REMOVED);
        hub.leave(watcher);
        unfinished = watcher.equals(unfinished) ? null : unfinished;
        int before = places(weight);
        weight -= weightOf(watcher.options().span());
        hub.vacate(caller, before - places(weight));
        if (watchers.isEmpty()) {
            queue.clear();
            catchUp = null;
            progress = null;
        }
    }

    /** Ends all watchers. */
    public void endWith(End why) {
        queue.end(why);
    }

    /** A copy, in the order in which they were added. */
    public synchronized List<Watcher> watchers() {
        return List.copyOf(watchers.all());
    }

    /** Why no watcher can continue on this node, if so. May be called from any thread. */
    public Optional<End> end() {
        return queue.end();
    }

    /**
     * Returns the next thing to send. If the meter throws, poll again later.
     *
     * @throws BusyStoreException if the history cannot be read now; poll again later
     */
    public synchronized Delivery poll() {
        if (queue.end().isPresent()) {
            return queue.end().get();
        }
        try {
            Delivery next = next();
            if (next instanceof Delivery.Events events) {
                events.watcher().got(events);
                unfinished = events.complete() ? null : events.watcher();
                count(events);
            } else if (next instanceof Delivery.Large large) {
                large.watcher().got(new Delivery.Events(large.watcher(), List.of(), large.revision(), true));
                hub.meters().events.increment();
            } else if (next instanceof Delivery.Compacted compacted) {
                remove(compacted.watcher());
                hub.meters().ended(End.COMPACTED);
            }
            return next;
        } catch (RevisionCompactedException e) {
            compacted(e.compactRevision());
        } catch (BusyStoreException e) {
            throw e;
        } catch (StoreException e) {
            queue.end(End.DAMAGED);
        }
        return Delivery.AGAIN;
    }

    /** Like {@link #poll}, but empty if that could read history, wait for memory or take long. */
    public synchronized Optional<Delivery> pollQuick() {
        // The lock keeps the hub from queueing a large revision after the check.
        synchronized (queue) {
            return catchUp == null && unfinished == null && weight <= QUICK_WEIGHT && queue.bytes() <= QUICK_BYTES
                    ? Optional.of(poll())
                    : Optional.empty();
        }
    }

    private void count(Delivery.Events events) {
        long last = 0;
        for (Delivery.Event event : events.events()) {
            if (event.revision() != last && events.complete()) {
                hub.meters().events.increment();
            }
            last = event.revision();
        }
    }

    private void compacted(long compactRevision) {
        if (isInRevision()) {
            // A client would take any further message of the watcher for the revision's last part.
            queue.end(End.COMPACTED);
            return;
        }
        catchUp().compacted(compactRevision);
    }

    private Delivery next() {
        Optional<Batch> live = queue.batch();
        if (unfinished != null && live.isEmpty()) {
            return catchUp().readAlone(unfinished, unfinished.next());
        }
        if (unfinished == null && catchUp != null && catchUp.isOvertaken()) {
            return catchUp.passCompacted();
        }
        if (catchUp != null && catchUp.isDelivering()) {
            return catchUp.next();
        }
        if (live.isPresent()) {
            return deliver(live.get());
        }
        if (catchUp != null && catchUp.promote(through)) {
            catchUp = null;
        }
        return owedProgress().orElseGet(this::nextBatch);
    }

    /** Call it only between batches, when every live watcher has got everything up to the position, and nothing after it. */
    private Optional<Delivery> owedProgress() {
        if (progress == null) {
            return Optional.empty();
        }
        Optional<Delivery> ofOne = progress.ofIdleWatcher(through);
        return ofOne.isEmpty() && catchUp == null ? progress.ofAll(through, queries.revision()) : ofOne;
    }

    private Delivery nextBatch() {
        historysTurn = !historysTurn;
        if (historysTurn && catchUp != null && catchUp.read(through)) {
            return catchUp.next();
        }
        return switch (queue.next()) {
            case Batch batch -> deliver(batch.match(watchers, watcher -> watcher.state() == Watcher.State.LIVE));
            case GroupQueue.Gap gap -> fallBehind(gap);
            case GroupQueue.Empty empty -> {
                through = Math.max(through, empty.through());
                yield catchUp != null && catchUp.read(through) ? catchUp.next() : owedProgress().orElseGet(() -> idle(empty.hubPosition()));
            }
        };
    }

    private Delivery idle(long hubPosition) {
        if (catchUp != null || !queue.isEmpty() || (progress != null && progress.isOwed())) {
            hub.wakeOnAdvance(queue);
            if (hub.through() > hubPosition) {
                return Delivery.AGAIN;
            }
        }
        return new Delivery.Idle();
    }

    private Delivery deliver(Batch batch) {
        Delivery next = batch.next(meter::reserve);
        if (batch.isDone()) {
            queue.delivered();
            through = Math.max(through, batch.through());
        }
        return next;
    }

    /** A watcher that the gap does not concern stays live, so no compaction can cancel it. */
    private Delivery fallBehind(GroupQueue.Gap gap) {
        for (Watcher watcher : watchers.all()) {
            if (watcher.state() == Watcher.State.LIVE && watcher.offered() >= Math.max(gap.from(), watcher.next())) {
                watcher.skipTo(Math.max(gap.from(), through + 1));
                catchUp().add(watcher);
            }
        }
        through = Math.max(through, gap.through());
        return Delivery.AGAIN;
    }

    /** The revision up to which the watcher has got all its changes. It may be reported as progress once they are sent. */
    public synchronized long through(Watcher watcher) {
        return Math.max(watcher.next() - 1, watcher.state() == Watcher.State.LIVE ? through : 0);
    }

    /** Whether the last delivery was a part of a revision. Nothing may be sent before its other parts. */
    public synchronized boolean isInRevision() {
        return unfinished != null;
    }

    /** The size of the page of history that is kept for further watchers. It is 0 between two pages. */
    public synchronized long pageBytes() {
        return catchUp == null ? 0 : catchUp.pageBytes();
    }

    /** Frees that page. The watchers that have not got it yet read it again. */
    public synchronized void dropPage() {
        if (catchUp != null && catchUp.pageBytes() > 0) {
            catchUp.discard();
        }
    }

    /**
     * Asks for one {@link Delivery.ProgressOfAll} at this revision or a later one. There is none if the group has no watchers,
     * or one of them starts after the store's revision.
     */
    public synchronized void requestProgress(long revision) {
        progress().request(revision);
    }

    /** Asks for a {@link Delivery.Progress} for each watcher that wants it, and has had no event since the last call. */
    public synchronized void endProgressInterval() {
        progress().endInterval(queries.revision());
    }

    private CatchUp catchUp() {
        catchUp = catchUp != null ? catchUp : new CatchUp(queries, hub.scans(), watchers, meter, queue.mode);
        return catchUp;
    }

    private GroupProgress progress() {
        progress = progress != null ? progress : new GroupProgress(watchers);
        return progress;
    }

    /** Removes all watchers. A second call does nothing. */
    @Override
    public synchronized void close() {
        closed = true;
        watchers().forEach(this::remove);
        hub.forget(queue);
    }
}
