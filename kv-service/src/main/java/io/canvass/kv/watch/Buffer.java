package io.canvass.kv.watch;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;

/** The bounded queue of one watch. If the client reads too slowly, the watch ends and its memory is freed. */
final class Buffer extends Subscription {
    private final Set<Watch.Kind> kinds;
    private final Previous previous;
    private final KvProperties.Watch limits;
    private final ReentrantLock lock = new ReentrantLock();

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(1);
    private long bytes;
    private Optional<WatchEnd> end = Optional.empty();
    /** Guarded by the hub's lock. */
    private boolean inPart;

    private record Waiting(SharedRevision shared, List<Change> changes, long bytes) {}

    Buffer(WatchFilter filter, Set<Watch.Kind> kinds, Previous previous, KvProperties.Watch limits) {
        super(filter);
        this.kinds = Set.copyOf(kinds);
        this.previous = previous;
        this.limits = limits;
    }

    @Override
    Previous previous() {
        return previous;
    }

    @Override
    boolean wants(Change change) {
        return kinds.contains(Watch.Kind.of(change));
    }

    @Override
    boolean isInPart() {
        return inPart;
    }

    @Override
    boolean offer(SharedRevision revision, List<Change> changes) {
        long more = SharedRevision.bytesOf(changes);
        lock.lock();
        try {
            if (end.isPresent()) {
                return false;
            }
            // Check before adding, so that a single large revision does not end a watch that is keeping up.
            if (bytes >= limits.bufferSize().toBytes() || waiting.size() == limits.bufferRevisions()) {
                finish(new WatchEnd.Lagging());
                return false;
            }
            revision.hold();
            waiting.add(new Waiting(revision, List.copyOf(changes), more));
            bytes += more;
            inPart = !revision.isComplete();
            signal();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Whether the buffer is more than half full. */
    boolean isLagging() {
        lock.lock();
        try {
            return bytes > limits.bufferSize().toBytes() / 2 || waiting.size() > limits.bufferRevisions() / 2;
        } finally {
            lock.unlock();
        }
    }

    @Override
    void missed(WatchEnd.Compacted gap) {
        lock.lock();
        try {
            // Keep the queued revisions, because they come before the compacted ones and can still be delivered.
            if (end.isEmpty()) {
                end = Optional.of(gap);
                signal();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    void end(WatchEnd why) {
        lock.lock();
        try {
            finish(why);
        } finally {
            lock.unlock();
        }
    }

    /** Discards the queued revisions. The client can request them again. */
    private void finish(WatchEnd why) {
        waiting.forEach(item -> item.shared.release());
        waiting.clear();
        bytes = 0;
        end = Optional.of(end.filter(earlier -> !(earlier instanceof WatchEnd.Compacted)).orElse(why));
        signal();
    }

    /** The oldest queued revision, if any. */
    OptionalLong oldest() {
        lock.lock();
        try {
            return waiting.isEmpty()
                    ? OptionalLong.empty()
                    : OptionalLong.of(waiting.getFirst().shared.revision());
        } finally {
            lock.unlock();
        }
    }

    /** Whether {@link #take} has nothing to return. */
    boolean isIdle() {
        lock.lock();
        try {
            return waiting.isEmpty() && end.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /** The size of the next revision, or 0 if there is none. */
    long nextBytes() {
        lock.lock();
        try {
            return waiting.isEmpty() ? 0 : waiting.getFirst().bytes;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the next revision or the end of the watch. The buffer must not be idle. */
    WatchResult take() {
        lock.lock();
        try {
            if (waiting.isEmpty()) {
                return new WatchResult.Ended(end.orElseThrow());
            }
            Waiting next = waiting.remove();
            bytes -= next.bytes;
            next.shared.release();
            return new WatchResult.Changed(
                    new RevisionChanges(next.shared.revision(), next.changes, next.shared.isComplete()));
        } finally {
            lock.unlock();
        }
    }
}
