package io.canvass.kv.e2e.benchmark;

import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The runs of one row. Samples with the same index are a pair.
 *
 * @param compilerShare of the JIT compilers in the CPU time, for the colder store
 */
record Result(Row row, List<Sample> canvass, List<Sample> other, double compilerShare) {
    /** Canvass's value divided by the other store's: the median of the pairs. */
    double ratio() {
        return Sample.median(ratios());
    }

    double lowestRatio() {
        return ratios().min().orElseThrow();
    }

    double highestRatio() {
        return ratios().max().orElseThrow();
    }

    boolean isBehind() {
        return row.unit().lead(ratio()) < 1;
    }

    /** Whether each store won a pair. */
    boolean isLevel() {
        return lowestRatio() <= 1 && highestRatio() >= 1;
    }

    /** The same runs, with their CPU time as the value. */
    Result ofCpu() {
        return new Result(row, cpuOf(canvass), cpuOf(other), compilerShare);
    }

    /** Each store's values as percentages of its own median in the other result. */
    Result asShareOf(Result whole) {
        return new Result(row, shares(canvass, whole.canvass), shares(other, whole.other), whole.compilerShare);
    }

    private static List<Sample> shares(List<Sample> runs, List<Sample> whole) {
        double median = Sample.median(whole.stream().mapToDouble(Sample::value));
        return runs.stream().map(run -> new Sample(100 * run.value() / median, Double.NaN, run.failed())).toList();
    }

    private static List<Sample> cpuOf(List<Sample> runs) {
        return runs.stream().map(run -> new Sample(run.cpuMillis(), Double.NaN, 0)).toList();
    }

    private DoubleStream ratios() {
        return IntStream.range(0, canvass.size()).mapToDouble(pair -> canvass.get(pair).value() / other.get(pair).value());
    }
}
