package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.canvass.kv.node.support.tasks.GuardedScheduler;

/**
 * The requests that hold a part of one budget. While others wait for the budget, a holder whose client has stalled is
 * disconnected. Otherwise a few stalled clients could keep all others out. Thread-safe.
 */
final class Holders {
    private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();
    /** A client that needs longer for one body, line, page or event counts as stalled even if a few bytes still move. */
    private static final Duration SLOWEST = Duration.ofSeconds(10);

    private final GuardedScheduler timers;
    private final Duration patience;
    private final BooleanSupplier usedUp;
    private final Set<Admitted> requests = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile long shortageNanos;

    /** @param patience how long a client may neither send nor read */
    Holders(GuardedScheduler timers, Duration patience, BooleanSupplier usedUp) {
        this.timers = timers;
        this.patience = patience;
        this.usedUp = usedUp;
    }

    void add(Admitted request) {
        request.madeProgress();
        requests.add(request);
    }

    void remove(Admitted request) {
        requests.remove(request);
    }

    /** Reports that a request did not get its part at once. */
    void shortage() {
        shortageNanos = timers.host().nanoTime();
        checkSoon();
    }

    private void checkSoon() {
        if (checking.compareAndSet(false, true)) {
            Future<?> _ = timers.after(CHECK_NANOS, this::check);
        }
    }

    private void check() {
        checking.set(false);
        if (!usedUp.getAsBoolean()) {
            // The request that reported the shortage may not have joined the queue yet.
            if (timers.host().nanoTime() - shortageNanos < SLOWEST.toNanos()) {
                checkSoon();
            }
            return;
        }
        shortage();
        for (Admitted request : requests) {
            Duration busy = request.sinceProgress();
            if (busy.compareTo(patience) > 0) {
                request.client().disconnectIfBlocked(busy.compareTo(SLOWEST) > 0 ? Duration.ZERO : patience);
            }
        }
    }
}
