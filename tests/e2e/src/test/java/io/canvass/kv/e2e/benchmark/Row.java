package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * One line of the results.
 *
 * @param floor the best value that the network and the disk allow, or NaN
 * @param sample which of the run's samples belongs to this row
 */
record Row(String name, String title, Unit unit, double floor, Run run, int sample) {
    /** Rows that have the same instance share their runs. */
    interface Run {
        List<Sample> on(Store store, Duration length) throws InterruptedException;
    }

    /** A run that lasts until its work is done, and that has no warm-up. */
    interface Job extends Run {}

    Row ofSecondSample() {
        return new Row(name, title, unit, floor, run, 1);
    }

    enum Unit {
        MILLIS(" ms"),
        SECONDS(" s"),
        PER_SECOND("/s"),
        MEGABYTES(" MB");

        private final String suffix;

        Unit(String suffix) {
            this.suffix = suffix;
        }

        String format(double value) {
            return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, value < 10 ? "%.1f%s" : "%,.0f%s", value, suffix);
        }

        /** Converts a ratio of Canvass to the other store so that above 1, Canvass is ahead. */
        double lead(double ratio) {
            return this == PER_SECOND ? ratio : 1 / ratio;
        }
    }
}
