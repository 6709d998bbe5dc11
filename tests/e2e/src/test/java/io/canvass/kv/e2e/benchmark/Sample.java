package io.canvass.kv.e2e.benchmark;

import java.util.stream.DoubleStream;

/**
 * The result of one run.
 *
 * @param value in the unit of its row
 * @param p99Millis NaN if the row has none
 * @param cpuMillis of all nodes, for each call of the run; NaN until it is measured
 */
record Sample(double value, double p99Millis, int failed, double cpuMillis) {
    Sample(double value, double p99Millis, int failed) {
        this(value, p99Millis, failed, Double.NaN);
    }

    Sample withCpu(double millis) {
        return new Sample(value, p99Millis, failed, millis);
    }

    static double median(DoubleStream values) {
        return quantile(values, 0.5);
    }

    /** Interpolates between the two nearest values. */
    static double quantile(DoubleStream values, double share) {
        double[] sorted = values.sorted().toArray();
        double rank = share * (sorted.length - 1);
        double below = sorted[(int) rank];
        return below + (sorted[(int) Math.ceil(rank)] - below) * (rank % 1);
    }
}
