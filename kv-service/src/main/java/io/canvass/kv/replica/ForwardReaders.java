package io.canvass.kv.replica;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Runs the store reads that some forwarded writes need before they are proposed. Thread-safe. */
final class ForwardReaders implements Executor {
    /**
     * Not virtual threads, which would wait behind this node's own clients until the write times out with an unknown outcome.
     * The limit on unanswered requests bounds each stream's part of the queue.
     */
    private static final Executor THREADS =
            Executors.newFixedThreadPool(4, Thread.ofPlatform().name("kv-forwarded-", 1).daemon(true).factory());

    private final Map<Thread, Long> startedNanos = new ConcurrentHashMap<>();

    @Override
    public void execute(Runnable read) {
        THREADS.execute(() -> {
            startedNanos.put(Thread.currentThread(), System.nanoTime());
            try {
                read.run();
            } finally {
                startedNanos.remove(Thread.currentThread());
            }
        });
    }

    /** The age of the oldest running read; zero if there is none. */
    Duration oldest() {
        long now = System.nanoTime();
        return Duration.ofNanos(startedNanos.values().stream().mapToLong(started -> now - started).reduce(0, Math::max));
    }
}
