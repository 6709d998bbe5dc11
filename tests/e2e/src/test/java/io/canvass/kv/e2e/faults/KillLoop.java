package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.List;
import java.util.Random;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.kv.e2e.harness.StoredStates;
import io.canvass.kv.e2e.load.Workload;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Kills nodes under load. The cluster has low log limits, so the nodes restart from compacted logs. */
@Timeout(1800)
@Tag("full")
@Order(Integer.MAX_VALUE)
@ExtendWith(SharedCluster.class)
public class KillLoop {
    /** The kills after the first, which is a follower's. Override with {@code -Dcanvass.kill.rounds} (tests/README.md). */
    private static final int ROUNDS = Integer.getInteger("canvass.kill.rounds", 2);

    /** The node has read its own log, and has not yet asked the leader for more. */
    private static final String OPENED = "Opened the Raft store";

    /** A counter that gets one addition, with an idempotency key. */
    private static final String COUNTER = "restored";

    private final LocalCluster cluster;
    private final Pace pace = Pace.inBursts();

    KillLoop(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void repeatedKillsUnderLoadLoseNoAcknowledgedWrite() {
        long seed = Long.getLong("canvass.seed", System.nanoTime());
        System.out.println("Kill loop with -Dcanvass.seed=" + seed);
        Random random = new Random(seed);
        LocalNode leader = IdempotentWrites.awaitLeaderThatTakesKeys(cluster);
        LocalNode away = cluster.others(leader).findFirst().orElseThrow();
        HealthReports.awaitTruth(cluster, cluster.nodes());
        try (Workload workload = Workload.on(cluster.urls(), pace)) {
            away.kill();
            HealthReports.awaitTruth(cluster, cluster.others(away).toList());
            assertThat(away.health().status()).as("the answer of a node that was killed").isEmpty();

            String result = add(leader);
            catchUpFromASnapshot(away, workload);
            cluster.transferTo(away);
            assertThat(add(away)).as("the stored result from the snapshot").isEqualTo(result);

            for (int round = 1; round <= ROUNDS; round++) {
                List<LocalNode> victims = victims(round, random);
                System.out.println("Round " + round + ": SIGKILL of " + victims.stream().map(LocalNode::id).toList());
                workload.awaitProgress();
                victims.parallelStream().forEach(LocalNode::kill);
                victims.forEach(LocalNode::start);
                victims.forEach(LocalNode::awaitReady);
            }
            workload.awaitProgress();
            workload.stop();
            cluster.nodes().forEach(workload::verify);
            assertThat(cluster.nodes()).allSatisfy(node -> assertThat(add(node)).as("the stored result").isEqualTo(result));
        }
        StoredStates.assertSame(cluster);
    }

    /** Starts a killed node once the others have compacted all that it has missed so far. It catches up under load. */
    private void catchUpFromASnapshot(LocalNode away, Workload workload) {
        long missed = cluster.awaitLeader().logIndex("lastIndex");
        while (cluster.others(away).anyMatch(node -> node.logIndex("snapshotIndex") < missed + SharedCluster.KEPT_ENTRIES)) {
            workload.awaitProgress();
        }
        int logged = away.log().length();
        away.start();
        await("the start of " + away).atMost(LocalNode.START_LIMIT).pollInterval(Duration.ofMillis(200))
                .until(() -> away.log().lastIndexOf(OPENED) > logged);
        pace.hurry(away::awaitReady);
        await("a snapshot for " + away).atMost(LocalNode.START_LIMIT).until(() -> away.logIndex("snapshotIndex") > missed);
    }

    private static String add(LocalNode node) {
        return IdempotentWrites.added(node.http(), node, COUNTER);
    }

    /** Cycles through the leader, all nodes, and a random node. */
    private List<LocalNode> victims(int round, Random random) {
        return switch (round % 3) {
            case 1 -> List.of(cluster.awaitLeader());
            case 2 -> cluster.nodes();
            default -> List.of(cluster.nodes().get(random.nextInt(cluster.nodes().size())));
        };
    }
}
