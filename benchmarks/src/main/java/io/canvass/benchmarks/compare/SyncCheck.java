package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.BlockingClient;
import io.canvass.benchmarks.load.LoadOptions;

/**
 * Counts sync calls with strace during sequential writes. Each write must be synced on two of three voters before the next one starts,
 * so a durable system makes at least two calls per write.
 */
record SyncCheck(Path directory, Results results) {
    static final int WRITES = 200;
    private static final Pattern SUCCESSFUL_SYNC = Pattern.compile("\\b(fsync|fdatasync)\\b.*= 0$");

    void verifyClusters(Clusters clusters, List<String> systems) throws IOException, InterruptedException {
        for (String system : systems) {
            Cluster cluster = clusters.get(system);
            LoadOptions put = cluster.loadOptions("--op put");
            try (BlockingClient client = new BlockingClient(put, cluster.url(cluster.leader()))) {
                verify(system, cluster.pids(), () -> {
                    for (int i = 0; i < WRITES; i++) {
                        client.send(i % put.keys());
                    }
                });
            }
        }
    }

    void verify(String system, List<Long> pids, Step writes) throws IOException, InterruptedException {
        Path trace = directory.resolve(system + ".strace");
        Path log = directory.resolve(system + ".strace.log");
        ProcessBuilder command = new ProcessBuilder("strace", "-f", "-y", "-e", "trace=fsync,fdatasync", "-e", "signal=none", "-o", trace.toString());
        pids.forEach(pid -> command.command().addAll(List.of("-p", pid.toString())));
        Process strace = command.redirectError(log.toFile()).start();
        try {
            Processes.await("strace to attach", () -> !strace.isAlive() || Files.readString(log).contains(pids.getLast() + " attached"));
            if (!strace.isAlive()) {
                throw new IOException("strace cannot attach: " + Files.readString(log));
            }
            writes.run();
        } finally {
            strace.destroy();
            Processes.awaitExit(strace.toHandle());
        }
        results.note(judge(system, Files.readAllLines(trace)));
    }

    static String judge(String system, List<String> trace) throws IOException {
        long syncs = trace.stream().filter(SUCCESSFUL_SYNC.asPredicate()).count();
        String counts = system + " made " + syncs + " sync calls for " + WRITES + " sequential writes. A majority needs " + 2 * WRITES + ".";
        if (syncs < 2 * WRITES) {
            throw new IOException("Sync check failed: " + counts);
        }
        return "Sync check passed: " + counts;
    }
}
