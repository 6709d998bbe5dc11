package io.canvass.kv.store;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Runs {@link Reclaimer} steps on a thread that exists only while there is work. */
final class Reclamation {
    private final BooleanSupplier step;
    private final BooleanSupplier isDue;
    private final AtomicBoolean running = new AtomicBoolean();

    /**
     * @param step does a bounded amount of work and returns whether more remains
     * @param isDue whether there is any work
     */
    Reclamation(BooleanSupplier step, BooleanSupplier isDue) {
        this.step = step;
        this.isDue = isDue;
    }

    /** Starts the thread if there is work. Do not call this while holding the database lock. */
    void beginIfDue() {
        if (isDue.getAsBoolean()) {
            begin();
        }
    }

    /** Starts the thread unless it is running. Does not block. */
    void begin() {
        if (running.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("state-reclaimer").start(this::run);
        }
    }

    private void run() {
        do {
            try {
                while (step.getAsBoolean()) {
                    // Each step releases the database lock, so that an install or close can proceed.
                }
            } finally {
                running.set(false);
            }
            // Check for work again: a compaction applied after the last step could not start a new thread, because this one
            // was still running.
        } while (isDue.getAsBoolean() && running.compareAndSet(false, true));
    }
}
