package io.canvass.kv.node.health;

import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.storage.StorageException;

/** Measures the size of this node's data on a thread of its own, so that a hung disk blocks no report. Thread-safe. */
final class UsedSpace implements AutoCloseable {
    private static final long INTERVAL_SECONDS = 5;

    private final GuardedScheduler thread = new GuardedScheduler("kv-used-space");
    private final StorageSizes sizes;
    private volatile long bytes;

    UsedSpace(StorageSizes sizes) {
        this.sizes = sizes;
    }

    void start() {
        var _ = thread.scheduleWithFixedDelay(this::measure, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** The latest measurement. */
    long bytes() {
        return bytes;
    }

    private void measure() {
        try {
            bytes = sizes.bytes().values().stream().mapToLong(Long::longValue).sum();
        } catch (StoreException | StorageException _) {
            // A store is closed or damaged. An alarm reports that, and the last size still holds.
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
