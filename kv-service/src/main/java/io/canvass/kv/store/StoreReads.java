package io.canvass.kv.store;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

import io.canvass.kv.store.model.BusyStoreException;

/**
 * Limits the number of concurrent store reads that requests make. Each read blocks a carrier thread while the disk hangs, and
 * requests that need no disk must still get a carrier thread. Thread-safe.
 */
final class StoreReads {
    private final Semaphore free = new Semaphore(BusyStoreException.LIMIT);
    private final Set<Object> running = ConcurrentHashMap.newKeySet();

    Set<?> inProgress() {
        return Set.copyOf(running);
    }

    /**
     * Limits only virtual threads, which serve requests. The node's own threads are exempt.
     *
     * @throws BusyStoreException if too many reads are in progress
     */
    <T> T run(Supplier<T> read) {
        if (!Thread.currentThread().isVirtual()) {
            return read.get();
        }
        if (!free.tryAcquire()) {
            throw new BusyStoreException(BusyStoreException.LIMIT);
        }
        Object token = new Object();
        try {
            running.add(token);
            return read.get();
        } finally {
            running.remove(token);
            free.release();
        }
    }
}
