package io.canvass.kv.node.watch;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.SharedBudget;
import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.LeaseChange;
import io.canvass.kv.store.StoreObserver;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.runtime.Host;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the change feed once for all watches on this node, and passes each change to the matching subscribers. It has
 * its own platform thread, which the apply thread wakes but never waits for. The apply thread passes on a small batch
 * by itself if that is faster than waking the hub's thread. Thread-safe.
 */
public final class WatchHub implements StoreObserver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);

    /** The page size limits how long the lock is held, during which no watch can join or leave. */
    private static final int PAGE_CHANGES = 1024;

    private static final long PAGE_BYTES = 1L << 20;

    /** Each page decodes all keys of its revisions, so the rest of a large revision is read in pages this many times as large. */
    private static final int LARGE_PAGES = 4;

    /** With more subscribers, the apply thread leaves every batch to the hub's thread. */
    private static final int FEW_SUBSCRIBERS = 128;

    private final Host host;
    private final KvQueries queries;
    private final ChangeScans scans;
    private final KvProperties.Watch limits;
    private final Thread reader;

    /** The store's last known revision. */
    private final AtomicLong reached = new AtomicLong();

    private volatile boolean closed;

    /** Guards the subscriptions and the feed position. */
    private final ReentrantLock lock = new ReentrantLock();

    private final SubscriptionIndex<Subscription> index = new SubscriptionIndex<>();
    private FeedPosition next = FeedPosition.at(1);
    private int withPrevious;

    /** All changes up to this revision have been offered to their subscribers. */
    private volatile long through;

    /** The store keeps the history from this revision on, so a compaction cannot overtake the hub. */
    private volatile long needed = Long.MAX_VALUE;

    /** The groups to wake when {@link #through} advances. */
    private final Set<GroupQueue> awaiting = ConcurrentHashMap.newKeySet();

    private final SharedBudget places;
    private final AtomicLong bufferedBytes = new AtomicLong();
    private final WatchMeters meters = new WatchMeters(this);

    /** How often the feed was read, for tests. */
    private final LongAdder pages = new LongAdder();

    /** A receiver of changes. The hub calls it while holding its lock. */
    abstract static sealed class Subscription permits Watcher, ChangeSignal {
        private final WatchFilter filter;
        private final Previous previous;

        Subscription(WatchFilter filter, Previous previous) {
            this.filter = filter;
            this.previous = previous;
        }

        WatchFilter filter() {
            return filter;
        }

        Previous previous() {
            return previous;
        }

        /** @param change the position of a change that matches the filter */
        abstract void offer(GroupQueue.Shared revision, int change);

        /** These revisions were compacted before the hub could read them. */
        abstract void missed(long from, long through);

        abstract void end(End end);
    }

    public WatchHub(Host host, KvQueries queries, KvProperties.Watch limits) {
        this.host = host;
        this.queries = queries;
        this.scans = new ChangeScans(queries);
        this.limits = limits;
        this.places = new SharedBudget(limits.maxStreams());
        this.reader = host.newThread("kv-watch", this::run);
    }

    /** Call this once, after registering the hub as a store observer. */
    public void start() {
        reached.accumulateAndGet(queries.revision(), Math::max);
        reader.start();
    }

    @Override
    public boolean hasWaiters() {
        return places.used() > 0 || hasSubscribers();
    }

    @Override
    public void changed(long afterRevision, Supplier<List<RevisionChanges>> revisions) {
        if (!hasSubscribers() || !reader.isAlive() || !lock.tryLock()) {
            return;
        }
        try {
            if (next.equals(FeedPosition.at(afterRevision + 1)) && withPrevious == 0
                    && index.all().size() <= FEW_SUBSCRIBERS) {
                List<RevisionChanges> read = revisions.get();
                long last = read.getLast().revision();
                dispatch(new FeedPage(read, FeedPosition.at(last + 1), last));
            }
        } catch (RuntimeException e) {
            fail(e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void applied(StoreState state, List<LeaseChange> leaseChanges) {
        reach(state.revision());
    }

    /** A snapshot includes history since its compact revision, so watches past that point continue without a gap. */
    @Override
    public void installed(StoreState state) {
        reach(state.revision());
    }

    @Override
    public long neededRevision() {
        return needed;
    }

    private void reach(long revision) {
        reached.set(revision);
        // A watch that opens after this check finds the revision in the store.
        if (revision > through && hasWaiters()) {
            LockSupport.unpark(reader);
        }
    }

    /**
     * Checks that a watch could begin at this revision.
     *
     * @throws RevisionCompactedException if it is compacted
     * @throws StoreException if the state cannot be read
     */
    public void requireHistory(long from) {
        FeedSelection nothing = new FeedSelection(from, _ -> false, _ -> false, _ -> Long.MAX_VALUE);
        queries.selectedChanges(nothing, FeedPosition.at(from), 1, 0, Previous.WITHOUT);
    }

    /**
     * Checks that a watch could be opened now.
     *
     * @throws WatchRefusedException if too many watches are open or the node is stopping
     */
    public void requireRoom() {
        Caller caller = SharedBudget.currentCaller();
        admit(caller, 1);
        vacate(caller, 1);
    }

    /**
     * Opens a group without watchers. Its places count for the current caller.
     *
     * @param ready runs when the group has something new to poll; it must not block
     */
    public WatchGroup group(WatchGroup.Mode mode, WatchGroup.Meter meter, Runnable ready) {
        return new WatchGroup(this, queries, mode, meter, ready);
    }

    /**
     * Opens a change signal. No change is missed: a read after this call either sees the change, or the signal fires.
     *
     * @throws WatchRefusedException if too many watches are open or the node is stopping
     */
    public ChangeSignal changeSignal(WatchFilter filter, Runnable ready) {
        Caller caller = SharedBudget.currentCaller();
        admit(caller, 1);
        ChangeSignal changeSignal = new ChangeSignal(filter, this, caller, ready);
        lock.lock();
        try {
            // Earlier changes that are not dispatched yet also fire the signal. A spurious wakeup is harmless.
            join(changeSignal);
        } finally {
            lock.unlock();
        }
        return changeSignal;
    }

    /** Takes places among the open watches. */
    void admit(Caller caller, int count) {
        if (closed) {
            throw new WatchRefusedException(WatchRefusedException.Why.CLOSED, "This node is stopping.");
        }
        if (!places.tryTake(caller, count)) {
            meters.refused.increment();
            throw new WatchRefusedException(
                    WatchRefusedException.Why.TOO_MANY,
                    limits.maxStreams() + " watches and waits are open on this node.");
        }
    }

    void vacate(Caller caller, int count) {
        places.release(caller, count);
    }

    /** The places of the open watches and waits. */
    public SharedBudget places() {
        return places;
    }

    /**
     * Subscribes a watcher to the revisions that are not dispatched yet.
     *
     * @return the store's revision, or {@code latest} if that is lower
     */
    long attach(Watcher watcher, long latest) {
        lock.lock();
        try {
            join(watcher);
            long revision = Math.min(queries.revision(), latest);
            watcher.begin(watcher.options().from().orElse(revision + 1), next.skip() == 0 ? next.revision() : next.revision() + 1);
            return revision;
        } finally {
            lock.unlock();
        }
    }

    private void join(Subscription subscription) {
        if (index.isEmpty()) {
            // The feed is not read while there are no subscribers, so skip to the current revision. Keep all history until
            // that revision is known.
            needed = 0;
            passOver();
            needed = through;
        }
        index.add(subscription);
        if (subscription.previous() == Previous.WITH) {
            withPrevious++;
        }
        if (closed) {
            subscription.end(End.SHUTDOWN);
        }
    }

    void leave(Subscription subscription) {
        lock.lock();
        try {
            if (index.remove(subscription) && subscription.previous() == Previous.WITH) {
                withPrevious--;
            }
            if (index.isEmpty()) {
                needed = Long.MAX_VALUE;
            }
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        while (!closed) {
            try {
                if (!step()) {
                    LockSupport.park(this);
                }
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        }
    }

    /** Any error ends the watches, so that clients do not wait forever. */
    private void fail(Throwable error) {
        LOG.error("Cannot read the change feed, ending all watches on this node", error);
        endAll(End.DAMAGED);
    }

    /**
     * Dispatches one page. Tests call it instead of {@link #start}.
     *
     * @return whether there was something to read
     */
    boolean step() {
        lock.lock();
        try {
            if (next.revision() > reached.get()) {
                return false;
            }
            if (index.isEmpty()) {
                passOver();
                return false;
            }
            pages.increment();
            FeedPosition before = next;
            int size = next.skip() == 0 ? 1 : LARGE_PAGES;
            FeedPage page = queries.retainedChanges(next, size * PAGE_CHANGES, size * PAGE_BYTES, withPrevious > 0 ? Previous.WITH : Previous.WITHOUT);
            dispatch(page);
            return !next.equals(before);
        } catch (RevisionCompactedException e) {
            skipTo(e.compactRevision());
            return true;
        } catch (StoreException e) {
            LOG.warn("Cannot read the change feed, ending all watches on this node: {}", e.getMessage());
            endAll(End.DAMAGED);
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void passOver() {
        long revision = queries.revision();
        advance(FeedPosition.at(revision + 1), revision);
    }

    private void advance(FeedPosition position, long covered) {
        boolean inSameRevision = position.skip() > 0 && covered == through;
        next = position;
        through = covered;
        if (!index.isEmpty()) {
            needed = position.revision() - 1;
        }
        // Groups take only whole revisions.
        if (!inSameRevision) {
            for (Iterator<GroupQueue> queues = awaiting.iterator(); queues.hasNext(); ) {
                GroupQueue queue = queues.next();
                queues.remove();
                queue.signal();
            }
        }
    }

    /** Wakes the group once, when {@link #through} has advanced. */
    void wakeOnAdvance(GroupQueue queue) {
        awaiting.add(queue);
    }

    void forget(GroupQueue queue) {
        awaiting.remove(queue);
    }

    private void dispatch(FeedPage page) {
        page.revisions().forEach(this::dispatch);
        bound();
        advance(page.next(), page.through());
    }

    private void dispatch(RevisionChanges revision) {
        GroupQueue.Shared shared = new GroupQueue.Shared(revision);
        for (int i = 0; i < revision.changes().size(); i++) {
            int change = i;
            index.find(revision.changes().get(i), subscription -> subscription.offer(shared, change));
        }
    }

    /** Enforces the total buffer limit by freeing the queues of the slowest groups first. */
    private void bound() {
        if (isOverLimit()) {
            queues().map(queue -> Map.entry(queue.oldest(), queue))
                    .sorted(Map.Entry.comparingByKey())
                    .takeWhile(_ -> isOverLimit())
                    .forEachOrdered(slowest -> slowest.getValue().evict());
        }
    }

    private Stream<GroupQueue> queues() {
        return index.all().stream().filter(Watcher.class::isInstance).map(watcher -> ((Watcher) watcher).queue()).distinct();
    }

    private boolean isOverLimit() {
        return bufferedBytes.get() > limits.maxBufferedSize().toBytes();
    }

    void addBuffered(long bytes) {
        bufferedBytes.addAndGet(bytes);
    }

    private void skipTo(long compactRevision) {
        index.all().forEach(subscription -> subscription.missed(through + 1, compactRevision - 1));
        advance(FeedPosition.at(compactRevision), compactRevision - 1);
    }

    void endAll(End end) {
        lock.lock();
        try {
            for (Subscription subscription : List.copyOf(index.all())) {
                subscription.end(end);
                leave(subscription);
            }
            next = FeedPosition.at(reached.get() + 1);
        } finally {
            lock.unlock();
        }
    }

    /** Ends all watches and rejects new ones. Does not wait for the reader thread. A second call does nothing. */
    @Override
    public void close() {
        closed = true;
        endAll(End.SHUTDOWN);
        LockSupport.unpark(reader);
    }

    long through() {
        return through;
    }

    public KvProperties.Watch limits() {
        return limits;
    }

    /** Counts and logs a stream that the node has ended outside the engine. */
    public void countGoodbye(Enum<?> reason) {
        meters.ended(meters.goodbyes, reason.name());
    }

    /** Counts and logs a stream that has ended because its client stopped reading. */
    public void countLagging() {
        meters.ended(meters.lagging, "the client stopped reading (server.tomcat.connection-timeout)");
    }

    ChangeScans scans() {
        return scans;
    }

    long nanoTime() {
        return host.nanoTime();
    }

    public MeterBinder meterBinder() {
        return meters;
    }

    WatchMeters meters() {
        return meters;
    }

    /** Whether any watcher or signal is subscribed, even one that does not count among the open watches. */
    public boolean hasSubscribers() {
        return needed != Long.MAX_VALUE;
    }

    /** The number of open watches and waits. */
    public int openCount() {
        return places.used();
    }

    /**
     * The number of watches whose buffer is more than half full, or has overflowed. Scans all of them, so use it only
     * for metrics.
     */
    public int laggingCount() {
        lock.lock();
        try {
            return (int) queues().filter(GroupQueue::isLagging).count();
        } finally {
            lock.unlock();
        }
    }

    /** The range of each watcher, which may repeat. */
    public List<KeySpan> watchedSpans() {
        lock.lock();
        try {
            return index.all().stream().filter(Watcher.class::isInstance).flatMap(watcher -> watcher.filter().keys().stream()).toList();
        } finally {
            lock.unlock();
        }
    }

    /** The estimated size of all buffered changes. */
    public long bufferedBytes() {
        return bufferedBytes.get();
    }

    /** For tests: see {@link SubscriptionIndex#visited}. */
    long visited() {
        lock.lock();
        try {
            return index.visited();
        } finally {
            lock.unlock();
        }
    }

    /** For tests. */
    long pagesRead() {
        return pages.sum();
    }
}
