package io.canvass.raft.runtime;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.canvass.raft.core.Entry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock for the timestamps of log entries. State machines use the timestamps to measure ages, so a leader with a
 * wrong wall clock must not make the time jump. The clock continues from the last entry at the rate of the monotonic
 * clock. It moves towards the wall clock by at most an eighth of the elapsed time.
 *
 * <p>A period measured in log time therefore ends early by at most a ninth of its length, and log time never stops.
 * After the whole cluster was down, log time lags by the downtime and catches up slowly. Not thread-safe.
 */
final class EntryClock {
    /**
     * A log timestamp and when it was observed.
     *
     * @param millis the timestamp in milliseconds since 1970; 0 if there is none
     * @param atNanos the monotonic time of the observation
     */
    record Seen(long millis, long atNanos) {}

    private static final long CORRECTION = 8;
    private static final long REPORTED_MICROS = TimeUnit.MINUTES.toMicros(10);
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final Logger LOG = LoggerFactory.getLogger(EntryClock.class);

    private final Host host;
    private final Supplier<Seen> applied;
    private long lastMicros;
    private long lastNanos;
    private boolean reported;
    private long reportedNanos;

    /** @param applied supplies the timestamp of the last entry applied on this replica */
    EntryClock(Host host, Supplier<Seen> applied) {
        this.host = host;
        this.applied = applied;
    }

    /**
     * Continues from the last of these entries that has a timestamp. Another leader's time may have run slower than this clock, and
     * this replica can become the leader before it has applied that leader's entries.
     */
    void appended(List<Entry> entries) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            long millis = entries.get(i).timestampMillis();
            if (millis > 0) {
                // This clock's own timestamp keeps its fraction of a millisecond.
                if (millis != TimeUnit.MICROSECONDS.toMillis(lastMicros)) {
                    stamp(TimeUnit.MILLISECONDS.toMicros(millis), host.nanoTime());
                }
                return;
            }
        }
    }

    /** Returns the timestamp for an entry proposed now. */
    long millis() {
        // Read this before the clock, so that the observation cannot be in the future.
        Seen seen = applied.get();
        long now = host.nanoTime();
        long wall = TimeUnit.MILLISECONDS.toMicros(host.currentTimeMillis());
        if (lastMicros == 0 && seen.millis() == 0) {
            // The cluster's first command has no earlier timestamp to continue from.
            return stamp(wall, now);
        }
        if (TimeUnit.MILLISECONDS.toMicros(seen.millis()) > lastMicros) {
            // The entry was in a snapshot, or in the log at startup.
            stamp(TimeUnit.MILLISECONDS.toMicros(seen.millis()), seen.atNanos());
        }
        long elapsed = micros(now - lastNanos);
        long expected = lastMicros + elapsed;
        long correction = elapsed / CORRECTION;
        if (Math.abs(wall - expected) > REPORTED_MICROS + correction) {
            report(wall - expected, now);
        }
        return stamp(Math.clamp(wall, expected - correction, expected + correction), now);
    }

    private long stamp(long micros, long now) {
        lastMicros = micros;
        lastNanos = now;
        return TimeUnit.MICROSECONDS.toMillis(micros);
    }

    private static long micros(long nanos) {
        return TimeUnit.NANOSECONDS.toMicros(nanos);
    }

    private void report(long aheadMicros, long now) {
        if (reported && now - reportedNanos < REPORT_INTERVAL_NANOS) {
            return;
        }
        reported = true;
        reportedNanos = now;
        LOG.warn(
                "This node's wall clock is {} {} the timestamps in the Raft log. The timestamps of new entries will slowly"
                        + " converge on the wall clock. This is normal after the whole cluster was stopped or suspended."
                        + " Otherwise check the clocks of all nodes",
                Duration.ofSeconds(TimeUnit.MICROSECONDS.toSeconds(Math.abs(aheadMicros))),
                aheadMicros > 0 ? "ahead of" : "behind");
    }
}
