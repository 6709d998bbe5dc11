package io.canvass.benchmarks.compare;

import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Order statistics and number formats. */
final class Numbers {
    private Numbers() {}

    static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    /** Uses the nearest rank, so the result is the maximum for fewer than 100 values. */
    static double p99(List<Double> values) {
        return values.stream().sorted().toList().get(Math.ceilDiv(99 * values.size(), 100) - 1);
    }

    static String whole(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%,.0f", value) : "-";
    }

    static String decimal(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : "-";
    }

    /** The median of some ratios, and their range. */
    static String timesWithRange(List<Double> ratios) {
        return times(median(ratios)) + " (" + decimal(Collections.min(ratios)) + " to " + decimal(Collections.max(ratios)) + ")";
    }

    static String times(double ratio) {
        return Double.isFinite(ratio) ? decimal(ratio) + "x" : "-";
    }
}
