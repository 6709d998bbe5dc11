package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * One line of the results.
 *
 * @param floor the best value that the network and the disk allow, or NaN
 * @param sample selects this row's part of a run
 * @param fullLoads they warm the code of the run faster than the run itself would
 * @param whole the row of which this one is a percentage
 */
record Row(
        String name,
        String title,
        Unit unit,
        double floor,
        Run run,
        Function<List<Sample>, Sample> sample,
        List<Run> fullLoads,
        Optional<Row> whole) {
    Row(String name, String title, Unit unit, double floor, Run run, Run... fullLoads) {
        this(name, title, unit, floor, run, List::getFirst, List.of(fullLoads), Optional.empty());
    }

    /** Rows that have the same instance share their runs. */
    interface Run {
        List<Sample> on(Store store, Duration length) throws InterruptedException;
    }

    /** A run that lasts until its work is done. Only the full loads warm its code. */
    interface Job extends Run {}

    /** A job on nodes that it has just started. */
    interface Cold extends Job {}

    Row ofSample(int index) {
        return new Row(name, title, unit, floor, run, samples -> samples.get(index), fullLoads, whole);
    }

    Row ofP99() {
        Function<List<Sample>, Sample> p99 = sample.andThen(all -> new Sample(all.p99Millis(), Double.NaN, all.failed()));
        return new Row(name, title, Unit.MILLIS, floor, run, p99, fullLoads, whole);
    }

    Row asShareOf(Row other) {
        return new Row(name, title, Unit.PERCENT, floor, run, sample, fullLoads, Optional.of(other));
    }

    enum Unit {
        MILLIS(" ms"),
        SECONDS(" s"),
        PER_SECOND("/s"),
        PERCENT("%"),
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
            return this == PER_SECOND || this == PERCENT ? ratio : 1 / ratio;
        }
    }
}
