package io.canvass.kv.watch;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.StoredValue;

/** A reference-counted revision, whose memory is counted once however many buffers hold it. Thread-safe. */
final class SharedRevision {
    /** Estimated heap overhead per change, in bytes. */
    static final int OVERHEAD_BYTES = 200;

    private final RevisionChanges changes;
    private final long bytes;
    private final AtomicLong total;
    private final AtomicInteger holders = new AtomicInteger();

    /** @param total the shared counter of bytes held in all buffers */
    SharedRevision(RevisionChanges changes, AtomicLong total) {
        this.changes = changes;
        this.bytes = bytesOf(changes.changes());
        this.total = total;
    }

    long revision() {
        return changes.revision();
    }

    List<Change> changes() {
        return changes.changes();
    }

    long bytes() {
        return bytes;
    }

    boolean isComplete() {
        return changes.complete();
    }

    void hold() {
        if (holders.getAndIncrement() == 0) {
            total.addAndGet(bytes);
        }
    }

    void release() {
        if (holders.decrementAndGet() == 0) {
            total.addAndGet(-bytes);
        }
    }

    static long bytesOf(List<Change> changes) {
        long bytes = OVERHEAD_BYTES;
        for (Change change : changes) {
            bytes += OVERHEAD_BYTES + bytesOf(change);
        }
        return bytes;
    }

    /** The size of the keys and values. */
    static long bytesOf(Change change) {
        return switch (change) {
            case Change.Put put -> bytesOf(put.entry()) + put.previous().map(SharedRevision::bytesOf).orElse(0L);
            case Change.Delete delete -> delete.key().size() + delete.previous().map(SharedRevision::bytesOf).orElse(0L);
            case Change.Lock lock -> lock.name().size();
        };
    }

    private static long bytesOf(StoredValue entry) {
        return (long) entry.key().size() + entry.value().size();
    }
}
