package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import io.canvass.benchmarks.cluster.ChildJvm;
import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.Sample;

/** The Java client with Canvass, against jetcd with etcd. Each client runs in its own JVM, from {@code benchmarks/java-client}. */
record ClientRow(Options options, Clusters clusters, Results results) implements Step {
    private static final String BUILD = "benchmarks/java-client/target/";
    private static final int CALLERS = 16;

    @Override
    public void run() throws IOException, InterruptedException {
        if (!Files.isDirectory(options.root.resolve(BUILD + "lib"))) {
            throw new IOException("benchmarks/java-client is not built. Run this row once without --no-build");
        }
        List<Client> clients = new ArrayList<>();
        try {
            clients.add(start("Java client", clusters.get("canvass")));
            clients.add(start("jetcd with etcd", clusters.get("etcd")));
            for (String op : options.ops) {
                compare(op, clients);
            }
        } finally {
            for (Client client : clients) {
                client.jvm().destroy();
            }
        }
    }

    private Client start(String name, Cluster cluster) throws IOException {
        return new Client(name, cluster, new ChildJvm(
                name,
                options.root,
                List.of(BUILD + "classes", BUILD + "lib/*", "benchmarks/target/classes", "client/target/classes"),
                results.file("client-" + cluster.name()),
                List.of("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC", "io.canvass.benchmarks.clients.ClientWorker")));
    }

    private void compare(String op, List<Client> clients) throws IOException, InterruptedException {
        if (options.get(Setting.SETTLE) > 0) {
            for (Client client : clients) {
                // Few callers leave CPU time for the JIT compilers of the client and the servers.
                client.load(op, 4, 0, options.get(Setting.SETTLE));
                client.load(op, CALLERS, 0, options.get(Setting.SETTLE));
            }
        }
        List<Series> series = Series.inTurns(options.get(Setting.PAIRS), clients.stream()
                .map(client -> new Series.Contender(
                        client.name(), () -> client.load(op, CALLERS, options.get(Setting.WARMUP), options.get(Setting.SECONDS))))
                .toList());
        String job = "Java client " + op.toUpperCase(Locale.ROOT) + ", " + CALLERS + " callers";
        results.details(job, series);
        results.add(Target.rate(op.equals("get") ? 2 : 1.5).judge(job, series.getFirst(), series.getLast(), options.hotDeviations()));
    }

    private record Client(String name, Cluster cluster, ChildJvm jvm) {
        Sample load(String op, int callers, int warmup, int seconds) throws IOException, InterruptedException {
            List<String> arguments = cluster.loadArguments("--op " + op + " --connections " + callers + " --warmup " + warmup + " --seconds " + seconds);
            Sample sample = Sample.decode(jvm.call(String.join(" ", arguments), warmup + seconds));
            List<Long> pids = new ArrayList<>(cluster.pids());
            pids.add(jvm.pid());
            Processes.awaitQuiet(pids);
            return sample;
        }
    }
}
