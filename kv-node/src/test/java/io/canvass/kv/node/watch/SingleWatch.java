package io.canvass.kv.node.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;

/** A group of one watcher, as {@code /v1} opens it. It returns one revision at a time, and lets a test's thread wait for it. */
final class SingleWatch implements AutoCloseable {
    static final WatchGroup.Meter UNMETERED = new WatchGroup.Meter() {};

    private final Semaphore ready = new Semaphore(0);
    private final Deque<Delivery> unread = new ArrayDeque<>();
    final WatchGroup group;
    final Watcher watcher;

    SingleWatch(WatchHub hub, KeySpan span, Set<Watcher.Kind> kinds, Previous previous, long from, WatchGroup.Meter meter) {
        hub.requireHistory(from);
        group = hub.group(WatchGroup.Mode.SINGLE, meter, ready::release);
        watcher = group.add(0, new Watcher.Options(span, from, kinds, previous), 0).watcher();
        fetch();
    }

    private void fetch() {
        ready.drainPermits();
        Delivery next = group.poll();
        while (next instanceof Delivery.Again) {
            next = group.poll();
        }
        if (next instanceof Delivery.Events events) {
            events.revisions().forEach(one -> unread.add(new Delivery.Events(watcher, Delivery.Event.allOf(one), one.revision(), one.complete())));
        } else if (!(next instanceof Delivery.Idle)) {
            unread.add(next);
        }
    }

    Delivery poll() {
        if (unread.isEmpty()) {
            fetch();
        }
        return unread.isEmpty() ? new Delivery.Idle() : unread.remove();
    }

    /** Polls again only after a signal, so a lost signal shows as an idle result. */
    Delivery next(long timeoutNanos) throws InterruptedException {
        Delivery next = poll();
        while (next instanceof Delivery.Idle && ready.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS)) {
            next = poll();
        }
        return next;
    }

    long through() {
        return unread.peek() instanceof Delivery.Events events ? events.through() - 1 : group.through(watcher);
    }

    @Override
    public void close() {
        group.close();
    }
}
