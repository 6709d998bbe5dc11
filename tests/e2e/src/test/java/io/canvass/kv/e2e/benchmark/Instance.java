package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * One application of a {@link Fleet}, with a client of its own. It watches the configuration, and registers a key whose
 * value is the version that it has seen. Every tenth holds a lock. A subclass speaks the store's protocol.
 */
abstract class Instance {
    static final String CONFIGURATION = "fleet/configuration";
    static final String KEYS = "fleet/instances/";
    static final int PER_LOCK = 10;
    /** The default of the Java client. */
    static final Duration CALL_LIMIT = Duration.ofSeconds(10);

    // The events. Each version that an instance has reported is an event too.
    static final String STARTED = "started";
    static final String LOCKED = "locked";
    static final String LOCK_LOST = "lost a lock";
    static final String FAILED = "failed: ";

    final String key;
    final String lock;
    final Duration ttl;

    private final int number;
    private final Consumer<String> events;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final BlockingQueue<String> unreported = new LinkedBlockingQueue<>();
    private final AtomicReference<String> version = new AtomicReference<>("");

    interface Step {
        void run() throws Exception;
    }

    Instance(int number, Duration ttl, Consumer<String> events) {
        this.number = number;
        this.key = KEYS + number;
        this.lock = "leader-" + number;
        this.ttl = ttl;
        this.events = events;
    }

    /** Begins to watch. Each value of the configuration goes to {@link #saw}. */
    abstract void watch() throws Exception;

    /** Writes the key. The first call also begins to keep it in the store. */
    abstract void report(String value) throws Exception;

    /** Acquires the lock, and renews it until the result completes. */
    abstract CompletableFuture<?> acquire() throws Exception;

    abstract void disconnect();

    final void start() {
        inBackground(() -> {
            repeat(this::watch);
            reportNext();
            events.accept(STARTED);
            if (number % PER_LOCK == 0) {
                forever(this::holdLock);
            }
            forever(this::reportNext);
        });
    }

    private void reportNext() throws InterruptedException {
        String next = unreported.take();
        repeat(() -> report(next));
        events.accept(next);
    }

    private void holdLock() throws Exception {
        CompletableFuture<?> lost = acquire();
        events.accept(LOCKED);
        lost.get();
        events.accept(LOCK_LOST);
    }

    final void saw(String value) {
        if (!version.getAndSet(value).equals(value)) {
            unreported.add(value);
        }
    }

    final String version() {
        return version.get();
    }

    /** Renews something, and ends when the store refuses or when no renewal has succeeded for the given time. */
    final CompletableFuture<?> renewEvery(Duration interval, Duration patience, Callable<Boolean> renew) {
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        inBackground(() -> {
            long sentNanos = System.nanoTime();
            while (!lost.isDone()) {
                Thread.sleep(interval.minusNanos(System.nanoTime() - sentNanos));
                long deadlineNanos = sentNanos + patience.toNanos();
                sentNanos = System.nanoTime();
                repeat(() -> {
                    if (System.nanoTime() > deadlineNanos || !renew.call() || System.nanoTime() > deadlineNanos) {
                        lost.complete(true);
                    }
                });
            }
        });
        return lost;
    }

    final void forever(Step step) {
        inBackground(() -> {
            while (!threads.isShutdown()) {
                repeat(step);
            }
        });
    }

    final void inBackground(Step step) {
        Future<?> _ = threads.submit(() -> {
            step.run();
            return true;
        });
    }

    /** Runs the step until it succeeds. */
    final void repeat(Step step) throws InterruptedException {
        while (!threads.isShutdown()) {
            try {
                step.run();
                return;
            } catch (Exception e) {
                if (!threads.isShutdown()) {
                    failed(e);
                    Thread.sleep(ThreadLocalRandom.current().nextLong(100, 500));
                }
            }
        }
        throw new CancellationException();
    }

    final void failed(Exception failure) {
        events.accept(FAILED + failure.toString().lines().findFirst().orElseThrow());
    }

    final void close() {
        threads.shutdownNow();
        disconnect();
    }
}
