package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.util.List;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.Report;
import io.canvass.benchmarks.load.Sample;

/** Runs the load generator against clusters in turn. A load is given as the generator's options. */
record Pairs(Options options, Results results) {
    /** Runs a load without measuring it, so that the JIT compilers have seen its code. */
    void heat(List<Cluster> clusters, String load) throws IOException, InterruptedException {
        if (options.get(Setting.SETTLE) > 0) {
            for (Cluster cluster : clusters) {
                cluster.load(load, 0, options.get(Setting.SETTLE));
                Processes.awaitQuiet(cluster.pids());
            }
        }
    }

    /** Measures the same load on each cluster, and adds the details to the report. */
    List<Series> measure(String job, List<Cluster> clusters, String load) throws IOException, InterruptedException {
        List<Series> series = Series.inTurns(
                options.get(Setting.PAIRS), clusters.stream().map(cluster -> contender(cluster.name(), cluster, load)).toList());
        results.details(job, series);
        return series;
    }

    /** Like {@link #measure}, with a verdict on the first cluster against the second. */
    List<Series> compare(String job, List<Cluster> clusters, String load, Target target, String deviations) throws IOException, InterruptedException {
        List<Series> series = measure(job, clusters, load);
        results.add(target.judge(job, series.getFirst(), series.getLast(), deviations));
        return series;
    }

    Series.Contender contender(String name, Cluster cluster, String load) {
        return new Series.Contender(name, () -> {
            Report report = cluster.load(load, options.get(Setting.WARMUP), options.get(Setting.SECONDS));
            if (!report.tally().errors().isEmpty()) {
                results.note("Errors from " + name + " with " + load + ": " + report.tally().errors());
            }
            Processes.awaitQuiet(cluster.pids());
            return Sample.of(report);
        });
    }
}
