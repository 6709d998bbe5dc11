package io.canvass.benchmarks.load;

import java.util.Map;
import java.util.TreeMap;

import org.HdrHistogram.Histogram;

/** The latencies and errors of the measured interval. Not thread-safe. */
public final class Tally {
    private static final long MAX_NANOS = 200_000_000_000L;

    private final Histogram latency = new Histogram(1_000, MAX_NANOS, 3);
    private final Map<String, Long> errors = new TreeMap<>();
    private long answered;

    /** Records a success within the measured interval. */
    public void answered(long nanos) {
        answered++;
        latency.recordValue(Math.min(nanos, MAX_NANOS));
    }

    /** Records a success that arrived after the interval. It counts for latency but not for throughput. */
    public void answeredLate(long nanos) {
        latency.recordValue(Math.min(nanos, MAX_NANOS));
    }

    /** Records a success if the request started or ended within the measured interval. */
    void answered(EventLoop.Schedule schedule, long startNanos, long now) {
        if (schedule.isMeasured(now)) {
            answered(now - startNanos);
        } else if (schedule.isMeasured(startNanos)) {
            answeredLate(now - startNanos);
        }
    }

    /** Records a failure without its latency, because fast failures would look like a fast server. */
    public void failed(String why) {
        failed(why, 1);
    }

    void failed(String why, long count) {
        errors.merge(why, count, Long::sum);
    }

    void add(Tally other) {
        latency.add(other.latency);
        other.errors.forEach((why, count) -> errors.merge(why, count, Long::sum));
        answered += other.answered;
    }

    public long answered() {
        return answered;
    }

    public Histogram latency() {
        return latency;
    }

    public Map<String, Long> errors() {
        return errors;
    }
}
