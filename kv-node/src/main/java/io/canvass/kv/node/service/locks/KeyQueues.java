package io.canvass.kv.node.service.locks;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.streams.Watches;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.node.watch.WatchRefusedException;
import io.canvass.kv.store.KvQueries;
import io.canvass.raft.core.Bytes;

/** Keeps one {@link KeyQueue} for each prefix that a request on this node waits for. Thread-safe. */
public final class KeyQueues {
    private final KvQueries queries;
    private final WatchHub hub;
    private final Watches watches;
    private final GuardedScheduler timers;

    /** Guarded by this. */
    private final Map<Bytes, KeyQueue> open = new HashMap<>();

    public KeyQueues(GuardedQueries queries, WatchHub hub, Watches watches, GuardedScheduler timers) {
        this.queries = queries.unguarded();
        this.hub = hub;
        this.watches = watches;
        this.timers = timers;
    }

    /** Adds a waiter until the current request is closed. Read the key afterwards, so that no deletion is missed. */
    KeyQueue await(Bytes prefix, Bytes key, Runnable wake) {
        return join(prefix, queue -> queue.addWaiter(key, wake), queue -> queue.removeWaiter(key, wake));
    }

    /** Adds an observer until the current request is closed. Read the first key afterwards. */
    KeyQueue observe(Bytes prefix, Consumer<Optional<KeyQueue.Lead>> observer) {
        return join(prefix, queue -> queue.addObserver(observer), queue -> queue.removeObserver(observer));
    }

    /** Throws if the queue no longer follows its prefix. */
    void requireFollowing(KeyQueue queue) {
        Optional<RuntimeException> failure = queue.failure();
        if (failure.isPresent()) {
            throw failure.get() instanceof WatchRefusedException refused ? watches.refusal(refused) : failure.get();
        }
    }

    private KeyQueue join(Bytes prefix, Consumer<KeyQueue> add, Consumer<KeyQueue> remove) {
        KeyQueue queue = enter(prefix, add);
        Admitted.current().orElseThrow().onClose(() -> leave(prefix, queue, remove));
        return queue;
    }

    private synchronized KeyQueue enter(Bytes prefix, Consumer<KeyQueue> add) {
        KeyQueue queue = open.get(prefix);
        if (queue == null || queue.failure().isPresent()) {
            queue = new KeyQueue(prefix, queries, hub, timers);
            open.put(prefix, queue);
            queue.wake();
        }
        add.accept(queue);
        return queue;
    }

    private synchronized void leave(Bytes prefix, KeyQueue queue, Consumer<KeyQueue> remove) {
        remove.accept(queue);
        if (queue.isUnused()) {
            open.remove(prefix, queue);
            queue.close();
        }
    }
}
