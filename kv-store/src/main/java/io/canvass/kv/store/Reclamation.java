package io.canvass.kv.store;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.runtime.Host;
import org.rocksdb.RocksDBException;

/** Deletes compacted history, on a thread that exists only while there is work. */
final class Reclamation {
    /** The time between attempts while an observer still needs the history. */
    private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

    private final Host host;
    private final ActiveDatabase active;
    private final StoreStatus status;
    private final Supplier<StoreState> published;
    private final LongSupplier needed;
    private final AtomicBoolean running = new AtomicBoolean();

    /** The highest revision up to which a step may have deleted history. It is raised before the deletion. */
    private volatile long intact;
    private volatile List<KeySpan> watched = List.of();

    /** @param needed see {@link StoreObserver#neededRevision} */
    Reclamation(
            Host host, ActiveDatabase active, StoreStatus status, Supplier<StoreState> published, LongSupplier needed) {
        this.host = host;
        this.active = active;
        this.status = status;
        this.published = published;
        this.needed = needed;
        this.intact = published.get().compactRevision();
    }

    void watched(List<KeySpan> spans) {
        watched = spans;
    }

    /** Call this for a new database, before any other thread can use it. */
    void replaced() {
        intact = published.get().compactRevision();
    }

    /** History from this revision on is complete in every view that was taken before this call. */
    long intactRevision() {
        return intact;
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
            host.newThread("state-reclaimer", this::run).start();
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
                if (intact < published.get().compactRevision()) {
                    host.parkNanos(RETRY_NANOS);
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
            // Read the state first: an observer that begins after this needs nothing older than that state.
            StoreState state = published.get();
            intact = Math.max(intact, Math.min(state.compactRevision(), needed.getAsLong()));
            boolean more = Reclaimer.step(database, new StoreState(
                    state.appliedIndex(), state.appliedEpoch(), state.revision(), intact, state.keyCount(), state.stateHash()), watched);
            if (!more && intact == state.compactRevision()) {
                database.upkeep().wake();
            }
            return more;
        } catch (RocksDBException e) {
            throw status.failed("Compacted history could not be removed", e);
        }
    }
}
