package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.BlockingClient;
import io.canvass.benchmarks.load.LoadOptions;

/** Sends SIGTERM to the leader while clients write to all nodes. Measures failed requests and the longest pause between writes. */
record StopRow(Options options, Clusters clusters, Results results) implements Step {
    private static final int CLIENTS = 16;

    @Override
    public void run() throws IOException, InterruptedException {
        List<Cluster> both = clusters.forElections("canvass", "etcd");
        Stops ours = new Stops();
        Stops peer = new Stops();
        for (int pair = 0; pair < options.get(Setting.PAIRS); pair++) {
            stopLeader(both.getFirst(), ours);
            stopLeader(both.getLast(), peer);
        }
        results.add(new Verdict(
                "Graceful stop of the leader, " + CLIENTS + " writers",
                ours.summary(),
                "etcd: " + peer.summary(),
                "pause " + Numbers.times(Numbers.median(ours.pauses) / Numbers.median(peer.pauses)),
                "0 failed, median pause <= 100 ms",
                Verdict.met(ours.errors.isEmpty() && Numbers.median(ours.pauses) <= 100)
                        + options.deviations(Setting.PAIRS, Setting.WARMUP, Setting.ELECTION_MS)));
        if (!ours.errors.isEmpty() || !peer.errors.isEmpty()) {
            results.note("Errors during graceful stops: Canvass " + ours.errors + ", etcd " + peer.errors + ".");
        }
    }

    private void stopLeader(Cluster cluster, Stops stops) throws IOException, InterruptedException {
        LoadOptions put = cluster.loadOptions("--op put");
        int leader;
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            stops.writing = true;
            try {
                IntStream.range(0, CLIENTS).forEach(client -> clients.execute(() -> write(cluster, put, client, stops)));
                Thread.sleep(Duration.ofSeconds(1L + options.get(Setting.WARMUP)));
                leader = cluster.leader();
                ProcessHandle process = cluster.process(leader);
                stops.begin();
                process.destroy();
                Processes.awaitExit(process);
                Thread.sleep(500);
                long exited = System.nanoTime();
                Processes.await("a write after the stop", () -> stops.acknowledgedSince(exited));
                stops.end();
            } finally {
                stops.writing = false;
            }
        }
        cluster.restart(leader);
    }

    /** A client moves to the next node when its connection ends. It never repeats a request. */
    private static void write(Cluster cluster, LoadOptions put, int client, Stops stops) {
        SplittableRandom random = new SplittableRandom(client);
        for (int attempt = client; stops.writing; attempt++) {
            try (BlockingClient connection = new BlockingClient(put, cluster.url(attempt % cluster.nodes().size() + 1))) {
                boolean open = true;
                while (open && stops.writing) {
                    open = connection.send(random.nextInt(put.keys()));
                    stops.acknowledged();
                }
            } catch (ConnectException _) {
                // No request was sent, so none failed.
            } catch (IOException e) {
                stops.failed(String.valueOf(e.getMessage()));
            }
        }
    }

    /** The errors and pauses that the clients saw during all leader stops in one system. */
    private static final class Stops {
        final List<Double> pauses = new ArrayList<>();
        final Map<String, Integer> errors = new TreeMap<>();
        volatile boolean writing;
        private long lastNanos;
        private long longestNanos;

        synchronized void begin() {
            lastNanos = System.nanoTime();
            longestNanos = 0;
        }

        synchronized void acknowledged() {
            long now = System.nanoTime();
            longestNanos = Math.max(longestNanos, now - lastNanos);
            lastNanos = now;
        }

        synchronized boolean acknowledgedSince(long nanos) {
            return lastNanos - nanos > 0;
        }

        synchronized void failed(String reason) {
            errors.merge(reason, 1, Integer::sum);
        }

        synchronized void end() {
            pauses.add(longestNanos / 1e6);
        }

        String summary() {
            return errors.values().stream().mapToInt(Integer::intValue).sum() + " failed, pause " + Numbers.whole(Numbers.median(pauses))
                    + " ms (worst " + Numbers.whole(Collections.max(pauses)) + ")";
        }
    }
}
