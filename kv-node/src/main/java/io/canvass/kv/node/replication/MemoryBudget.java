package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.raft.runtime.Host;

/** A number of bytes that requests reserve and release. Thread-safe. */
public class MemoryBudget {
    private static final long LEAST_BYTES = 1 << 20;
    private static final int UNIT_BYTES = 1024;

    /** The empty reservation, for a write whose result has no values. */
    static final Hold NOTHING = new Hold(new Semaphore(0), 0);

    private final Host host;
    private final int units;
    /** Fair, so that small results cannot starve a large one. */
    private final Semaphore free;

    public MemoryBudget(Host host, long maxBytes) {
        this.host = host;
        units = (int) Math.min(Math.max(maxBytes, LEAST_BYTES) / UNIT_BYTES, Integer.MAX_VALUE / 2);
        free = new Semaphore(units, true);
    }

    /** One reservation. Closing it again does nothing. */
    public static final class Hold implements AutoCloseable {
        private final Semaphore from;
        private final AtomicInteger held;

        private Hold(Semaphore from, int held) {
            this.from = from;
            this.held = new AtomicInteger(held);
        }

        @Override
        public void close() {
            from.release(held.getAndSet(0));
        }
    }

    /** The bytes that are reserved now. */
    public long usedBytes() {
        return (long) (units - free.availablePermits()) * UNIT_BYTES;
    }

    public boolean hasWaiters() {
        return free.hasQueuedThreads();
    }

    /** The limit for all reservations together. */
    public long maxBytes() {
        return (long) units * UNIT_BYTES;
    }

    /**
     * Reserves the difference between two sizes. Both are cut to the limit, so a caller never waits for its own memory.
     * Returns empty if the memory is not available in time.
     */
    public Optional<Hold> reserveMore(long heldBytes, long bytes, Duration timeout) throws InterruptedException {
        int needed = units(bytes) - units(heldBytes);
        return needed == 0 || host.tryAcquire(free, needed, timeout.toNanos())
                ? Optional.of(new Hold(free, needed))
                : Optional.empty();
    }

    /** Empty if there is not enough memory now. */
    Optional<Hold> reserveNow(long bytes) {
        int needed = units(bytes);
        return needed == 0 || free.tryAcquire(needed) ? Optional.of(new Hold(free, needed)) : Optional.empty();
    }

    private int units(long bytes) {
        return (int) Math.min((bytes + UNIT_BYTES - 1) / UNIT_BYTES, units);
    }
}
