package io.canvass.kv.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;

/**
 * The revisions that concern a group's watchers and are not delivered yet. If they are too large, the queue drops them and
 * records the gap. It then stays empty until the group polls again, so a stalled client holds no memory here. Thread-safe.
 */
final class GroupQueue {
    /** A revision is counted once for all queues, but each of them needs a reference. */
    private static final int REFERENCE_BYTES = 8;

    private final WatchHub hub;
    private final AtomicLong total;
    private final long maxBytes;
    private final Runnable ready;

    // Guarded by this.
    private ArrayDeque<SharedRevision> waiting = new ArrayDeque<>(1);
    private long bytes;
    /** The batch that is being delivered. Its revisions stay queued, so that they are counted and can be dropped. */
    private @Nullable Batch batch;
    private int batched;
    private @Nullable Gap gap;
    private boolean accepting = true;
    private long seen;

    private volatile Optional<WatchEnd> end = Optional.empty();

    /** Revisions that the group must read from history. Both bounds are inclusive. */
    record Gap(long from, long through) implements Next {}

    /** Nothing is queued up to this revision. */
    record Empty(long through) implements Next {}

    record Changes(Batch batch) implements Next {}

    /** What the group must deal with next. */
    sealed interface Next {}

    /** @param total the shared counter of bytes held in all buffers */
    GroupQueue(WatchHub hub, AtomicLong total, Runnable ready) {
        this.hub = hub;
        this.total = total;
        this.maxBytes = Math.max(hub.limits().bufferSize().toBytes(), hub.limits().maxBufferedSize().toBytes() / 2);
        this.ready = ready;
    }

    void signal() {
        ready.run();
    }

    /** The hub offers a revision once for each change and watcher. */
    @SuppressWarnings("ReferenceEquality") // The parts of a split revision have the same number.
    synchronized void offer(SharedRevision revision) {
        if (waiting.peekLast() == revision || (gap != null && revision.revision() <= gap.through())) {
            return;
        }
        if (accepting && bytes < maxBytes) {
            revision.hold();
            total.addAndGet(REFERENCE_BYTES);
            waiting.add(revision);
            bytes += revision.bytes();
            hub.wakeOnAdvance(this);
        } else {
            dropThrough(revision.revision(), revision.revision());
        }
    }

    /** The hub has skipped the revisions from its position up to this one. */
    synchronized void miss(long through) {
        dropThrough(hub.through() + 1, through);
    }

    synchronized void drop() {
        if (!waiting.isEmpty()) {
            dropThrough(waiting.getLast().revision(), waiting.getLast().revision());
        }
    }

    private void dropThrough(long from, long through) {
        gap = new Gap(gap != null ? gap.from() : oldest().orElse(from), through);
        if (accepting) {
            accepting = false;
            clear();
            hub.wakeOnAdvance(this);
        }
    }

    /** Frees the queued revisions without recording a gap. */
    synchronized void clear() {
        release(waiting.size());
        waiting = new ArrayDeque<>(1);
    }

    private void release(int count) {
        for (int i = 0; i < count; i++) {
            SharedRevision revision = waiting.remove();
            bytes -= revision.bytes();
            revision.release();
        }
        total.addAndGet(-(long) count * REFERENCE_BYTES);
        batch = null;
    }

    synchronized OptionalLong oldest() {
        return waiting.isEmpty() ? OptionalLong.empty() : OptionalLong.of(waiting.getFirst().revision());
    }

    /** Call it only if no batch is being delivered. */
    synchronized Next next() {
        // The hub advances only after it has offered a revision to every watcher.
        long through = hub.through();
        seen = through;
        Gap missed = gap;
        if (missed != null) {
            accepting = true;
            if (through < missed.through()) {
                return new Empty(Math.min(through, missed.from() - 1));
            }
            gap = null;
            return missed;
        }
        List<SharedRevision> taken = take(through);
        if (taken.isEmpty()) {
            return new Empty(through);
        }
        batched = taken.size();
        batch = Batch.live(taken);
        return new Changes(batch);
    }

    /** The hub's position at the last call of {@link #next}. */
    synchronized long seen() {
        return seen;
    }

    /** Returns whole revisions within the limits of a batch, or one larger revision alone. */
    private List<SharedRevision> take(long through) {
        List<SharedRevision> taken = new ArrayList<>();
        long size = 0;
        int changes = 0;
        for (SharedRevision revision : waiting) {
            size += revision.bytes();
            changes += revision.changes().size();
            boolean ofFirst = taken.isEmpty() || taken.getFirst().revision() == revision.revision();
            boolean fits = revision.isComplete() && size <= Batch.MAX_BYTES && changes <= Batch.MAX_CHANGES;
            if (revision.revision() > through || !(ofFirst || fits)) {
                break;
            }
            taken.add(revision);
        }
        return taken;
    }

    /** Empty if there is none, or if it was dropped. */
    synchronized Optional<Batch> batch() {
        return Optional.ofNullable(batch);
    }

    /** Frees the batch, unless it was dropped. */
    synchronized void delivered() {
        if (batch != null) {
            release(batched);
            if (waiting.isEmpty() && batched > 1) {
                // A deque never shrinks.
                waiting = new ArrayDeque<>(1);
            }
        }
    }

    /** Whether the queue waits for the hub to finish a revision. */
    synchronized boolean isPending() {
        return gap != null || !waiting.isEmpty();
    }

    void end(WatchEnd why) {
        if (end.isEmpty()) {
            end = Optional.of(why);
            drop();
            signal();
        }
    }

    Optional<WatchEnd> end() {
        return end;
    }
}
