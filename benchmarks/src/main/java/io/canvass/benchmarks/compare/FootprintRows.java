package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.load.ServerUsage;

/** CPU and memory usage, when idle and after sustained load. */
record FootprintRows(Options options, Clusters clusters, Results results) {
    private static final int SOAK_SLICE_SECONDS = 20;

    /** Uses one long interval, because the kernel reports CPU time in steps of 10 ms. */
    void idle() throws IOException, InterruptedException {
        Cluster canvass = clusters.get("canvass");
        Cluster etcd = clusters.get("etcd");
        Thread.sleep(Duration.ofSeconds(options.get(Setting.SETTLE)));
        int seconds = options.get(Setting.PAIRS) * options.get(Setting.SECONDS);
        double oursBefore = cpuSecondsPerNode(canvass);
        double peerBefore = cpuSecondsPerNode(etcd);
        Thread.sleep(Duration.ofSeconds(seconds));
        double ours = (cpuSecondsPerNode(canvass) - oursBefore) * 100 / seconds;
        double peer = (cpuSecondsPerNode(etcd) - peerBefore) * 100 / seconds;
        results.add(new Verdict("Idle node, mean CPU over " + seconds + " s", Numbers.decimal(ours) + "% of a core",
                "etcd: " + Numbers.decimal(peer) + "%", Numbers.times(ours / peer), "<= 2x",
                Verdict.met(ours <= 2 * peer) + options.hotDeviations()));
        double oursMb = megabytes(canvass).max().orElseThrow();
        addMemory("Idle node, largest resident memory", oursMb, megabytes(etcd).max().orElseThrow(), "<= 250 MB",
                Verdict.met(oursMb <= 250) + options.hotDeviations());
    }

    /** Loads both clusters at the same time, because this row does not measure speed. */
    void memory() throws IOException, InterruptedException {
        Cluster canvass = clusters.get("canvass");
        Cluster etcd = clusters.get("etcd");
        String earlier = canvass.loadSeconds() + " s and " + etcd.loadSeconds() + " s";
        try (ExecutorService executor = Executors.newFixedThreadPool(2)) {
            Future<Double> ours = executor.submit(() -> soak(canvass));
            Future<Double> peer = executor.submit(() -> soak(etcd));
            addMemory("Resident memory of three nodes after load", ours.get(), peer.get(), "<= 2x",
                    Verdict.met(ours.get() <= 2 * peer.get()) + options.deviations(Setting.SOAK, Setting.KEYS, Setting.PAYLOAD));
        } catch (ExecutionException e) {
            throw new IOException("The load failed: " + e.getCause(), e);
        }
        results.note("Memory was measured after " + canvass.loadSeconds() + " s of load on Canvass and " + etcd.loadSeconds()
                + " s on etcd. Earlier rows contributed " + earlier + ".");
    }

    private double soak(Cluster cluster) throws IOException, InterruptedException {
        // Always end with load, because a server may have released memory while it waited.
        do {
            cluster.mixedLoad(Math.clamp((long) options.get(Setting.SOAK) - cluster.loadSeconds(), 4, SOAK_SLICE_SECONDS));
        } while (cluster.loadSeconds() < options.get(Setting.SOAK));
        return megabytes(cluster).sum();
    }

    private void addMemory(String job, double ours, double peer, String target, String outcome) throws IOException {
        results.add(new Verdict(job, Numbers.whole(ours) + " MB", "etcd: " + Numbers.whole(peer) + " MB", Numbers.times(ours / peer), target, outcome));
    }

    private static double cpuSecondsPerNode(Cluster cluster) throws IOException {
        return usage(cluster).mapToDouble(ServerUsage::cpuSeconds).average().orElseThrow();
    }

    private static DoubleStream megabytes(Cluster cluster) throws IOException {
        return usage(cluster).mapToDouble(usage -> usage.residentBytes() / 1e6);
    }

    private static Stream<ServerUsage> usage(Cluster cluster) throws IOException {
        return Stream.of(cluster.usage(1), cluster.usage(2), cluster.usage(3));
    }
}
