package io.canvass.kv.lease;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.LeaseChange;
import io.canvass.kv.store.StoreObserver;
import io.canvass.kv.store.StoreState;

/**
 * Wakes requests that are waiting for a lock or election when its queue changes. They must then read the queue
 * themselves. Thread-safe.
 */
public final class QueueWatch implements StoreObserver {
    private final Duration maxWait;
    private final int maxWaiting;
    private final Map<Change.Lock, Set<Waiting>> waiting = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();

    /**
     * @param maxWait the longest time that a request may wait
     * @param maxWaiting maximum number of waiting requests
     */
    public QueueWatch(Duration maxWait, int maxWaiting) {
        this.maxWait = maxWait;
        this.maxWaiting = maxWaiting;
    }

    public Duration maxWait() {
        return maxWait;
    }

    public int maxWaiting() {
        return maxWaiting;
    }

    public int count() {
        return count.get();
    }

    /**
     * Registers a waiter, or returns empty if there are too many. Read the queue after this call, so that no change is
     * missed, and close the result when done.
     */
    public Optional<Waiting> enter(Change.Lock queue) {
        if (count.incrementAndGet() > maxWaiting) {
            count.decrementAndGet();
            return Optional.empty();
        }
        Waiting entered = new Waiting(queue);
        waiting.compute(queue, (_, others) -> {
            Set<Waiting> all = others == null ? ConcurrentHashMap.newKeySet() : others;
            all.add(entered);
            return all;
        });
        return Optional.of(entered);
    }

    @Override
    public void applied(StoreState state, List<LeaseChange> leaseChanges) {
        // Queue changes arrive through queuesChanged.
    }

    @Override
    public void queuesChanged(List<Change.Lock> locks) {
        locks.forEach(lock -> waiting.getOrDefault(lock, Set.of()).forEach(Waiting::wake));
    }

    @Override
    public void installed(StoreState state) {
        wakeAll();
    }

    public void wakeAll() {
        waiting.values().forEach(all -> all.forEach(Waiting::wake));
    }

    /** One waiting request, used by one thread. */
    public final class Waiting implements AutoCloseable {
        private final Change.Lock queue;
        private final Semaphore changes = new Semaphore(0);

        private Waiting(Change.Lock queue) {
            this.queue = queue;
        }

        private void wake() {
            changes.release();
        }

        /** Waits for a wakeup or the timeout. Returns immediately if there was a wakeup since the last call. */
        public void await(long nanos) throws InterruptedException {
            if (changes.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
                changes.drainPermits();
            }
        }

        @Override
        public void close() {
            waiting.computeIfPresent(queue, (_, all) -> {
                all.remove(this);
                return all.isEmpty() ? null : all;
            });
            count.decrementAndGet();
        }
    }
}
