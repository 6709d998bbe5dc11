package io.canvass.kv.watch;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

import io.canvass.kv.store.KvQueries.Change;

/** Signals that something changed without buffering the change. The caller then reads the current state. */
public final class ChangeSignal extends Subscription implements AutoCloseable {
    private final WatchHub hub;
    private final ReentrantLock lock = new ReentrantLock();

    private boolean fired;
    private Optional<WatchEnd> end = Optional.empty();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** The result of a poll. */
    public enum Outcome {
        /** At least one change happened since the signal was opened or last returned this result. */
        CHANGED,
        /** Nothing has changed. */
        QUIET,
        /** The node is stopping or cannot read its state. {@link #end} gives the reason. */
        ENDED
    }

    ChangeSignal(WatchFilter filter, WatchHub hub) {
        super(filter);
        this.hub = hub;
    }

    /** Reports a change once. The change is visible to reads when this method returns. */
    public Outcome poll() {
        lock.lock();
        try {
            if (end.isPresent()) {
                return Outcome.ENDED;
            }
            Outcome outcome = fired ? Outcome.CHANGED : Outcome.QUIET;
            fired = false;
            return outcome;
        } finally {
            lock.unlock();
        }
    }

    /** Why the signal has ended, if it has. */
    public Optional<WatchEnd> end() {
        lock.lock();
        try {
            return end;
        } finally {
            lock.unlock();
        }
    }

    @Override
    boolean wants(Change change) {
        return true;
    }

    @Override
    boolean isInPart() {
        return false;
    }

    @Override
    boolean offer(SharedRevision revision, List<Change> changes) {
        fire();
        return true;
    }

    /** The compacted revisions may have contained a matching change. */
    @Override
    void missed(WatchEnd.Compacted gap) {
        fire();
    }

    private void fire() {
        lock.lock();
        try {
            fired = true;
            signal();
        } finally {
            lock.unlock();
        }
    }

    @Override
    void end(WatchEnd why) {
        lock.lock();
        try {
            if (end.isEmpty()) {
                end = Optional.of(why);
            }
            signal();
        } finally {
            lock.unlock();
        }
    }

    /** A second call does nothing. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            hub.release(this);
        }
    }
}
