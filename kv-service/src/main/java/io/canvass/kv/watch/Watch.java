package io.canvass.kv.watch;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreException;

/**
 * A stream of changes that delivers each matching revision once, in order. It pages through history until it has nearly
 * caught up, and then subscribes to the hub. It reads the remaining gap from history and all later changes from its
 * buffer. It never waits: {@link #onReady} signals when to poll, so one thread can serve many watches. Not thread-safe.
 */
public final class Watch implements AutoCloseable {
    /** The size of a history page, which bounds the memory used while catching up. */
    private static final long PAGE_BYTES = 64L << 10;

    private static final int PAGE_CHANGES = 256;

    private final WatchHub hub;
    private final KvQueries queries;
    private final Buffer buffer;
    private final FeedReader history;
    private final Meter meter;

    private FeedPosition position;
    /** The first revision that comes from the hub. */
    private long feedFrom = Long.MAX_VALUE;
    /** Revisions read from history but not yet returned. */
    private final ArrayDeque<RevisionChanges> read = new ArrayDeque<>(1);

    private boolean inPart;
    private long readThrough;
    private long takenThrough;
    private boolean closed;
    private boolean ended;

    /** The kinds of change that a watch can select. */
    public enum Kind {
        PUT,
        DELETE,
        QUEUE;

        static Kind of(Change change) {
            return switch (change) {
                case Change.Put put -> PUT;
                case Change.Delete delete -> DELETE;
                case Change.Lock lock -> QUEUE;
            };
        }

        /** All changes to keys. */
        public static final Set<Kind> OF_KEYS = Set.of(PUT, DELETE);
    }

    /** Admits the memory for the changes that a watch returns. If a method throws, the watch is unchanged. */
    public interface Meter {
        /** Reads a page of history. */
        FeedPage read(Supplier<FeedPage> page);

        /** Called before a revision of this size leaves the hub's buffers. */
        void reserve(long bytes);
    }

    Watch(WatchHub hub, KvQueries queries, Buffer buffer, long from, Meter meter) {
        this.meter = meter;
        this.hub = hub;
        this.queries = queries;
        this.buffer = buffer;
        this.history = new FeedReader(this::changes, PAGE_CHANGES, PAGE_BYTES);
        this.position = FeedPosition.at(from);
        this.readThrough = from - 1;
        this.takenThrough = from - 1;
    }

    /** Reads the first page, to fail early if the history is compacted or unreadable. */
    void begin() {
        readPage();
    }

    /** The estimated heap of a page. */
    public static long bytesOf(FeedPage page) {
        return page.revisions().stream().mapToLong(Watch::bytesOf).sum();
    }

    public static long bytesOf(RevisionChanges revision) {
        return SharedRevision.bytesOf(revision.changes());
    }

    /** Sets the action that runs when {@link #poll} has something new. It runs on the hub's thread and must not block. */
    public void onReady(Runnable action) {
        buffer.onReady(action);
    }

    /**
     * Returns the next result. It is also {@link WatchResult.Quiet} after a history page with no matching change, so poll
     * until {@link #hasNext} is false.
     *
     * @throws BusyStoreException if the history cannot be read now; poll again later
     */
    public WatchResult poll() {
        if (read.isEmpty() && isCatchingUp()) {
            if (hub.isClosed()) {
                return ended(new WatchEnd.Goodbye(WatchEnd.Reason.SHUTDOWN));
            }
            try {
                readPage();
            } catch (RevisionCompactedException e) {
                return ended(new WatchEnd.Compacted(e.compactRevision()));
            } catch (BusyStoreException e) {
                throw e;
            } catch (StoreException e) {
                return ended(new WatchEnd.Goodbye(WatchEnd.Reason.DAMAGED));
            }
            if (read.isEmpty()) {
                takenThrough = readThrough;
                return new WatchResult.Quiet();
            }
        }
        return read.isEmpty() ? live() : taken(read.remove());
    }

    private WatchResult live() {
        takenThrough = Math.max(takenThrough, readThrough);
        // Read the hub's position first. If the buffer is idle after that, nothing up to the position is pending.
        long through = hub.through();
        if (buffer.isIdle()) {
            takenThrough = Math.max(takenThrough, through);
            return new WatchResult.Quiet();
        }
        meter.reserve(buffer.nextBytes());
        return switch (buffer.take()) {
            case WatchResult.Changed(RevisionChanges revision) -> taken(revision);
            case WatchResult.Ended(WatchEnd end) -> ended(end);
            case WatchResult.Quiet quiet -> quiet;
        };
    }

    private WatchResult taken(RevisionChanges revision) {
        if (revision.complete()) {
            takenThrough = Math.max(takenThrough, revision.revision());
        }
        hub.counts().event();
        return new WatchResult.Changed(revision);
    }

    private WatchResult ended(WatchEnd end) {
        if (!ended) {
            ended = true;
            hub.counts().ended(end);
        }
        return new WatchResult.Ended(end);
    }

    /**
     * The revision up to which {@link #poll} has returned all changes. It may be reported as progress once they are
     * sent. It never decreases.
     */
    public long through() {
        return takenThrough;
    }

    /** Whether {@link #poll} would return something at once. */
    public boolean hasNext() {
        return !read.isEmpty() || isCatchingUp() || !buffer.isIdle();
    }

    /** Whether the watch keeps a page of history in memory. */
    public boolean hasReadAhead() {
        return !read.isEmpty();
    }

    private boolean isCatchingUp() {
        return position.revision() < feedFrom;
    }

    private void readPage() {
        FeedPage page = meter.read(() -> history.read(position, buffer.previous()));
        for (RevisionChanges revision : page.revisions()) {
            if (revision.revision() < feedFrom) {
                keep(revision);
            }
        }
        position = page.next();
        readThrough = Math.max(readThrough, Math.min(page.through(), feedFrom - 1));
        if (feedFrom == Long.MAX_VALUE && isNear(page)) {
            feedFrom = hub.attach(buffer, position);
        }
    }

    /** Reads no values of other keys, which may be many and large. A selection cannot name locks. */
    private FeedPage changes(FeedPosition from, int maxChanges, long maxBytes, Previous previous) {
        if (buffer.filter() instanceof WatchFilter.Queue) {
            return queries.changes(from, maxChanges, maxBytes, previous);
        }
        FeedSelection own = new FeedSelection(Long.MAX_VALUE, buffer.filter()::includes, buffer.filter()::includes);
        return queries.selectedChanges(own, from, maxChanges, maxBytes, previous);
    }

    /** Whether the watch is close enough that the buffer can hold new changes while the rest of history is read. */
    private boolean isNear(FeedPage page) {
        return queries.revision() - page.through() <= hub.limits().bufferRevisions() / 4;
    }

    private void keep(RevisionChanges revision) {
        List<Change> wanted = revision.changes().stream()
                .filter(change -> buffer.filter().includes(change) && buffer.wants(change))
                .toList();
        if (!wanted.isEmpty() || (inPart && revision.complete())) {
            read.add(new RevisionChanges(revision.revision(), wanted, revision.complete()));
            inPart = !revision.complete();
        }
    }

    /** Unsubscribes and frees the buffer. A second call does nothing. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            hub.release(buffer);
            buffer.end(new WatchEnd.Goodbye(WatchEnd.Reason.SHUTDOWN));
        }
    }
}
