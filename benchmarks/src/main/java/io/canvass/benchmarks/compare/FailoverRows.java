package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

import io.canvass.benchmarks.cluster.CanvassCluster;
import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;

/** The time from a fault of the leader to the first acknowledged write, in election timeouts (T). */
record FailoverRows(Options options, Clusters clusters, Results results) {
    private static final int WARM_UP_WRITERS = 16;

    void againstEtcd() throws IOException, InterruptedException {
        for (int voters : options.voters) {
            // etcd goes first, while a restarted Canvass node has to wait for T in any case.
            List<Cluster> systems = voters == 3 ? clusters.forElections("etcd", "canvass") : clusters.forElections("canvass-5");
            if (!options.newSurvivors) {
                warmUp(systems);
            }
            for (Fault fault : options.faults) {
                for (int writers : options.writers) {
                    List<Failovers> all = measure(systems, fault, writers, fault == Fault.KILL && !options.newSurvivors);
                    Failovers ours = all.getLast();
                    double share = all.size() == 1 ? Double.NaN : ours.median() / all.getFirst().median();
                    FailoverTarget target = FailoverTarget.of(fault, voters);
                    results.add(new Verdict(
                            job(fault, voters + " voters, " + (writers == 0 ? "idle" : writers + " writers")),
                            ours.summary(),
                            all.size() == 1 ? "-" : "etcd: " + all.getFirst().summary(),
                            all.size() == 1 ? "-" : ratio(share),
                            target.text(),
                            target.judge(ours.median(), ours.p99(), share) + deviations()
                                    + (options.newSurvivors ? "; with new survivors" : options.deviations(Setting.SETTLE))));
                }
            }
        }
    }

    /** Writes through every node, on kept and on new connections. It causes no election, so the first fault is each JVM's first. */
    private void warmUp(List<Cluster> systems) throws IOException, InterruptedException {
        for (Cluster cluster : systems) {
            List<URI> nodes = cluster.nodes().stream().map(cluster::url).toList();
            try (FirstWrite clients = new FirstWrite(cluster.loadOptions("--op put"))) {
                for (int writer = 0; writer < WARM_UP_WRITERS; writer++) {
                    clients.startWriter(nodes, writer);
                }
                long end = System.nanoTime() + Duration.ofSeconds(2L * options.get(Setting.SETTLE)).toNanos();
                while (end - System.nanoTime() > 0) {
                    nodes.forEach(clients::probe);
                }
            }
            Processes.awaitQuiet(cluster.pids());
        }
    }

    /** Kills the idle leader of three baseline clusters, in which none, one and two of the nodes were upgraded. */
    void againstBaseline() throws IOException, InterruptedException {
        Path jar = Path.of(System.getenv().getOrDefault("CANVASS_JAR", options.root.resolve(Options.SERVICE_JAR).toString()));
        if (System.getenv("CANVASS_JAR") == null) {
            // Starting a cluster builds this checkout's jar if it is out of date.
            clusters.forElections("canvass");
        }
        List<Cluster> systems = clusters.forElections("baseline", "mixed-1", "mixed-2");
        for (int upgraded = 1; upgraded < systems.size(); upgraded++) {
            for (int node = 1; node <= upgraded; node++) {
                ((CanvassCluster) systems.get(upgraded)).upgrade(node, options.root, jar);
            }
        }
        List<Failovers> all = measure(systems, Fault.KILL, 0, false);
        Failovers baseline = all.getFirst();
        for (int upgraded = 1; upgraded < all.size(); upgraded++) {
            Failovers mixed = all.get(upgraded);
            results.add(new Verdict(
                    job(Fault.KILL, upgraded + " of 3 voters upgraded, idle"),
                    mixed.summary(),
                    "baseline " + Machine.commit(options.baseline.orElseThrow()) + ": " + baseline.summary(),
                    ratio(mixed.median() / baseline.median()),
                    "p50 <= 1.00x",
                    Verdict.met(mixed.median() <= baseline.median()) + deviations()));
        }
    }

    /** No cluster is repaired while another is measured, because a starting JVM takes most of a small machine. */
    private List<Failovers> measure(List<Cluster> systems, Fault fault, int writers, boolean sameSurvivors)
            throws IOException, InterruptedException {
        List<Failovers> all = new ArrayList<>();
        for (Cluster cluster : systems) {
            all.add(new Failovers(cluster, fault, writers, options, results.file("failovers.csv")));
        }
        // Idle clusters that wait for their timers do not compete for the CPU.
        boolean together = fault == Fault.PAUSE && writers == 0;
        for (int i = 1; i <= options.get(Setting.KILLS); i++) {
            List<Step> repairs = run(together ? all.size() : 1, all.stream().<Callable<Step>>map(system -> system::measure).toList());
            run(all.size(), repairs.stream().<Callable<Step>>map(repair -> () -> {
                repair.run();
                return repair;
            }).toList());
            if (sameSurvivors) {
                for (Failovers system : all) {
                    system.handBack();
                }
            }
            System.err.println("  leader " + fault.participle + " " + i + ": " + all.stream()
                    .map(system -> String.format(Locale.ROOT, "%s %.3f T", system.name(), system.last()))
                    .collect(Collectors.joining(", ")));
        }
        return all;
    }

    /** Starts the tasks in order, on the given number of threads. */
    private <T> List<T> run(int threads, List<Callable<T>> tasks) throws IOException, InterruptedException {
        try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
            List<T> values = new ArrayList<>();
            for (Future<T> future : executor.invokeAll(tasks)) {
                values.add(future.get());
            }
            return values;
        } catch (ExecutionException e) {
            // A node may still be paused, so later rows need new clusters.
            clusters.destroyAll();
            throw new IOException(String.valueOf(e.getCause()), e);
        }
    }

    private static String job(Fault fault, String cluster) {
        return "Leader " + fault.participle + " to first write, " + cluster;
    }

    private static String ratio(double share) {
        return String.format(Locale.ROOT, "p50 %.3fx", share);
    }

    private String deviations() {
        return options.deviations(Setting.KILLS, Setting.LEAD_IN_MS, Setting.ELECTION_MS);
    }
}
