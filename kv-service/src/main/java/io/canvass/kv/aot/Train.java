package io.canvass.kv.aot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Creates an AOT cache for the jar that it runs from. One node of a temporary cluster records its classes and method
 * profiles under load, as follower and as leader, and through handovers and a failover. A cache works only with the same
 * JVM, jar and garbage collector, but on any processor of the same architecture.
 */
public final class Train {
    private static final String USAGE = """
            Usage: java -cp EXTRACTED_JAR io.canvass.kv.aot.Train CACHE SECONDS [JVM FLAG]...
            Writes the file CACHE after SECONDS of load (0 to 999). With 0, the cache speeds up only the start.""";

    /** The part of the training time that is left for the failover. */
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(1);

    private Train() {}

    public static void main(String[] args) throws InterruptedException {
        if (args.length < 2 || !args[1].matches("\\d{1,3}")) {
            System.err.println(USAGE);
            System.exit(2);
        }
        try {
            train(Path.of(args[0]).toAbsolutePath(), Duration.ofSeconds(Long.parseLong(args[1])), List.of(args).subList(2, args.length));
        } catch (IOException e) {
            System.err.println("No AOT cache was created: " + e);
            System.exit(1);
        }
    }

    private static void train(Path cache, Duration time, List<String> flags) throws IOException, InterruptedException {
        try (TrainingCluster cluster = new TrainingCluster(cache)) {
            // The optimizing compiler stays on. A method recorded without it would never be optimized in a node.
            List<String> urls = cluster.start(time.isZero() ? 2 : 3, flags);
            TrainingLoad load = new TrainingLoad(urls, cluster.trust(), cluster.adminToken());
            load.touchCommonRoutes();
            load.touchEtcdCalls(cluster.etcdPort(0));
            if (!time.isZero()) {
                String token = load.createToken();
                Duration loaded = time.minus(FAILOVER_TIME);
                try (EtcdLoad etcd = new EtcdLoad(List.of(cluster.etcdPort(0), cluster.etcdPort(1)), cluster.trust(), token);
                        FleetLoad fleet = new FleetLoad(urls, cluster.trust(), token)) {
                    load.run(loaded.dividedBy(3), 1, token, etcd, fleet);
                    load.run(loaded.multipliedBy(2).dividedBy(3), 0, token, etcd, fleet);
                    load.failOver(cluster, etcd);
                    fleet.awaitReconnects();
                }
            }
            cluster.writeCache();
        }
        System.out.println("Wrote " + cache + " (" + (Files.size(cache) >> 20) + " MiB).");
    }
}
