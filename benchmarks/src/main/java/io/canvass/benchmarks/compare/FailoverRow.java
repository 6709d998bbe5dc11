package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.BlockingClient;
import io.canvass.benchmarks.load.LoadOptions;

/** Measures the time from SIGKILL of the leader to the first acknowledged write, in election timeouts (T). */
record FailoverRow(Options options, Clusters clusters, Results results) implements Step {
    private static final int PROBES_PER_TIMEOUT = 50;
    private static final int MAX_TIMEOUTS = 30;

    @Override
    public void run() throws IOException, InterruptedException {
        List<Cluster> both = clusters.forElections();
        List<Double> ours = new ArrayList<>();
        List<Double> peer = new ArrayList<>();
        for (int kill = 1; kill <= options.get(Setting.KILLS); kill++) {
            ours.add(killLeader(both.getFirst()));
            peer.add(killLeader(both.getLast()));
            System.err.println("  kill " + kill + ": canvass " + Numbers.decimal(ours.getLast()) + " T, etcd " + Numbers.decimal(peer.getLast()) + " T");
        }
        results.add(new Verdict(
                "Leader kill to first write, " + ours.size() + " kills, T = " + options.get(Setting.ELECTION_MS) + " ms",
                summary(ours),
                "etcd: " + summary(peer),
                "p50 " + Numbers.times(Numbers.median(ours) / Numbers.median(peer)),
                "p50 <= 1.5 T, p99 <= 2.5 T",
                Verdict.met(Numbers.median(ours) <= 1.5 && Numbers.p99(ours) <= 2.5) + options.deviations(Setting.KILLS, Setting.ELECTION_MS)));
    }

    /** Probes do not wait for each other, because a write that was forwarded to the dead leader can hang until its timeout. */
    private double killLeader(Cluster cluster) throws IOException, InterruptedException {
        LoadOptions put = cluster.loadOptions("--op put");
        for (int node : Cluster.NODES) {
            Processes.await("a write through " + cluster.url(node), () -> write(put, cluster.url(node)));
        }
        int leader = cluster.leader();
        List<URI> survivors = Cluster.NODES.stream().filter(node -> node != leader).map(cluster::url).toList();
        Duration timeout = Duration.ofMillis(options.get(Setting.ELECTION_MS));
        CompletableFuture<Long> acknowledged = new CompletableFuture<>();
        ProcessHandle process = cluster.process(leader);
        long killed = System.nanoTime();
        process.destroyForcibly();
        try (ExecutorService probes = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < MAX_TIMEOUTS * PROBES_PER_TIMEOUT && !acknowledged.isDone(); i++) {
                Thread.sleep(timeout.dividedBy(PROBES_PER_TIMEOUT));
                URI target = survivors.get(i % survivors.size());
                probes.execute(() -> {
                    if (write(put, target)) {
                        acknowledged.complete(System.nanoTime());
                    }
                });
            }
            probes.shutdownNow();
        }
        if (!acknowledged.isDone()) {
            throw new IOException(cluster.name() + " acknowledged no write within " + MAX_TIMEOUTS + " election timeouts");
        }
        Processes.awaitExit(process);
        cluster.restart(leader);
        return (double) (acknowledged.join() - killed) / timeout.toNanos();
    }

    private static boolean write(LoadOptions put, URI target) {
        try (BlockingClient client = new BlockingClient(put, target)) {
            client.send(0);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static String summary(List<Double> timeouts) {
        return "p50 " + Numbers.decimal(Numbers.median(timeouts)) + " T, p99 " + Numbers.decimal(Numbers.p99(timeouts)) + " T";
    }
}
