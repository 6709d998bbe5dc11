package io.canvass.kv.node.service.locks;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;

import io.canvass.kv.node.service.locks.OldestKeys.Place;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.watch.Delivery;
import io.canvass.kv.node.watch.WatchGroup;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.node.watch.Watcher;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Follows the keys of one prefix for all requests on this node that wait for its oldest key. If each waiter looked for its
 * own predecessor, each would read the whole prefix, and a long queue would cost quadratic work. Here the prefix is read once
 * and then watched, and a waiter is woken only when its key becomes the first or is deleted.
 *
 * <p>It reads without permission checks, and holds a thread only while there are changes to read. Thread-safe.
 */
final class KeyQueue {
    private static final long BUSY_PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    /** The queue reads one small page at a time, and returns none of it. The limit on waiters also limits the queues. */
    private static final WatchGroup.Meter UNMETERED = new WatchGroup.Meter() {
        @Override
        public boolean takesPlaces() {
            return false;
        }
    };

    private final Bytes prefix;
    private final KvQueries queries;
    private final WatchHub hub;
    private final GuardedScheduler timers;

    // Guarded by this.
    private final Map<Bytes, Set<Runnable>> waiters = new HashMap<>();
    private final Set<Consumer<Optional<Lead>>> observers = new HashSet<>();
    private boolean running;
    private boolean due;

    private volatile boolean closed;
    private volatile boolean loaded;
    private volatile @Nullable Place first;
    private volatile long emptyBelow;
    private volatile @Nullable RuntimeException failure;

    /** Used only by the running thread. */
    private @Nullable Followed followed;
    private boolean firstWasWritten;

    /** At this revision, the key became the first or was written while it was the first. */
    record Lead(Bytes key, long revision) {}

    private record Followed(OldestKeys keys, WatchGroup watch) {}

    KeyQueue(Bytes prefix, KvQueries queries, WatchHub hub, GuardedScheduler timers) {
        this.prefix = prefix;
        this.queries = queries;
        this.hub = hub;
        this.timers = timers;
    }

    /** @param wake runs when the key may have become the first or been deleted, and must not block */
    synchronized void addWaiter(Bytes key, Runnable wake) {
        waiters.computeIfAbsent(key, _ -> new HashSet<>()).add(wake);
    }

    synchronized void removeWaiter(Bytes key, Runnable wake) {
        waiters.computeIfPresent(key, (_, all) -> all.remove(wake) && all.isEmpty() ? null : all);
    }

    /** @param observer gets each lead in order, and must not block; empty if the queue has loaded or failed */
    synchronized void addObserver(Consumer<Optional<Lead>> observer) {
        observers.add(observer);
    }

    synchronized void removeObserver(Consumer<Optional<Lead>> observer) {
        observers.remove(observer);
    }

    synchronized boolean isUnused() {
        return waiters.isEmpty() && observers.isEmpty();
    }

    /** Whether every key that was created before this revision is known to be deleted. Once true, it stays true. */
    boolean isEmptyBelow(long createRevision) {
        return createRevision <= emptyBelow;
    }

    /** Whether every lead from now on reaches the observers. */
    boolean isLoaded() {
        return loaded;
    }

    /** The first key that was last seen. */
    Optional<Place> first() {
        return Optional.ofNullable(first);
    }

    /** Why the queue has stopped following the prefix. */
    Optional<RuntimeException> failure() {
        return Optional.ofNullable(failure);
    }

    void close() {
        closed = true;
        wake();
    }

    /** Starts to read what has changed. Never blocks. */
    synchronized void wake() {
        due = true;
        if (!running) {
            running = true;
            timers.host().execute(this::run);
        }
    }

    private synchronized boolean takeDue() {
        running = due;
        due = false;
        return running;
    }

    private void run() {
        while (takeDue()) {
            try {
                follow();
            } catch (BusyStoreException _) {
                Future<?> _ = timers.after(BUSY_PAUSE_NANOS, this::wake);
            } catch (RuntimeException | Error e) {
                failure = e instanceof RuntimeException known ? known : new IllegalStateException("Cannot follow a lock's keys", e);
                forget();
                wakeAll();
            }
        }
    }

    private void follow() {
        while (!closed && failure == null) {
            Followed now = followed;
            if (now == null) {
                load();
                continue;
            }
            switch (now.watch().poll()) {
                case Delivery.Events events -> events.revisions().stream()
                        .takeWhile(_ -> followed != null)
                        .forEachOrdered(revision -> apply(now.keys(), revision));
                // If the node is stopping or damaged, loading again reports it.
                case Delivery.End _, Delivery.Compacted _, Delivery.Large _ -> forget();
                case Delivery.Again _, Delivery.Progress _, Delivery.ProgressOfAll _ -> {}
                case Delivery.Idle _ -> {
                    return;
                }
            }
        }
        forget();
    }

    private void load() {
        OldestKeys keys = OldestKeys.read(queries, prefix);
        WatchGroup watch = hub.group(WatchGroup.Mode.SINGLE, UNMETERED, this::wake);
        watch.add(0, new Watcher.Options(KeySpan.prefix(prefix), keys.readRevision() + 1, Watcher.Kind.ALL, KvQueries.Previous.WITHOUT), 0);
        followed = new Followed(keys, watch);
        firstWasWritten = true;
        publish(keys, keys.readRevision());
        // Any key may have been deleted while there was no watch.
        synchronized (this) {
            loaded = true;
            wakeAll();
        }
    }

    private void forget() {
        if (followed != null) {
            followed.watch().close();
            followed = null;
        }
    }

    private void apply(OldestKeys keys, RevisionChanges revision) {
        for (Change change : revision.changes()) {
            switch (change) {
                case Change.Put put -> {
                    keys.add(put.entry());
                    firstWasWritten |= first().filter(place -> place.key().equals(put.entry().key())).isPresent();
                }
                case Change.Delete delete -> {
                    keys.remove(delete.key());
                    wakeWaiters(List.of(delete.key()));
                }
                case Change.Lock _ -> {}
            }
        }
        if (keys.isUsedUp()) {
            forget();
        } else if (revision.complete()) {
            publish(keys, revision.revision());
        }
    }

    private void publish(OldestKeys keys, long revision) {
        Optional<Place> now = keys.first();
        boolean changed = firstWasWritten || !now.equals(first());
        firstWasWritten = false;
        first = now.orElse(null);
        emptyBelow = now.map(Place::createRevision).orElse(revision);
        if (changed && now.isPresent()) {
            wakeWaiters(keys.firstKeys());
            tell(Optional.of(new Lead(now.get().key(), revision)));
        }
    }

    private synchronized void wakeWaiters(List<Bytes> keys) {
        keys.forEach(key -> waiters.getOrDefault(key, Set.of()).forEach(Runnable::run));
    }

    private synchronized void wakeAll() {
        waiters.values().forEach(all -> all.forEach(Runnable::run));
        tell(Optional.empty());
    }

    private synchronized void tell(Optional<Lead> lead) {
        observers.forEach(observer -> observer.accept(lead));
    }
}
