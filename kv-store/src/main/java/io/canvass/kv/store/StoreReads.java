package io.canvass.kv.store;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.raft.runtime.Host;

/**
 * Limits the number of concurrent store reads that requests make. Each read blocks a carrier thread while the disk hangs, and
 * requests that need no disk must still get a carrier thread. Thread-safe.
 */
final class StoreReads {
    /** If no read ends for this long, the disk has stalled. Otherwise the limit was reached by a burst, and a read waits. */
    private static final long STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private static final int MAX_WAITS = 5;

    private final Host host;
    private final Semaphore free = new Semaphore(BusyStoreException.LIMIT);
    private final Set<Long> running = new ConcurrentSkipListSet<>();
    private final AtomicLong begun = new AtomicLong();
    /** The count of begun reads at which the disk was last found stalled. */
    private volatile long stalledAt = -1;

    StoreReads(Host host) {
        this.host = host;
    }

    Set<?> inProgress() {
        return new LinkedHashSet<>(running);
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
        Long token = begun.incrementAndGet();
        try {
            running.add(token);
            return read.get();
        } finally {
            running.remove(token);
            free.release();
        }
    }

    private boolean awaitPlace() {
        try {
            for (int waits = 0; waits < MAX_WAITS && begun.get() != stalledAt; waits++) {
                long before = begun.get();
                if (host.tryAcquire(free, 1, STALL_NANOS)) {
                    return true;
                }
                if (begun.get() == before) {
                    stalledAt = before;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
