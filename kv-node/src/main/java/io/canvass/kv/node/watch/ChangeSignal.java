package io.canvass.kv.node.watch;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.watch.Delivery.End;
import io.canvass.kv.store.KvQueries.Previous;

/** Signals that something changed without buffering the change. The caller then reads the current state. Thread-safe. */
public final class ChangeSignal extends WatchHub.Subscription implements AutoCloseable {
    private final WatchHub hub;
    private final Caller caller;
    private final Runnable ready;
    private final AtomicBoolean fired = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile Optional<End> end = Optional.empty();

    ChangeSignal(WatchFilter filter, WatchHub hub, Caller caller, Runnable ready) {
        super(filter, Previous.WITHOUT);
        this.hub = hub;
        this.caller = caller;
        this.ready = ready;
    }

    /** Whether something may have changed since the last call. The change is visible to reads when this method returns. */
    public boolean poll() {
        return fired.getAndSet(false);
    }

    /** Why the signal has ended, if it has. */
    public Optional<End> end() {
        return end;
    }

    @Override
    void offer(GroupQueue.Shared revision, int change) {
        missed(revision.revision(), revision.revision());
    }

    @Override
    void missed(long from, long through) {
        fired.set(true);
        ready.run();
    }

    @Override
    void end(End why) {
        end = Optional.of(why);
        ready.run();
    }

    /** A second call does nothing. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            hub.vacate(caller, 1);
            hub.leave(this);
        }
    }
}
