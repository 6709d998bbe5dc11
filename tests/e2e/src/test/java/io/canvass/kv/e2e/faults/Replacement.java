package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LeaderChanges;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.canvass.kv.e2e.load.SteadyLoad;

import static io.canvass.kv.e2e.harness.ZonedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A node with an empty disk replaces a lost follower, as in the runbook for a lost disk. Its snapshot fills the
 * leader's uplink, which is as good as any other. The epoch must stay, and the other nodes must serve their clients.
 */
final class Replacement {
    private static final int VALUE_BYTES = 500_000;
    private static final int MAX_ATTEMPTS = 3;

    enum Form {
        /**
         * 100 Mbit/s. The snapshot takes 20 election timeouts, but the queue runs empty between its tables. Four are
         * enough to raise the leader's shortest round trip.
         */
        LONG(Tempo.PRODUCTION, 12_500_000, Duration.ofMillis(100), 250_000_000, 4),
        /**
         * 2 Mbit/s, which busy cores can fill too. The snapshot takes 13 election timeouts. A leader that took its
         * round trips for slowness would hand over within 11.5.
         */
        SHORT(Tempo.PATIENT, 250_000, Duration.ofMillis(300), 13_000_000, 12);

        private final Tempo tempo;
        private final int bytesPerSecond;
        private final Duration queue;
        private final int stateBytes;
        /** How long the uplink must stay full. */
        private final Duration full;

        Form(Tempo tempo, int bytesPerSecond, Duration queue, int stateBytes, int fullTimeouts) {
            this.tempo = tempo;
            this.bytesPerSecond = bytesPerSecond;
            this.queue = queue;
            this.stateBytes = stateBytes;
            this.full = tempo.seconds(fullTimeouts);
        }
    }

    private final ZonedCluster cluster;
    private final Form form;

    private Replacement(ZonedCluster cluster, Form form) {
        this.cluster = cluster;
        this.form = form;
    }

    /** @param args the {@link Form}, the number of voters, and a node's JVM arguments */
    public static void main(String[] args) {
        Form form = Form.valueOf(args[0]);
        // One flush puts the values into one table. The queue would run empty at the small files between two tables.
        List<String> settings = form == Form.LONG
                ? List.of()
                : List.of("--kv.raft.log.compact-size=12MB", "--kv.raft.log.keep-size=1MB");
        ZonedCluster.runAndExit(Integer.parseInt(args[1]), List.of(), form.tempo, List.of(args).subList(2, args.length),
                settings, cluster -> new Replacement(cluster, form).run());
    }

    /** A queue that runs empty, as when the new node pauses, ends the slowness. The replacement is then repeated. */
    private void run() throws InterruptedException {
        if (form == Form.LONG) {
            SteadyLoad.warmUp(cluster);
        }
        fillTheState();
        for (int attempt = 1; replace().compareTo(form.full) < 0; attempt++) {
            assertThat(attempt).as("snapshots that filled the uplink too briefly").isLessThan(MAX_ATTEMPTS);
        }
    }

    private void fillTheState() {
        NamespacedNode leader = cluster.awaitWhole();
        SplittableRandom random = new SplittableRandom(1);
        byte[] value = new byte[VALUE_BYTES];
        for (int key = 0; key < form.stateBytes / VALUE_BYTES; key++) {
            random.nextBytes(value);
            assertThat(leader.put("bulk/" + key, value)).matches(Http.Reply::isSuccess);
        }
        until("compacted logs", () -> cluster.nodes().stream().allMatch(node -> node.logIndex("firstIndex") > 1));
    }

    /** Returns the longest time for which the leader's uplink stayed full. */
    private Duration replace() {
        cluster.nodes().forEach(
                node -> cluster.links().limitUplink(node, ZonedCluster.ONE_WAY, form.bytesPerSecond, form.queue));
        NamespacedNode leader = cluster.awaitWhole();
        long epoch = leader.health().epoch();
        Victim lost = new Victim(cluster, cluster.after(leader));
        LeaderChanges changes = new LeaderChanges(cluster.others(lost.node()));
        try (SteadyLoad load = new SteadyLoad(cluster, cluster.others(lost.node()))) {
            if (form == Form.SHORT) {
                load.slowDown();
            }
            long lostNanos = System.nanoTime();
            cluster.wipe(lost.node());
            lost.start();
            until("the replacement", () -> lost.witness().send("POST", lost.memberPath() + "/replace", "").isSuccess());
            SlowProbes probes = new SlowProbes(leader);
            Duration interval = form.tempo.seconds(1).dividedBy(3);
            await("a ready node").atMost(LocalNode.START_LIMIT).pollInterval(interval).until(() -> {
                probes.sample();
                return leader.health().epoch() > epoch || lost.node().send("GET", "/readyz", "").isSuccess();
            });
            long readyNanos = System.nanoTime();
            Duration full = probes.longest();

            assertThat(changes.count()).as("changes of leader, after a full uplink for %s%s", full, changes.stories())
                    .isZero();
            assertThat(cluster.awaitWhole().health().epoch()).isEqualTo(epoch);
            assertThat(load.finish()).isEmpty();
            assertThat(lost.hasReceivedASnapshot()).isTrue();
            System.out.printf("%d voters: ready after %d s, uplink full for %d ms, %d requests, longest pause %d ms%n",
                    cluster.nodes().size(), Duration.ofNanos(readyNanos - lostNanos).toSeconds(), full.toMillis(),
                    load.requests(), load.times().longestPause(lostNanos, readyNanos).toMillis());
            return full;
        }
    }
}
