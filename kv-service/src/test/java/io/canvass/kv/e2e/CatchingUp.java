package io.canvass.kv.e2e;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The cluster has low log limits, so that a returning node needs a snapshot. */
@Timeout(300)
@Tag("promise")
@ExtendWith(SharedCluster.class)
class CatchingUp {
    /** The node has read its own log, and has not yet asked the leader for more. */
    private static final String OPENED = "Opened the Raft store";

    private final LocalCluster cluster;

    CatchingUp(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aNodeFarBehindCatchesUpFromASnapshotUnderLoad() {
        LocalNode leader = cluster.awaitLeader();
        LocalNode away = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
        int logged = away.log().length();
        Pace pace = Pace.inBursts();
        long before;
        try (Workload workload = Workload.on(cluster.urls(), pace)) {
            away.kill();
            before = log(leader, "lastIndex");
            while (log(leader, "snapshotIndex") < before + SharedCluster.KEPT_ENTRIES) {
                workload.awaitProgress();
            }

            away.start();
            await("the start of " + away).atMost(LocalNode.START_LIMIT).until(() -> away.log().lastIndexOf(OPENED) > logged);
            pace.hurry(away::awaitReady);
            workload.awaitProgress();
            workload.stop();
            cluster.nodes().forEach(workload::verify);
        }
        assertThat(log(away, "snapshotIndex")).as("data from the snapshot").isGreaterThan(before);
    }

    private static long log(LocalNode node, String what) {
        return node.http().get(node.url() + Health.PATH).json().path("details").path("log").path(what).asLong();
    }

    @Test
    @Tag("long")
    void compactedLogsSurviveKillingAllNodes() {
        try (Workload workload = Workload.on(cluster.urls())) {
            LocalNode any = cluster.awaitLeader();
            while (log(any, "snapshotIndex") == 0) {
                workload.awaitProgress();
            }
            cluster.nodes().parallelStream().forEach(LocalNode::kill);
            cluster.nodes().forEach(LocalNode::start);
            cluster.nodes().forEach(LocalNode::awaitReady);
            workload.awaitProgress();
            workload.stop();
            cluster.nodes().forEach(workload::verify);
        }
    }
}
