package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.load.Sample;

/**
 * Measures the throughput of newly started clusters. Every run starts its own cluster. Canvass without authentication is
 * measured only once, and the result is used in both rows of the report.
 */
final class ColdRows {
    private final Options options;
    private final Clusters clusters;
    private final Results results;
    private final Map<String, Series> runs = new HashMap<>();
    /** A system that fails is not started again. Only the benchmarks that need that system fail. */
    private final Map<String, IOException> failures = new HashMap<>();
    private boolean measured;

    ColdRows(Options options, Clusters clusters, Results results) {
        this.options = options;
        this.clusters = clusters;
        this.results = results;
    }

    void againstEtcd() throws IOException, InterruptedException {
        for (String op : options.ops) {
            report(op, ", cold", "canvass", "etcd", Target.rate(op.equals("get") ? 3 : 2));
        }
    }

    void authentication() throws IOException, InterruptedException {
        for (String op : options.ops) {
            report(op, ", cold, authentication on", "canvass-auth", "canvass", Target.rate(0.9));
        }
    }

    private void report(String op, String suffix, String ours, String peer, Target target) throws IOException, InterruptedException {
        if (!measured) {
            measured = true;
            measureAll();
        }
        IOException failure = failures.containsKey(ours) ? failures.get(ours) : failures.get(peer);
        if (failure != null) {
            throw failure;
        }
        String job = HotRows.job(op, 64) + suffix;
        results.details(job, List.of(series(ours, op), series(peer, op)));
        results.add(target.judge(job, series(ours, op), series(peer, op),
                options.deviations(Setting.PAIRS, Setting.SECONDS, Setting.COLD_WARMUP, Setting.KEYS, Setting.PAYLOAD)));
    }

    private void measureAll() throws IOException, InterruptedException {
        List<String> systems = new ArrayList<>(List.of("canvass"));
        if (options.rows.contains(Row.COLD)) {
            systems.addFirst("etcd");
        }
        if (options.rows.contains(Row.AUTH)) {
            systems.addLast("canvass-auth");
        }
        clusters.destroyAll();
        for (int round = 0; round < options.get(Setting.PAIRS); round++) {
            for (int i : Series.order(round, systems.size())) {
                if (!failures.containsKey(systems.get(i))) {
                    measure(systems.get(i));
                }
            }
        }
    }

    private void measure(String system) throws IOException, InterruptedException {
        try {
            Cluster cluster = clusters.get(system);
            cluster.mixedLoad(options.get(Setting.COLD_WARMUP));
            for (String op : options.ops) {
                Sample sample = Sample.of(cluster.load("--connections 64 --op " + op, 0, options.get(Setting.SECONDS)));
                series(system, op).samples().add(sample);
                System.err.println("  " + system + " " + op + ": " + Numbers.whole(sample.rate()) + "/s");
            }
        } catch (IOException e) {
            failures.put(system, e);
        } finally {
            clusters.destroyAll();
        }
    }

    private Series series(String system, String op) {
        return runs.computeIfAbsent(system + " " + op, _ -> new Series(system));
    }
}
