package io.canvass.kv.node.maintenance.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Finds a revision that this node had a given time ago, from samples in memory. The store samples only on writes, and
 * not at all in format 1. Not thread-safe.
 */
final class AgedRevision {
    /** The number of samples to keep, spread evenly over the age. */
    private static final int MOST_SEEN = 1000;

    private final long ageNanos;

    /** The samples that are too young, oldest first. */
    private final Deque<Seen> seen = new ArrayDeque<>();

    private long revision;

    private record Seen(long nanos, long revision) {}

    AgedRevision(long ageMillis) {
        ageNanos = TimeUnit.MILLISECONDS.toNanos(ageMillis);
    }

    /** Takes a sample, if one is due. */
    void look(long nowNanos, long current) {
        if (seen.isEmpty() || nowNanos - seen.getLast().nanos() >= ageNanos / MOST_SEEN) {
            seen.addLast(new Seen(nowNanos, current));
        }
        while (!seen.isEmpty() && nowNanos - seen.getFirst().nanos() >= ageNanos) {
            revision = seen.removeFirst().revision();
        }
    }

    /** 0 until a sample is old enough. */
    long revision() {
        return revision;
    }
}
