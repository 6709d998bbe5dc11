package io.canvass.kv.e2e.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * An external resource protected by a lock. It rejects tokens below the highest one it has seen, and detects
 * overlapping holders. Thread-safe.
 */
final class FencedResource {
    private long highest;
    private String owner = "";
    /** The {@link System#nanoTime} until which the owner is guaranteed to hold the lock. */
    private long heldUntilNanos = System.nanoTime();

    private long accepted;
    private long refused;
    private final List<String> violations = new ArrayList<>();

    /**
     * Returns whether the write is accepted. Records a violation if two owners share a token, or if a new token appears
     * before the previous holder's time is up.
     *
     * @param untilNanos the {@link System#nanoTime} until which the writer is guaranteed to hold the lock; may be in
     *     the past
     */
    synchronized boolean write(long token, String writer, long untilNanos) {
        if (token < highest) {
            refused++;
            return false;
        }
        if (token == highest && !writer.equals(owner)) {
            violations.add(writer + " and " + owner + " both have token " + token);
        }
        long leftNanos = heldUntilNanos - System.nanoTime();
        if (token > highest && leftNanos > 0) {
            violations.add(writer + " has token " + token + ", but " + owner + " had token " + highest + " for another "
                    + TimeUnit.NANOSECONDS.toMillis(leftNanos) + " ms");
        }
        highest = token;
        owner = writer;
        heldUntilNanos = untilNanos;
        accepted++;
        return true;
    }

    /** Call this before releasing the lock. */
    synchronized void release(long token) {
        if (token == highest) {
            heldUntilNanos = System.nanoTime();
        }
    }

    synchronized long accepted() {
        return accepted;
    }

    synchronized long refused() {
        return refused;
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
