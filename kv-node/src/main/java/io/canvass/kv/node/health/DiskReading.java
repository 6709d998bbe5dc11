package io.canvass.kv.node.health;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.storage.StorageException;

/** A figure that may need the disk. While the disk hangs, callers get the last known value. Thread-safe. */
final class DiskReading<T> {

    private final Supplier<T> source;
    private final Executor thread;
    private final long patienceNanos;
    private volatile T last;

    // Guarded by this.
    private CountDownLatch finished = new CountDownLatch(0);
    private long begunNanos;

    /** @param patience how long callers wait after a read has begun. Only one read is in progress at a time */
    DiskReading(Supplier<T> source, T initial, Executor thread, Duration patience) {
        this.source = source;
        this.last = initial;
        this.thread = thread;
        this.patienceNanos = patience.toNanos();
    }

    T get() {
        CountDownLatch read;
        long leftNanos;
        synchronized (this) {
            if (finished.getCount() == 0) {
                begin();
            }
            read = finished;
            leftNanos = begunNanos + patienceNanos - System.nanoTime();
        }
        try {
            boolean _ = read.await(leftNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return last;
    }

    private void begin() {
        CountDownLatch read = new CountDownLatch(1);
        finished = read;
        begunNanos = System.nanoTime();
        try {
            thread.execute(() -> {
                try {
                    last = source.get();
                } catch (StoreException | StorageException _) {
                    // A store is closed or damaged, which an alarm reports.
                } finally {
                    read.countDown();
                }
            });
        } catch (RejectedExecutionException _) {
            // The node is stopping.
            read.countDown();
        }
    }
}
