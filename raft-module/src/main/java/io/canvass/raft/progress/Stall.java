package io.canvass.raft.progress;

/** Measures how long a position has stayed the same although it should advance. */
final class Stall {
    private static final long NONE = -1;

    private long position = NONE;
    private long sinceNanos;

    /** Returns the length of the stall so far, or 0 if the position has moved or reached its target. */
    long observe(long reached, long target, long now) {
        long waitsAt = reached < target ? reached : NONE;
        if (waitsAt == NONE || waitsAt != position) {
            position = waitsAt;
            sinceNanos = now;
        }
        return now - sinceNanos;
    }
}
