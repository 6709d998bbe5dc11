package io.canvass.kv.node.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.node.watch.Delivery.Event;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that concern a group's watchers and are not delivered yet. If they are too large, the queue drops them and
 * records the gap. It then stays empty until the group polls again, so a stalled client holds no memory here. Thread-safe.
 */
final class GroupQueue {
    /** A revision is counted once for all queues, but each of them needs an entry. */
    private static final int ENTRY_BYTES = 32;

    final WatchGroup.Mode mode;

    private final WatchHub hub;
    private final Runnable ready;

    // Guarded by this.
    private @Nullable Entry head;
    private @Nullable Entry tail;
    private int entries;
    /** The size of the changes that concern the group. */
    private long bytes;
    /** The batch that is being delivered. Its revisions stay queued, so that they are counted and can be dropped. */
    private @Nullable Batch batch;
    private int batched;
    private @Nullable Gap gap;
    private boolean accepting = true;

    private volatile Optional<End> end = Optional.empty();

    /** What the group must deal with next. */
    sealed interface Next permits Gap, Empty, Batch {}

    /** Revisions that the group must read from history. Both bounds are inclusive. */
    record Gap(long from, long through) implements Next {}

    /** Nothing is queued up to the revision {@code through}. */
    record Empty(long through, long hubPosition) implements Next {}

    /** A revision, or the part of it on one page of the hub, and the number of queues that hold it. */
    record Shared(long revision, List<Event> events, boolean complete, long bytes, AtomicInteger holders) {
        Shared(RevisionChanges read) {
            this(read.revision(), Event.allOf(read), read.complete(), Batch.heapOf(read), new AtomicInteger());
        }
    }

    /** The changes that concern the group lie between {@code first} and {@code last}. */
    private static final class Entry {
        private final Shared shared;
        private final int first;
        private int last = -1;
        private int bytes;
        private @Nullable Entry next;

        Entry(Shared shared, int first) {
            this.shared = shared;
            this.first = first;
        }
    }

    GroupQueue(WatchHub hub, WatchGroup.Mode mode, Runnable ready) {
        this.hub = hub;
        this.mode = mode;
        this.ready = ready;
    }

    void signal() {
        ready.run();
    }

    /** The hub offers the changes in order, once for each watcher that they concern. */
    @SuppressWarnings("ReferenceEquality") // The parts of a revision have the same number.
    synchronized void offer(Shared shared, int change) {
        if (end.isPresent() || (gap != null && shared.revision() <= gap.through())) {
            return;
        }
        Entry entry = tail;
        if (entry == null || entry.shared != shared) {
            // Reading one large revision from history would cost each group more than queueing it.
            boolean continues = entry != null && entry.shared.revision() == shared.revision();
            if (!accepting || isFull(continues ? WatchGroup.Mode.MULTIPLEXED : mode)) {
                drop(shared.revision(), shared.revision());
                return;
            }
            entry = new Entry(shared, change);
            if (tail == null) {
                head = entry;
            } else {
                tail.next = entry;
            }
            tail = entry;
            entries++;
            hub.addBuffered(ENTRY_BYTES + (shared.holders().getAndIncrement() == 0 ? shared.bytes() : 0));
            hub.wakeOnAdvance(this);
        }
        if (entry.last < change) {
            int more = Batch.heapOf(shared.events().get(change).change(), Previous.WITH);
            entry.last = change;
            entry.bytes += more;
            bytes += more;
        }
    }

    private boolean isFull(WatchGroup.Mode limitsOf) {
        KvProperties.Watch limits = hub.limits();
        return switch (limitsOf) {
            case SINGLE -> bytes >= limits.bufferSize().toBytes() || entries >= limits.bufferRevisions();
            case MULTIPLEXED -> bytes >= Math.max(limits.bufferSize().toBytes(), limits.maxBufferedSize().toBytes() / 2);
        };
    }

    /** Whether a single watcher's queue is more than half full, or has overflowed since its last poll. */
    synchronized boolean isLagging() {
        KvProperties.Watch limits = hub.limits();
        return mode == WatchGroup.Mode.SINGLE
                && (!accepting || bytes > limits.bufferSize().toBytes() / 2 || entries > limits.bufferRevisions() / 2);
    }

    /** False also if the queue waits for the hub to finish a revision. */
    synchronized boolean isEmpty() {
        return gap == null && head == null;
    }

    /** The size of the queued changes that concern the group. */
    synchronized long bytes() {
        return bytes;
    }

    /** Frees the queue, because all queues together are too large. */
    synchronized void evict() {
        if (tail != null) {
            drop(tail.shared.revision(), tail.shared.revision());
        }
    }

    /** Records that the queued revisions and the given ones must be read from history. */
    synchronized void drop(long from, long through) {
        gap = new Gap(gap != null ? gap.from() : Math.min(oldest(), from), through);
        if (accepting) {
            accepting = false;
            clear();
            hub.wakeOnAdvance(this);
        }
    }

    /** Frees the queued revisions without recording a gap. */
    synchronized void clear() {
        release(entries);
    }

    private void release(int count) {
        long freed = 0;
        for (int i = 0; i < count && head != null; i++) {
            Entry entry = head;
            head = entry.next;
            entries--;
            bytes -= entry.bytes;
            freed += ENTRY_BYTES + (entry.shared.holders().decrementAndGet() == 0 ? entry.shared.bytes() : 0);
        }
        hub.addBuffered(-freed);
        batch = null;
        tail = head == null ? null : tail;
    }

    /** {@link Long#MAX_VALUE} if nothing is queued. */
    synchronized long oldest() {
        return head == null ? Long.MAX_VALUE : head.shared.revision();
    }

    /** Call it only if no batch is being delivered. */
    synchronized Next next() {
        // The hub advances only after it has offered a revision to every watcher.
        long through = hub.through();
        if (end.isPresent()) {
            // What was freed at the end is no progress.
            return new Empty(0, through);
        }
        Gap missed = gap;
        if (missed == null) {
            return oldest() > through ? new Empty(through, through) : take(through);
        }
        accepting = true;
        if (through < missed.through()) {
            return new Empty(Math.min(through, missed.from() - 1), through);
        }
        gap = null;
        return missed;
    }

    /** Takes whole revisions within the limits of a batch, or one larger revision alone. */
    private Batch take(long through) {
        List<Event> events = new ArrayList<>();
        long size = 0;
        long first = oldest();
        batched = 0;
        for (Entry entry = head; entry != null; entry = entry.next) {
            size += entry.bytes;
            List<Event> more = entry.shared.events().subList(entry.first, entry.last + 1);
            boolean fits = entry.shared.complete() && size <= mode.batchBytes && events.size() + more.size() <= mode.batchChanges;
            if (entry.shared.revision() > (fits ? through : first)) {
                break;
            }
            events.addAll(more);
            batched++;
        }
        batch = new Batch(events, events.getLast().revision(), mode);
        return batch;
    }

    /** Empty if there is none, or if it was dropped. */
    synchronized Optional<Batch> batch() {
        return Optional.ofNullable(batch);
    }

    /** Frees the batch, unless it was dropped. */
    synchronized void delivered() {
        if (batch != null) {
            release(batched);
        }
    }

    synchronized void end(End why) {
        if (end.isEmpty()) {
            end = Optional.of(why);
            hub.meters().ended(why);
            clear();
            signal();
        }
    }

    Optional<End> end() {
        return end;
    }
}
