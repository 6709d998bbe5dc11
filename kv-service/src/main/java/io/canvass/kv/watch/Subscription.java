package io.canvass.kv.watch;

import java.util.List;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.Previous;

/** A receiver of changes from the hub. The hub calls it while holding its lock. */
abstract sealed class Subscription permits ChangeSignal, Buffer, Watcher {
    private final WatchFilter filter;
    /** The first revision to deliver. */
    private long from;
    private volatile Runnable listener = () -> {};

    Subscription(WatchFilter filter) {
        this.filter = filter;
    }

    /**
     * Sets the action that runs when there is something new to poll. It runs on the hub's thread and must not block. Poll
     * once after setting it.
     */
    public void onReady(Runnable action) {
        listener = action;
    }

    void signal() {
        listener.run();
    }

    WatchFilter filter() {
        return filter;
    }

    long from() {
        return from;
    }

    void beginAt(long revision) {
        from = revision;
    }

    Previous previous() {
        return Previous.WITHOUT;
    }

    /** Whether to deliver a change that has already matched the key filter. */
    abstract boolean wants(Change change);

    /**
     * @param changes the matching changes; empty only for the last part of a split revision
     * @return false if the subscription has ended
     */
    abstract boolean offer(SharedRevision revision, List<Change> changes);

    /** Whether the subscription is waiting for the last part of a split revision. */
    abstract boolean isInPart();

    /** Called when the next revisions to deliver have been compacted. */
    abstract void missed(WatchEnd.Compacted gap);

    abstract void end(WatchEnd end);
}
