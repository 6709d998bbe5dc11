package io.canvass.kv.watch;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.canvass.kv.store.KvQueries.Change;

/** Signals that something changed without buffering the change. The caller then reads the current state. */
public final class ChangeSignal extends Subscription implements AutoCloseable {
    private final WatchHub hub;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private boolean fired;
    private Optional<WatchEnd> end = Optional.empty();
    /** Accessed only by the thread that opened this signal. */
    private boolean closed;

    /** The result of a wait. */
    public enum Outcome {
        /** At least one change happened since the signal was opened or last returned this result. */
        CHANGED,
        /** The wait timed out. */
        QUIET,
        /** The node is stopping or cannot read its state. {@link #end} gives the reason. */
        ENDED
    }

    ChangeSignal(WatchFilter filter, WatchHub hub) {
        super(filter);
        this.hub = hub;
    }

    /** Waits for a change. The change is visible to reads when this method returns. */
    public Outcome await(long timeoutNanos) throws InterruptedException {
        long left = timeoutNanos;
        lock.lockInterruptibly();
        try {
            while (!fired && end.isEmpty()) {
                if (left <= 0) {
                    return Outcome.QUIET;
                }
                left = changed.awaitNanos(left);
            }
            if (end.isPresent()) {
                return Outcome.ENDED;
            }
            fired = false;
            return Outcome.CHANGED;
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
            changed.signal();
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
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Must be called by the thread that opened the signal. A second call does nothing. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            hub.release(this);
        }
    }
}
