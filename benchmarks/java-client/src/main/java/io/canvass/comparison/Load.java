package io.canvass.comparison;

import java.time.Duration;
import java.util.List;

/** Sends requests with one kind of client. */
interface Load {
    int KEYS = 1000;
    String VALUE = "v".repeat(256);

    enum Operation { PUT, GET }

    record Result(double perSecond, double p99Millis) {
        static Result of(List<Long> latencyNanos, long elapsedNanos) {
            long[] sorted = latencyNanos.stream().mapToLong(Long::longValue).sorted().toArray();
            return new Result(sorted.length * 1e9 / elapsedNanos, sorted[(int) Math.ceil(sorted.length * 0.99) - 1] / 1e6);
        }
    }

    Result run(Operation operation, int callers, Duration time) throws Exception;
}
