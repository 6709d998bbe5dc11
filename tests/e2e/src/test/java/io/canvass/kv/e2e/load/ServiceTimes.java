package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** The times of acknowledged writes, and what they say about a fault. All times are those of {@link System#nanoTime}. Thread-safe. */
public final class ServiceTimes {
    private static final long WINDOW_NANOS = Duration.ofMillis(100).toNanos();
    private static final long CALM_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MARGIN_NANOS = Duration.ofMillis(25).toNanos();

    private record Write(String node, long dueNanos, long answeredNanos) {}

    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();

    /** @param dueNanos when the write should have been sent, so that waits in the client count too */
    void add(String node, long dueNanos, long answeredNanos) {
        writes.add(new Write(node, dueNanos, answeredNanos));
    }

    /** The longest part of this period in which one of the nodes acknowledged no write. */
    public Duration longestPause(long fromNanos, long toNanos) {
        long longest = 0;
        for (List<Write> ofNode : writes.stream().collect(Collectors.groupingBy(Write::node)).values()) {
            long last = fromNanos;
            for (long answered : ofNode.stream().mapToLong(write -> Math.clamp(write.answeredNanos(), fromNanos, toNanos)).sorted().toArray()) {
                longest = Math.max(longest, answered - last);
                last = answered;
            }
            longest = Math.max(longest, toNanos - last);
        }
        return Duration.ofNanos(longest);
    }

    /** The median time of the writes that were due in this period. Empty if none was acknowledged. */
    public Optional<Duration> median(long fromNanos, long toNanos) {
        long[] nanos = writes.stream()
                .filter(write -> write.dueNanos() >= fromNanos && write.dueNanos() < toNanos)
                .mapToLong(write -> write.answeredNanos() - write.dueNanos())
                .sorted()
                .toArray();
        return nanos.length == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(nanos[nanos.length / 2]));
    }

    /**
     * The time from a fault until service is normal: for a second, the median write of each 100 ms takes at most twice as long as
     * before the fault, plus 25 ms. Empty if that does not happen.
     *
     * @param reactedNanos when the cluster had reacted. A fault may take time to show, so a second that ends earlier does not count
     */
    public Optional<Duration> untilNormal(long faultNanos, long reactedNanos, long endNanos) {
        long limitNanos = 2 * median(faultNanos - CALM_NANOS, faultNanos).orElse(Duration.ZERO).toNanos() + MARGIN_NANOS;
        long calmSince = faultNanos;
        for (long end = faultNanos + WINDOW_NANOS; end <= endNanos; end += WINDOW_NANOS) {
            if (median(end - WINDOW_NANOS, end).filter(time -> time.toNanos() <= limitNanos).isEmpty()) {
                calmSince = end;
            } else if (end - calmSince >= CALM_NANOS && end >= reactedNanos) {
                return Optional.of(Duration.ofNanos(calmSince - faultNanos));
            }
        }
        return Optional.empty();
    }
}
