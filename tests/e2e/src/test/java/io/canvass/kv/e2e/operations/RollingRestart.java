package io.canvass.kv.e2e.operations;

import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Balancer;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.kv.e2e.load.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Restarts each node in turn with SIGTERM, under load on all nodes. */
@Timeout(900)
@Tag("gate")
@ExtendWith(SharedCluster.class)
public class RollingRestart {
    private final LocalCluster cluster;
    private final Pace pace = Pace.inBursts();

    RollingRestart(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aRollingRestartTransfersLeadershipAndFailsNoRequest() {
        long epoch = cluster.awaitLeader().health().epoch();
        int handedOverBefore = handedOver();
        int linkAlarmsBefore = logged("LINK_BROKEN");
        int handOvers = 0;
        try (Balancer balancer = new Balancer(cluster.urls());
                Workload workload = Workload.through(balancer, Access.OPEN, pace)) {
            List<LocalNode> left = new ArrayList<>(cluster.nodes());
            while (!left.isEmpty()) {
                LocalNode leader = cluster.awaitLeader();
                assertThat(leader.health().epoch()).as("epoch after %d hand-overs", handOvers).isEqualTo(epoch + handOvers);
                // Restart the leader next if possible, to cause the most transfers.
                LocalNode node = left.contains(leader) ? leader : left.getFirst();
                handOvers += node == leader ? 1 : 0;
                left.remove(node);
                restart(node, workload);
            }
            assertThat(cluster.awaitLeader().health().epoch()).as("epoch at the end").isEqualTo(epoch + handOvers);
            workload.stop();
            System.out.printf("Rolling restart of %d nodes, %d of them leaders: %d requests, %d writes acknowledged, none failed: %s;"
                            + " longest pause between two writes %d ms, slowest request %d ms%n",
                    cluster.nodes().size(), handOvers, balancer.requests(), workload.acknowledged(), balancer.failures().isEmpty(),
                    workload.longestPause().toMillis(), balancer.slowest().toMillis());
            assertThat(balancer.failures()).as("requests that failed").isEmpty();
            cluster.nodes().forEach(workload::verify);
        }
        assertThat(handOvers).as("restarts of leaders").isPositive();
        assertThat(handedOver() - handedOverBefore).as("logged leadership transfers").isEqualTo(handOvers);
        assertThat(logged("LINK_BROKEN")).as("logged alarms for links").isEqualTo(linkAlarmsBefore);
    }

    private void restart(LocalNode node, Workload workload) {
        long begun = System.nanoTime();
        pace.hurry(node::stop);
        long ended = System.nanoTime();
        node.start();
        node.awaitReady();
        System.out.printf("%s: ended in %d ms, ready %d ms after its start%n",
                node, (ended - begun) / 1_000_000, (System.nanoTime() - ended) / 1_000_000);
        workload.awaitProgress();
    }

    private int handedOver() {
        return logged("Leadership was handed over in ");
    }

    private int logged(String text) {
        return (int) cluster.nodes().stream()
                .flatMap(node -> node.log().lines())
                .filter(line -> line.contains(text))
                .count();
    }
}
