package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.List;
import java.util.Random;

import io.canvass.kv.e2e.harness.LeaderChanges;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.kv.e2e.load.FullLoad;
import io.canvass.kv.e2e.load.NodeWatchers;
import io.canvass.kv.e2e.load.SteadyLoad;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static io.canvass.kv.e2e.harness.ZonedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

/** Conditions in which no other leader would do better, so the leader must stay. */
final class Stability {
    static final List<String> SCENARIOS = List.of("slow-disks", "small-values", "large-values", "hiccups", "slow-link");

    private static final Duration SLOW_SYNC = Duration.ofMillis(200);
    private static final Duration SLOW_ONE_WAY = Duration.ofMillis(50);
    /** 2 Mbit/s. */
    private static final int SLOW_BYTES_PER_SECOND = 250_000;

    private final ZonedCluster cluster;
    private final Duration length;

    private Stability(ZonedCluster cluster, Duration length) {
        this.cluster = cluster;
        this.length = length;
    }

    /** @param args the scenario, its length, and the JVM arguments of a node */
    public static void main(String[] args) {
        String scenario = args[0];
        assertThat(scenario).as("the scenario").isIn(SCENARIOS);
        Duration length = Duration.parse(args[1]);
        // The default history would keep up to 60 GB of these values.
        List<String> settings = scenario.equals("large-values") ? List.of("--kv.history.max-revisions=10000") : List.of();
        ZonedCluster.runAndExit(
                Tempo.PRODUCTION, List.of(args).subList(2, args.length), settings, cluster -> new Stability(cluster, length).run(scenario));
    }

    private void run(String scenario) throws InterruptedException {
        LeaderChanges changes = new LeaderChanges(cluster.nodes());
        SteadyLoad.warmUp(cluster);
        try {
            switch (scenario) {
                case "slow-disks" -> underSteadyLoad(_ -> slowDisks());
                case "hiccups" -> underSteadyLoad(_ -> hiccups());
                case "slow-link" -> underSteadyLoad(_ -> slowLinks());
                case "small-values" -> fullLoad(100);
                case "large-values" -> fullLoad(60_000);
                default -> throw new IllegalArgumentException(scenario);
            }
        } finally {
            System.out.println(scenario + ": " + changes.count() + " changes of leader in " + length.toSeconds() + " s" + changes.stories());
        }
        assertThat(changes.count()).as("changes of leader").isZero();
    }

    private void fullLoad(int valueBytes) throws InterruptedException {
        try (FullLoad load = new FullLoad(cluster, valueBytes)) {
            Thread.sleep(length);
            load.verify();
            System.out.println(load + "; the nodes use " + shell("du -cm kv-? | tail -n 1 | cut -f1").strip() + " MB of disk");
        }
    }

    private void underSteadyLoad(ZonedCluster.Scenario faults) throws InterruptedException {
        try (SteadyLoad load = new SteadyLoad(cluster, cluster.nodes());
                NodeWatchers watchers = load.watch(false)) {
            long begunNanos = System.nanoTime();
            faults.run(cluster);
            long endNanos = System.nanoTime();
            List<String> problems = load.finish();
            System.out.printf("%d requests, %d failed, %d lost leases, median write %d ms, longest pause %d ms%n",
                    load.requests(), load.failedRequests(), load.lostLeases(), load.times().median(begunNanos, endNanos).orElseThrow().toMillis(),
                    load.times().longestPause(begunNanos, endNanos).toMillis());
            assertThat(problems).isEmpty();
            assertThat(watchers.finish()).isEmpty();
        }
    }

    private void slowDisks() throws InterruptedException {
        cluster.nodes().forEach(node -> cluster.disk(node).delaySyncs(SLOW_SYNC));
        Thread.sleep(length);
        assertThat(cluster.nodes()).allMatch(node -> cluster.disk(node).hasAffectedASync());
    }

    private void slowLinks() throws InterruptedException {
        cluster.nodes().forEach(node -> cluster.links().slow(node, SLOW_ONE_WAY, SLOW_BYTES_PER_SECOND));
        Thread.sleep(length);
        assertThat(new Victim(cluster, cluster.nodes().getFirst()).roundTripMillis())
                .isGreaterThan(2.0 * SLOW_ONE_WAY.toMillis());
    }

    /** Each node in turn pauses, then each node's syncs stall, and then each node's links are slow. */
    private void hiccups() throws InterruptedException {
        long seed = Long.getLong("canvass.seed", System.nanoTime());
        Random random = new Random(seed);
        long begunNanos = System.nanoTime();
        int count = 0;
        for (; System.nanoTime() - begunNanos < length.toNanos(); count++) {
            Thread.sleep(random.nextLong(1000, 3000));
            NamespacedNode node = cluster.nodes().get(count % cluster.nodes().size());
            switch (count / cluster.nodes().size() % 3) {
                case 0 -> node.pause(Duration.ofMillis(random.nextLong(200, 600)));
                case 1 -> {
                    cluster.disk(node).hangSyncs();
                    Thread.sleep(random.nextLong(1000, 2000));
                    until("a stalled sync", cluster.disk(node)::hasAffectedASync);
                }
                default -> {
                    cluster.links().delay(node, Duration.ofMillis(random.nextLong(40, 200)));
                    Thread.sleep(random.nextLong(1000, 2000));
                }
            }
            cluster.endFaults(node);
        }
        System.out.println(count + " hiccups with -Dcanvass.seed=" + seed);
    }
}
