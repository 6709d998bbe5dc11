package io.canvass.kv.e2e.benchmark;

import java.util.Arrays;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

import org.jspecify.annotations.Nullable;

/** The outcomes of one {@link Load}. It gives one sample, and none if an answer was wrong. */
final class Tally {
    private final long startNanos;
    private final DoubleStream.Builder millis = DoubleStream.builder();
    private long lastAnswerNanos;
    private long longestPauseNanos;
    private int failed;
    private @Nullable AssertionError wrong;

    Tally(long startNanos) {
        this.startNanos = startNanos;
        lastAnswerNanos = startNanos;
    }

    /** Cheaper than AssertJ, which would run for each call. */
    static void check(boolean isRight, Object answer) {
        if (!isRight) {
            throw new AssertionError("Wrong answer: " + answer);
        }
    }

    void answered(long dueNanos, long nowNanos) {
        millis.add((nowNanos - dueNanos) / 1e6);
        longestPauseNanos = Math.max(longestPauseNanos, nowNanos - lastAnswerNanos);
        lastAnswerNanos = nowNanos;
    }

    void failed(Throwable error) {
        if (error instanceof AssertionError found) {
            wrong = found;
        } else if (failed++ == 0) {
            System.out.println("         The first failed call: " + error);
        }
    }

    Sample latency() {
        return sample(times -> Sample.median(Arrays.stream(times)));
    }

    Sample rate() {
        return sample(times -> times.length * 1e9 / (lastAnswerNanos - startNanos));
    }

    /** It has no p99, which would leave out the failed calls. */
    Sample longestPause() {
        return new Sample(longestPauseNanos / 1e6, Double.NaN, latency().failed());
    }

    private Sample sample(ToDoubleFunction<double[]> value) {
        double[] times = millis.build().toArray();
        if (wrong != null) {
            throw wrong;
        }
        if (times.length == 0) {
            throw new IllegalStateException("No call succeeded");
        }
        return new Sample(value.applyAsDouble(times), Sample.quantile(Arrays.stream(times), 0.99), failed);
    }
}
