package io.canvass.kv.node.maintenance.backup;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Holds one backup or download while the leader measures its link. Only {@link #hasDrained} is thread-safe. */
final class TransferPause {
    private static final long NOT_PAUSED = Long.MIN_VALUE;
    private static final long POLL_MILLIS = 20;
    /** This much passes after each of the longest waits, so that no proxy or store takes the connection for dead. */
    private static final int STEP_BYTES = 256 << 10;
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Nothing tells when a socket's buffer is empty. Linux sizes it to about two round trips, at any bandwidth. */
    private static final long BUFFER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BooleanSupplier wanted;
    private final LongSupplier nanos;
    private long passedBytes;
    private volatile long pausedNanos = NOT_PAUSED;
    private volatile boolean waiting;

    TransferPause(BooleanSupplier wanted, LongSupplier nanos) {
        this.wanted = wanted;
        this.nanos = nanos;
    }

    /** Call this before sending these bytes. Returns how long it has waited. */
    long await(int bytes) throws InterruptedException {
        passedBytes += bytes;
        if (passedBytes < STEP_BYTES) {
            return 0;
        }
        passedBytes = 0;
        if (!wanted.getAsBoolean()) {
            pausedNanos = NOT_PAUSED;
            return 0;
        }
        long begun = nanos.getAsLong();
        pausedNanos = pausedNanos == NOT_PAUSED ? begun : pausedNanos;
        waiting = true;
        try {
            while (wanted.getAsBoolean() && nanos.getAsLong() - begun < LONGEST_WAIT_NANOS) {
                Thread.sleep(POLL_MILLIS);
            }
        } finally {
            waiting = false;
        }
        return nanos.getAsLong() - begun;
    }

    /** Whether the transfer waits, and what it sent before has left this host. */
    boolean hasDrained() {
        long since = pausedNanos;
        return waiting && since != NOT_PAUSED && nanos.getAsLong() - since >= BUFFER_NANOS;
    }
}
