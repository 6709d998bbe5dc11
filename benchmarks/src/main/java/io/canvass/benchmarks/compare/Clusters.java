package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.canvass.benchmarks.cluster.CanvassCluster;
import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.EtcdCluster;
import io.canvass.benchmarks.cluster.Processes;

/**
 * Starts clusters on first use, and keeps them running for later benchmarks. The clusters are named canvass, canvass-auth,
 * canvass-5 (five voters), baseline and etcd. The clusters mixed-1 and mixed-2 start as the baseline, to be upgraded in part.
 */
final class Clusters {
    private final Options options;
    private final Path directory;
    /** Also read by the shutdown hook. */
    private final List<Cluster> running = new CopyOnWriteArrayList<>();
    private volatile boolean closed;
    private int electionMillis = Setting.ELECTION_MS.standard;
    private int started;

    Clusters(Options options, Path directory) {
        this.options = options;
        this.directory = directory;
    }

    Cluster get(String name) throws IOException, InterruptedException {
        for (Cluster cluster : running) {
            if (cluster.name().equals(name)) {
                return cluster;
            }
        }
        if (closed) {
            throw new InterruptedException("The benchmark is shutting down");
        }
        Cluster cluster = create(name);
        running.add(cluster);
        try {
            cluster.start();
            cluster.fill(options.get(Setting.KEYS));
        } catch (IOException e) {
            destroy(cluster);
            throw e;
        }
        return cluster;
    }

    /** Starts a new cluster, destroys it, and returns the seconds until all its nodes were ready. */
    double timeStart(String name) throws IOException, InterruptedException {
        destroyAll();
        Cluster cluster = create(name);
        running.add(cluster);
        try {
            long start = System.nanoTime();
            cluster.start();
            return (System.nanoTime() - start) / 1e9;
        } finally {
            destroy(cluster);
        }
    }

    /** Returns a cluster that has been under load for at least the settling time. */
    Cluster hot(String name) throws IOException, InterruptedException {
        Cluster cluster = get(name);
        cluster.mixedLoad(2 * options.get(Setting.SETTLE) - cluster.loadSeconds());
        Processes.awaitQuiet(cluster.pids());
        return cluster;
    }

    /** Returns clusters that use the election timeout from the command line. All other clusters are destroyed. */
    List<Cluster> forElections(String... names) throws IOException, InterruptedException {
        for (Cluster cluster : running) {
            if (electionMillis != options.get(Setting.ELECTION_MS) || !List.of(names).contains(cluster.name())) {
                destroy(cluster);
            }
        }
        electionMillis = options.get(Setting.ELECTION_MS);
        List<Cluster> clusters = new ArrayList<>();
        for (String name : names) {
            clusters.add(get(name));
        }
        return clusters;
    }

    void destroy(Cluster cluster) throws IOException, InterruptedException {
        cluster.destroy();
        running.remove(cluster);
    }

    void destroyAll() throws IOException, InterruptedException {
        for (Cluster cluster : running) {
            destroy(cluster);
        }
    }

    /** Destroys clusters that have lost a node, so that the next row starts new ones. */
    void destroyBroken() throws IOException, InterruptedException {
        for (Cluster cluster : running) {
            try {
                cluster.pids();
            } catch (IOException _) {
                destroy(cluster);
            }
        }
    }

    /** Ends every process that this JVM started. */
    void shutDown() {
        closed = true;
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        for (Cluster cluster : running) {
            try {
                cluster.destroy();
            } catch (IOException | InterruptedException e) {
                System.err.println("Could not stop " + cluster.name() + " in " + directory + ": " + e);
            }
        }
    }

    private Cluster create(String name) {
        return switch (name) {
            case "etcd" -> new EtcdCluster(spec(name, 3, 3));
            case "baseline" -> baseline(spec(name, 3, 6));
            case "mixed-1" -> baseline(spec(name, 3, 0));
            case "mixed-2" -> baseline(spec(name, 3, 3));
            case "canvass-5" -> new CanvassCluster(spec(name, 5, 0), options.root, Map.of(), false);
            default -> new CanvassCluster(spec(name, 3, 0), options.root, Map.of(), name.equals("canvass-auth"));
        };
    }

    private Cluster baseline(Cluster.Spec spec) {
        Path checkout = options.baseline.orElseThrow();
        return new CanvassCluster(spec, checkout, Map.of("CANVASS_JAR", checkout.resolve(Options.SERVICE_JAR).toString()), false);
    }

    private Cluster.Spec spec(String name, int voters, int portOffset) {
        started++;
        return new Cluster.Spec(
                name,
                directory.resolve(started + "-" + name),
                voters,
                options.get(Setting.HTTP_PORT) + portOffset,
                options.get(Setting.PEER_PORT) + portOffset,
                name.equals("canvass") && options.rows.stream().anyMatch(Row.ON_ETCD_PORT::contains) ? options.get(Setting.ETCD_PORT) : 0,
                electionMillis,
                options.get(Setting.PAYLOAD),
                options.spread);
    }
}
