package io.canvass.kv.e2e.faults;

import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;

import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.kv.e2e.load.SteadyLoad;

import static io.canvass.kv.e2e.harness.ZonedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

/** The scenario of {@link DetourFaultsIT}. */
final class DetourFaults {
    private static final int VALUE_BYTES = 500_000;
    private static final int SNAPSHOT_BYTES = 200_000_000;
    /** A slow machine cannot fill the default log in the seconds before a detour begins. */
    private static final List<String> SMALL_LOG =
            List.of("--kv.raft.log.compact-size=4MB", "--kv.raft.log.keep-size=500KB");

    private final ZonedCluster cluster;
    private final SplittableRandom random = new SplittableRandom(1);

    private DetourFaults(ZonedCluster cluster) {
        this.cluster = cluster;
    }

    /** @param args the {@link Tempo}, and a node's JVM arguments */
    public static void main(String[] args) {
        ZonedCluster.runAndExit(Tempo.valueOf(args[0]), List.of(args).subList(1, args.length), SMALL_LOG, cluster -> {
            DetourFaults faults = new DetourFaults(cluster);
            faults.writeMuchWhileALinkBreaks();
            faults.flapAndKillTheRelay();
            faults.catchUpThroughADetour();
        });
    }

    /** Writes that end after the detour has begun prove nothing, so the step is then repeated. */
    private void writeMuchWhileALinkBreaks() {
        for (int attempt = 1; !writeBeforeTheDetour(); attempt++) {
            assertThat(attempt).as("attempts whose detour began before the last write").isLessThan(5);
            NamespacedNode leader = cluster.awaitWhole();
            long first = leader.logIndex("firstIndex");
            for (int values = 0; leader.logIndex("firstIndex") == first; values++) {
                assertThat(values * VALUE_BYTES).as("bytes without a compaction").isLessThan(SNAPSHOT_BYTES);
                store(leader, VALUE_BYTES);
            }
        }
    }

    /** The last write starts a compaction, which would drop entries that the victim lacks. */
    private boolean writeBeforeTheDetour() {
        NamespacedNode leader = cluster.awaitWhole();
        Victim victim = new Victim(cluster, cluster.after(leader));
        store(leader, 1_500_000);
        victim.breakLinkTo(leader);
        long last = leader.logIndex("lastIndex");
        store(leader, 2_000_000);
        boolean beforeTheDetour = !victim.takesADetour();
        until("a compaction", () -> leader.logIndex("firstIndex") > last + 1);
        // A snapshot would come before these entries.
        long end = leader.logIndex("lastIndex");
        until("new entries", () -> victim.node().acceptsAWrite() && victim.node().logIndex("appliedIndex") > end + 2);

        assertThat(victim.hasReceivedASnapshot()).isFalse();
        System.out.println("No snapshot was needed. All writes came before the detour: " + beforeTheDetour);
        cluster.endFaults(victim.node());
        awaitDirectLinks();
        return beforeTheDetour;
    }

    /** Without its relay the leader has no majority, so requests may fail. */
    private void flapAndKillTheRelay() throws InterruptedException {
        try (SteadyLoad load = new SteadyLoad(cluster, cluster.nodes())) {
            for (int round = 0; round < 4; round++) {
                NamespacedNode leader = cluster.awaitWhole();
                Victim victim = new Victim(cluster, cluster.others(leader).get(round % 2));
                NamespacedNode relay = cluster.others(leader).get(1 - round % 2);
                victim.breakLinkTo(leader);
                until("a detour", () -> victim.takesADetour() && victim.node().acceptsAWrite());
                if (round == 2) {
                    load.slowDown();
                    relay.kill();
                    cluster.start(relay);
                    until("service through the new relay", () -> cluster.nodes().stream()
                            .allMatch(NamespacedNode::acceptsAWrite));
                }
                cluster.endFaults(victim.node());
                Thread.sleep(cluster.tempo().seconds(random.nextInt(3)));
            }
            cluster.awaitWhole();
            assertThat(load.violations()).isEmpty();
            System.out.println("Linearizable: " + load.requests() + " requests, " + load.failedRequests() + " failed");
        }
    }

    private void catchUpThroughADetour() {
        awaitDirectLinks();
        NamespacedNode leader = cluster.awaitWhole();
        long epoch = leader.health().epoch();
        Victim victim = new Victim(cluster, cluster.after(leader));
        victim.node().kill();
        store(leader, SNAPSHOT_BYTES);
        victim.leaveBehind();
        victim.breakLinkTo(leader);
        victim.start();

        assertThat(cluster.awaitWhole()).isSameAs(leader);
        assertThat(victim.hasReceivedASnapshot()).isTrue();
        assertThat(victim.takesADetour()).isTrue();
        assertThat(cluster.nodes()).extracting(node -> node.health().epoch()).containsOnly(epoch);
        System.out.println(victim.node() + " has caught up through a detour, and the epoch is still " + epoch);
    }

    private void awaitDirectLinks() {
        until("direct links", () -> cluster.nodes().stream().noneMatch(one -> new Victim(cluster, one).takesADetour()));
    }

    /** Base64 adds a third to these bytes. */
    private void store(NamespacedNode leader, int randomBytes) {
        byte[] value = new byte[VALUE_BYTES];
        for (int key = 0; key < randomBytes / VALUE_BYTES; key++) {
            random.nextBytes(value);
            assertThat(leader.send("PUT", "/v1/kv/bulk/" + key, Base64.getEncoder().encodeToString(value)).isSuccess())
                    .isTrue();
        }
    }
}
