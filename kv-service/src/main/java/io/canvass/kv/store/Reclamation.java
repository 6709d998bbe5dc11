package io.canvass.kv.store;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import org.rocksdb.RocksDBException;

/** Deletes compacted history and frees its disk space, on a thread that exists only while there is work. */
final class Reclamation {
    private final ActiveDatabase active;
    private final StoreStatus status;
    private final Supplier<StoreState> published;
    private final AtomicBoolean running = new AtomicBoolean();

    Reclamation(ActiveDatabase active, StoreStatus status, Supplier<StoreState> published) {
        this.active = active;
        this.status = status;
        this.published = published;
    }

    /** Starts the thread if there is work. Do not call this while holding the database lock. */
    void beginIfDue() {
        if (isDue()) {
            begin();
        }
    }

    /** Starts the thread unless it is running. Does not block. */
    void begin() {
        if (running.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("state-reclaimer").start(this::run);
        }
    }

    private boolean isDue() {
        return active.useIfOpen(database -> status.isSound() && Reclaimer.isDue(database, published.get()));
    }

    private void run() {
        do {
            try {
                while (step()) {
                    // Each step releases the database lock, so that an install or close can proceed.
                }
            } finally {
                running.set(false);
            }
            // Check for work again: a compaction applied after the last step could not start a new thread, because this one
            // was still running.
        } while (isDue() && running.compareAndSet(false, true));
    }

    /** Returns whether more work remains. */
    private boolean step() {
        try {
            return active.useIfOpen(database -> status.isSound() && status.watch(() -> step(database)));
        } catch (StoreException e) {
            // Corruption is already reported. After any other read error, stop writing to the disk too.
            status.refuseWrites(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private boolean step(Database database) {
        try {
            boolean more = Reclaimer.step(database, published.get());
            if (!more) {
                database.historySpace().freeIfWorthwhile();
            }
            return more;
        } catch (RocksDBException e) {
            throw status.failed("Compacted history could not be removed", e);
        }
    }
}
