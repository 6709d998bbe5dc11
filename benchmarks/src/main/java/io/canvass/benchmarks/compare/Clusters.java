package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.canvass.benchmarks.cluster.CanvassCluster;
import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.EtcdCluster;
import io.canvass.benchmarks.cluster.Processes;

/**
 * Starts clusters on first use, and keeps them running for later benchmarks. The clusters are named canvass, canvass-auth,
 * baseline and etcd.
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

    /** Returns a cluster that has been under load for at least the settling time. */
    Cluster hot(String name) throws IOException, InterruptedException {
        Cluster cluster = get(name);
        cluster.mixedLoad(2 * options.get(Setting.SETTLE) - cluster.loadSeconds());
        Processes.awaitQuiet(cluster.pids());
        return cluster;
    }

    /** Returns a Canvass and an etcd cluster that use the election timeout from the command line. */
    List<Cluster> forElections() throws IOException, InterruptedException {
        if (electionMillis != options.get(Setting.ELECTION_MS)) {
            destroyAll();
            electionMillis = options.get(Setting.ELECTION_MS);
        }
        return List.of(get("canvass"), get("etcd"));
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
            case "etcd" -> new EtcdCluster(spec(name, 3));
            case "baseline" -> {
                Path checkout = options.baseline.orElseThrow();
                yield new CanvassCluster(spec(name, 6), checkout, Map.of("CANVASS_JAR", checkout.resolve(Options.SERVICE_JAR).toString()), false);
            }
            default -> new CanvassCluster(spec(name, 0), options.root, Map.of(), name.equals("canvass-auth"));
        };
    }

    private Cluster.Spec spec(String name, int portOffset) {
        started++;
        return new Cluster.Spec(
                name,
                directory.resolve(started + "-" + name),
                options.get(Setting.HTTP_PORT) + portOffset,
                options.get(Setting.PEER_PORT) + portOffset,
                electionMillis,
                options.get(Setting.PAYLOAD),
                options.spread);
    }
}
