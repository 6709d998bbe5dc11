package io.canvass.raft.progress;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/** The recent values of one measurement. Not thread-safe. */
final class Samples {
    private static final int MAX_SAMPLES = 64;

    private record Sample(long value, long atNanos) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private final long windowNanos;
    private long expired;

    Samples(long windowNanos) {
        this.windowNanos = windowNanos;
    }

    void add(long value, long now) {
        if (samples.size() == MAX_SAMPLES) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(value, now));
    }

    Latency latency(long now) {
        expire(now);
        long[] values = new long[samples.size()];
        int count = 0;
        for (Sample sample : samples) {
            values[count++] = sample.value();
        }
        Arrays.sort(values);
        return count == 0 ? Latency.UNKNOWN : new Latency(values[0], values[(count - 1) / 2]);
    }

    /** Call this right after {@link #add}. */
    private long oldest(long now) {
        expire(now);
        return samples.getFirst().value();
    }

    /** The first value from this time on. Call this right after {@link #add}. */
    long firstSince(long atNanos) {
        return samples.stream().filter(sample -> sample.atNanos() >= atNanos).findFirst().orElseThrow().value();
    }

    /** The last value that is older than this age, or 0. The age must not exceed the window. */
    long olderThan(long ageNanos, long now) {
        expire(now);
        return samples.stream()
                .takeWhile(sample -> now - sample.atNanos() > ageNanos)
                .mapToLong(Sample::value)
                .reduce(expired, (_, later) -> later);
    }

    /** How fast the value has grown, per thousand nanoseconds. Call this right after {@link #add}. */
    long growthPermille(long now) {
        long growth = samples.getLast().value() - oldest(now);
        // Over a short time, a process can exceed its CPU limit.
        return growth * 1000 / Math.max(windowNanos / 2, now - samples.getFirst().atNanos());
    }

    private void expire(long now) {
        while (!samples.isEmpty() && now - samples.getFirst().atNanos() > windowNanos) {
            expired = samples.removeFirst().value();
        }
    }
}
