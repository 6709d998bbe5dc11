package io.canvass.kv.service;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * The requests that hold a part of one budget. While the budget is used up, a request that has held its part for long and
 * is waiting for its client is disconnected. Otherwise a few stalled clients could keep all others out. Thread-safe.
 */
final class Holders {
    private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

    private final Timers timers;
    private final long patienceNanos;
    private final BooleanSupplier othersWait;
    private final Map<Admitted, Long> sinceNanos = new ConcurrentHashMap<>();
    private final AtomicBoolean checking = new AtomicBoolean();

    Holders(Timers timers, Duration patience, BooleanSupplier othersWait) {
        this.timers = timers;
        this.patienceNanos = patience.toNanos();
        this.othersWait = othersWait;
    }

    void add(Admitted request) {
        sinceNanos.put(request, System.nanoTime());
    }

    void remove(Admitted request) {
        sinceNanos.remove(request);
    }

    /** Reports that a request did not get its part at once. */
    void shortage() {
        if (checking.compareAndSet(false, true)) {
            Future<?> _ = timers.after(CHECK_NANOS, this::check);
        }
    }

    private void check() {
        checking.set(false);
        if (othersWait.getAsBoolean()) {
            shortage();
        }
        long now = System.nanoTime();
        sinceNanos.forEach((request, since) -> {
            if (now - since > patienceNanos) {
                request.client().disconnectIfBlocked();
            }
        });
    }
}
