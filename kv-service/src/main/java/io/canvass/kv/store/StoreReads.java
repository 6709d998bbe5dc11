package io.canvass.kv.store;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.canvass.kv.store.model.BusyStoreException;

/**
 * Limits the number of concurrent store reads that requests make. Each read blocks a carrier thread while the disk hangs, and
 * requests that need no disk must still get a carrier thread. Thread-safe.
 */
final class StoreReads {
    /** If no read ends for this long, the disk has stalled. Otherwise the limit was reached by a burst, and a read waits. */
    private static final long STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long MAX_WAIT_NANOS = Duration.ofSeconds(5).toNanos();

    private final Semaphore free = new Semaphore(BusyStoreException.LIMIT);
    private final Set<Object> running = ConcurrentHashMap.newKeySet();
    private volatile long begunNanos = System.nanoTime();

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
        if (!free.tryAcquire() && !awaitPlace()) {
            throw new BusyStoreException(BusyStoreException.LIMIT);
        }
        begunNanos = System.nanoTime();
        Object token = new Object();
        try {
            running.add(token);
            return read.get();
        } finally {
            running.remove(token);
            free.release();
        }
    }

    private boolean awaitPlace() {
        long start = System.nanoTime();
        try {
            for (long now = start; now - begunNanos < STALL_NANOS && now - start < MAX_WAIT_NANOS; now = System.nanoTime()) {
                if (free.tryAcquire(STALL_NANOS, TimeUnit.NANOSECONDS)) {
                    return true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
