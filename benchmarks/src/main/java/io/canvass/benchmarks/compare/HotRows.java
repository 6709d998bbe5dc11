package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;

/** Throughput and latency of clusters that are warmed up. */
record HotRows(Options options, Clusters clusters, Results results) {
    private static final String CONNECTIONS = "--connections 64";
    private static final int IMPORT_STEP = 100_000;

    void gateway(String op) throws IOException, InterruptedException {
        for (int connections : options.connections) {
            List<Series.Contender> contenders = new ArrayList<>();
            for (String system : options.systems) {
                contenders.add(contender(system, clusters.hot(system), op, "--connections " + connections));
            }
            Target target = switch (connections) {
                case 1 -> Target.rate(op.equals("get") ? 2 : 1.5);
                case 64 -> Target.rate(op.equals("get") ? 6 : 3);
                case 16, 256 -> op.equals("get") ? new Target(4, 1.0 / 3) : new Target(3, 0.5);
                default -> Target.NONE;
            };
            compare(job(op, connections), target, contenders);
        }
    }

    /** etcd's own client multiplexes its calls on one connection, so etcd is measured with one connection and with many. */
    void grpc() throws IOException, InterruptedException {
        Cluster canvass = clusters.hot("canvass");
        Cluster etcd = clusters.hot("etcd");
        for (String op : options.ops) {
            compare(job(op, 64) + ", against gRPC", Target.rate(op.equals("get") ? 2 : 1.5), List.of(
                    contender("canvass", canvass, op, CONNECTIONS),
                    contender("etcd, 64 connections", etcd, op, "--kind grpc " + CONNECTIONS),
                    contender("etcd, 64 streams on 1 connection", etcd, op, "--kind grpc --connections 1 --streams 64")));
        }
    }

    void baseline() throws IOException, InterruptedException {
        String name = "baseline " + Machine.commit(options.baseline.orElseThrow());
        Cluster baseline = clusters.hot("baseline");
        try {
            Cluster canvass = clusters.hot("canvass");
            for (String op : options.ops) {
                compare(job(op, 64) + ", against the baseline", Target.NONE,
                        List.of(contender("canvass", canvass, op, CONNECTIONS), contender(name, baseline, op, CONNECTIONS)));
            }
        } finally {
            clusters.destroy(baseline);
        }
    }

    /** Measures one cluster before and after the import, so that both sizes run on the same warm JVMs. */
    void scale() throws IOException, InterruptedException {
        Cluster canvass = clusters.hot("canvass");
        try {
            List<Series> small = eachOp(Numbers.whole(options.get(Setting.KEYS)) + " keys", canvass);
            options.reached(Setting.LARGE_KEYS, importKeys(canvass));
            String keys = Numbers.whole(options.get(Setting.LARGE_KEYS)) + " keys";
            Processes.awaitQuiet(canvass.pids());
            List<Series> large = eachOp(keys, canvass);
            String deviations = options.deviations(Setting.LARGE_KEYS, Setting.PAIRS, Setting.SECONDS, Setting.SETTLE, Setting.KEYS, Setting.PAYLOAD);
            for (int i = 0; i < large.size(); i++) {
                String job = job(options.ops.get(i), 64) + ", " + keys;
                results.details(job, List.of(large.get(i), small.get(i)));
                results.add(new Target(0, 1.5).judge(job, large.get(i), small.get(i), deviations));
            }
            restartFollower(canvass, "Restart to ready, " + keys);
        } finally {
            clusters.destroy(canvass);
        }
    }

    /** Returns the number of keys in the cluster when the import finishes or reaches its time limit. */
    private int importKeys(Cluster cluster) throws IOException, InterruptedException {
        long start = System.nanoTime();
        int keys = options.get(Setting.KEYS);
        double seconds = 0;
        while (keys < options.get(Setting.LARGE_KEYS) && seconds < options.get(Setting.IMPORT_SECONDS)) {
            keys = Math.min(keys + IMPORT_STEP, options.get(Setting.LARGE_KEYS));
            cluster.fill(keys);
            seconds = (System.nanoTime() - start) / 1e9;
        }
        results.note("The import reached " + Numbers.whole(keys) + " keys in " + Numbers.whole(seconds) + " s.");
        return keys;
    }

    private void restartFollower(Cluster cluster, String job) throws IOException, InterruptedException {
        int follower = cluster.leader() % cluster.nodes().size() + 1;
        ProcessHandle process = cluster.process(follower);
        process.destroy();
        Processes.awaitExit(process);
        double seconds = cluster.restart(follower).toMillis() / 1e3;
        results.add(new Verdict(job, Numbers.decimal(seconds) + " s", "-", "-", "<= 10 s",
                Verdict.met(seconds <= 10) + options.deviations(Setting.LARGE_KEYS, Setting.PAYLOAD)));
    }

    private List<Series> eachOp(String name, Cluster cluster) throws IOException, InterruptedException {
        return Series.inTurns(options.get(Setting.PAIRS), options.ops.stream().map(op -> contender(name, cluster, op, CONNECTIONS)).toList());
    }

    /** Compares the first contender with each of the others. */
    private void compare(String job, Target target, List<Series.Contender> contenders) throws IOException, InterruptedException {
        List<Series> series = Series.inTurns(options.get(Setting.PAIRS), contenders);
        results.details(job, series);
        for (Series peer : series.subList(1, series.size())) {
            results.add(target.judge(job, series.getFirst(), peer, options.hotDeviations()));
        }
    }

    private Series.Contender contender(String name, Cluster cluster, String op, String loadOptions) {
        return new Pairs(options, results).contender(name, cluster, "--op " + op + " " + loadOptions);
    }

    static String job(String op, int connections) {
        return op.toUpperCase(Locale.ROOT) + ", " + connections + (connections == 1 ? " connection" : " connections");
    }
}
