package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

import io.canvass.raft.runtime.Host;

/** Runs the store reads that some forwarded writes need before they are proposed. Thread-safe. */
final class ForwardReaders implements Executor {
    /**
     * Not virtual threads, which would wait behind this node's own clients until the write times out with an unknown outcome.
     * The limit on unanswered requests bounds each stream's part of the queue.
     */
    private final ExecutorService threads;

    private final LongSupplier listened;
    private final Map<Thread, Long> startedNanos = new ConcurrentHashMap<>();

    /** @param listened times the reads, so that the disk is not blamed for a pause of the process */
    ForwardReaders(Host host, LongSupplier listened) {
        this.listened = listened;
        AtomicInteger count = new AtomicInteger();
        threads = Executors.newFixedThreadPool(4, task -> host.newThread("kv-forwarded-" + count.incrementAndGet(), task));
    }

    @Override
    public void execute(Runnable read) {
        threads.execute(() -> {
            startedNanos.put(Thread.currentThread(), listened.getAsLong());
            try {
                read.run();
            } finally {
                startedNanos.remove(Thread.currentThread());
            }
        });
    }

    void close() {
        threads.shutdown();
    }

    /** The age of the oldest running read; zero if there is none. */
    Duration oldest() {
        long now = listened.getAsLong();
        return Duration.ofNanos(startedNanos.values().stream().mapToLong(started -> now - started).reduce(0, Math::max));
    }
}
