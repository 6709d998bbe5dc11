package io.canvass.kv.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.LeaseChange;
import io.canvass.kv.store.StoreObserver;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the change feed once for all watches on this node, and passes each change to the matching subscribers. It has
 * its own platform thread, which the apply thread wakes but never waits for. Thread-safe.
 */
public final class WatchHub implements StoreObserver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);

    /** The page size limits how long the lock is held, during which no watch can join or leave. */
    private static final int PAGE_CHANGES = 1024;

    private static final long PAGE_BYTES = 1L << 20;

    private final KvQueries queries;
    private final KvProperties.Watch limits;
    private final FeedReader feed;
    private final Thread reader = Thread.ofPlatform().name("kv-watch").daemon(true).unstarted(this::run);

    /** The store's last known revision. */
    private final AtomicLong reached = new AtomicLong();

    private volatile boolean closed;

    /** Guards the subscriptions and the feed position. */
    private final ReentrantLock lock = new ReentrantLock();

    private final SubscriptionIndex index = new SubscriptionIndex();
    private FeedPosition next = FeedPosition.at(1);
    private int withPrevious;

    /** All changes up to this revision have been offered to their subscribers. */
    private volatile long through;

    /** The store keeps the history from this revision on, so a compaction cannot overtake the hub. */
    private volatile long needed = Long.MAX_VALUE;

    /** The groups to wake when {@link #through} advances. */
    private final Set<GroupQueue> awaiting = ConcurrentHashMap.newKeySet();

    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong bufferedBytes = new AtomicLong();
    private final WatchCounts counts = new WatchCounts();

    /** How often the feed was read, for tests. */
    private final LongAdder pages = new LongAdder();

    public WatchHub(KvQueries queries, KvProperties.Watch limits) {
        this.queries = queries;
        this.limits = limits;
        this.feed = new FeedReader(queries::retainedChanges, PAGE_CHANGES, PAGE_BYTES);
    }

    /** Call this once, after registering the hub as a store observer. */
    public void start() {
        reached.accumulateAndGet(queries.revision(), Math::max);
        reader.start();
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
        if (open.get() > 0) {
            LockSupport.unpark(reader);
        }
    }

    /**
     * Opens a watch from a revision. If this node has not applied it yet, the watch waits.
     *
     * @param from the first revision to deliver; positive
     * @throws RevisionCompactedException if that revision is compacted
     * @throws WatchRefusedException if too many watches are open or the node is stopping
     * @throws StoreException if the state cannot be read
     */
    public Watch watch(WatchFilter filter, Set<Watch.Kind> kinds, Previous previous, long from, Watch.Meter meter) {
        Watch watch = watchLater(filter, kinds, previous, from, meter);
        try {
            watch.begin();
            return watch;
        } catch (RuntimeException e) {
            watch.close();
            throw e;
        }
    }

    /**
     * Like {@link #watch}, but reads and buffers nothing until first used, for callers that send other data first. The watch
     * ends if its start revision is compacted meanwhile.
     */
    public Watch watchLater(WatchFilter filter, Set<Watch.Kind> kinds, Previous previous, long from, Watch.Meter meter) {
        admit();
        return new Watch(this, queries, new Buffer(filter, kinds, previous, limits), from, meter);
    }

    /**
     * Checks that a watch could be opened now.
     *
     * @throws WatchRefusedException if too many watches are open or the node is stopping
     */
    public void requireRoom() {
        admit();
        open.decrementAndGet();
    }

    /**
     * Opens a group without watchers.
     *
     * @param maxEventBytes the size of the largest revision that a watcher can get in one piece
     * @param ready runs when the group has something new to poll; it runs on the hub's thread and must not block
     */
    public WatchGroup group(Watch.Meter meter, long maxEventBytes, Runnable ready) {
        return new WatchGroup(this, queries, new GroupQueue(this, bufferedBytes, ready), meter, maxEventBytes);
    }

    /**
     * Opens a change signal. No change is missed: a read after this call either sees the change, or the signal fires.
     *
     * @throws WatchRefusedException if too many watches are open or the node is stopping
     */
    public ChangeSignal changeSignal(WatchFilter filter) {
        admit();
        ChangeSignal changeSignal = new ChangeSignal(filter, this);
        lock.lock();
        try {
            join(changeSignal);
            // Earlier changes that are not dispatched yet also fire the signal. A spurious wakeup is harmless.
            changeSignal.beginAt(0);
        } finally {
            lock.unlock();
        }
        return changeSignal;
    }

    private void admit() {
        admit(1);
    }

    /** Takes places among the open watches. */
    void admit(int places) {
        if (closed) {
            throw new WatchRefusedException(WatchRefusedException.Why.CLOSED, "This node is stopping.");
        }
        if (open.addAndGet(places) > limits.maxStreams() && places > 0) {
            vacate(places);
            counts.refused();
            throw new WatchRefusedException(
                    WatchRefusedException.Why.TOO_MANY,
                    limits.maxStreams() + " watches and waits are open on this node.");
        }
    }

    void vacate(int places) {
        open.addAndGet(-places);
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
            watcher.begin(watcher.options().from().orElse(revision + 1), firstUndispatched());
            return revision;
        } finally {
            lock.unlock();
        }
    }

    private long firstUndispatched() {
        return next.skip() == 0 ? next.revision() : next.revision() + 1;
    }

    /**
     * Subscribes a watch to the revisions that are not dispatched yet.
     *
     * @param from the watch's position in history
     * @return the first revision that the hub will deliver; the watch reads earlier ones itself
     */
    long attach(Buffer buffer, FeedPosition from) {
        lock.lock();
        try {
            join(buffer);
            long own = from.skip() == 0 ? from.revision() : from.revision() + 1;
            buffer.beginAt(Math.max(own, firstUndispatched()));
            return buffer.from();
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
            subscription.end(new WatchEnd.Goodbye(WatchEnd.Reason.SHUTDOWN));
        }
    }

    /** Call this exactly once for each result of {@link #changeSignal} or {@link #watch}. */
    void release(Subscription subscription) {
        open.decrementAndGet();
        leave(subscription);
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
                // End the watches on any error, so that clients do not wait forever.
                LOG.error("Cannot read the change feed, ending all watches on this node", e);
                endAll(new WatchEnd.Goodbye(WatchEnd.Reason.DAMAGED));
            }
        }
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
            FeedPage page = feed.read(next, withPrevious > 0 ? Previous.WITH : Previous.WITHOUT);
            page.revisions().forEach(this::dispatch);
            bound();
            advance(page.next(), page.through());
            return !next.equals(before);
        } catch (RevisionCompactedException e) {
            skipTo(e.compactRevision());
            return true;
        } catch (StoreException e) {
            LOG.warn("Cannot read the change feed, ending all watches on this node: {}", e.getMessage());
            endAll(new WatchEnd.Goodbye(WatchEnd.Reason.DAMAGED));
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
        next = position;
        through = covered;
        if (!index.isEmpty()) {
            needed = position.revision() - 1;
        }
        // Groups take only whole revisions.
        if (position.skip() == 0) {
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

    private void dispatch(RevisionChanges revision) {
        Map<Subscription, List<Change>> concerned = new LinkedHashMap<>();
        SharedRevision shared = new SharedRevision(revision, bufferedBytes);
        for (Change change : revision.changes()) {
            index.find(change, subscription -> {
                if (revision.revision() < subscription.from() || !subscription.wants(change)) {
                    return;
                }
                if (subscription instanceof Watcher watcher) {
                    // Its group queues the whole revision once, and finds the watcher's changes when it sends them.
                    watcher.offer(shared, revision.changes());
                } else {
                    concerned.computeIfAbsent(subscription, _ -> new ArrayList<>()).add(change);
                }
            });
        }
        if (revision.complete() && next.revision() == revision.revision() && next.skip() > 0) {
            // The last part of a split revision goes to every subscriber that received an earlier part.
            index.all().stream()
                    .filter(Subscription::isInPart)
                    .forEach(subscription -> concerned.computeIfAbsent(subscription, _ -> List.of()));
        }
        concerned.forEach((subscription, changes) -> {
            if (!subscription.offer(shared, changes)) {
                counts.overflowed();
                leave(subscription);
            }
        });
    }

    /** Enforces the total buffer limit by freeing the buffers of the slowest watches first. */
    private void bound() {
        if (!isOverLimit()) {
            return;
        }
        List<Backlog> backlogs = new ArrayList<>();
        Set<GroupQueue> queues = new HashSet<>();
        for (Subscription subscription : index.all()) {
            if (subscription instanceof Buffer buffer) {
                buffer.oldest().ifPresent(oldest -> backlogs.add(new Backlog(oldest, () -> endLagging(buffer))));
            } else if (subscription instanceof Watcher watcher && queues.add(watcher.queue())) {
                watcher.queue().oldest().ifPresent(oldest -> backlogs.add(new Backlog(oldest, watcher.queue()::drop)));
            }
        }
        backlogs.sort(Comparator.comparingLong(Backlog::oldest));
        for (int i = 0; i < backlogs.size() && isOverLimit(); i++) {
            backlogs.get(i).free().run();
        }
    }

    private record Backlog(long oldest, Runnable free) {}

    private boolean isOverLimit() {
        return bufferedBytes.get() > limits.maxBufferedSize().toBytes();
    }

    private void endLagging(Buffer buffer) {
        buffer.end(new WatchEnd.Lagging());
        counts.overflowed();
        leave(buffer);
    }

    /** Skips compacted revisions, and notifies the subscriptions that needed them. */
    private void skipTo(long compactRevision) {
        WatchEnd.Compacted gap = new WatchEnd.Compacted(compactRevision);
        for (Subscription subscription : index.all()) {
            if (subscription.from() < compactRevision) {
                subscription.missed(gap);
                if (subscription instanceof Buffer) {
                    leave(subscription);
                }
            }
        }
        advance(FeedPosition.at(compactRevision), compactRevision - 1);
    }

    void endAll(WatchEnd end) {
        lock.lock();
        try {
            for (Subscription subscription : new LinkedHashSet<>(index.all())) {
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
        endAll(new WatchEnd.Goodbye(WatchEnd.Reason.SHUTDOWN));
        LockSupport.unpark(reader);
    }

    /** Whether the node is stopping. */
    public boolean isClosed() {
        return closed;
    }

    long through() {
        return through;
    }

    public KvProperties.Watch limits() {
        return limits;
    }

    WatchCounts counts() {
        return counts;
    }

    /** The number of open watches and waits. */
    public int openCount() {
        return open.get();
    }

    /** The number of watches whose buffer is more than half full. Scans all of them, so use it only for metrics. */
    public int laggingCount() {
        lock.lock();
        try {
            int count = 0;
            for (Subscription subscription : index.all()) {
                if (subscription instanceof Buffer buffer && buffer.isLagging()) {
                    count++;
                }
            }
            return count;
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
