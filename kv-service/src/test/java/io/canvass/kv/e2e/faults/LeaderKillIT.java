package io.canvass.kv.e2e.faults;

import java.time.Duration;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.load.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(300)
class LeaderKillIT {
    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(3);

    @Test
    @Tag("long")
    void writesResumeAfterALeaderKillAndNoAcknowledgedWriteIsLost() {
        LocalNode leader = cluster.awaitLeader();
        long epoch = leader.health().epoch();
        try (Workload workload = Workload.on(cluster.urls())) {
            leader.kill();
            workload.awaitProgress();
            Duration pause = workload.longestPause();
            LocalNode next = cluster.awaitLeader();
            workload.awaitProgress();

            // Printed but not asserted, because it depends on the machine's load.
            System.out.println("The leader was killed; longest time without an acknowledged write: " + pause);
            assertThat(next).isNotSameAs(leader);
            assertThat(next.health().epoch()).isGreaterThan(epoch);
            workload.verify(next);

            leader.start();
            leader.awaitReady();
            assertThat(cluster.awaitLeader()).as("the leader after the killed node returns").isSameAs(next);
            workload.verify(leader);
        }
    }

    @Test
    @Tag("long")
    void acknowledgedWritesSurviveKillingAllNodes() {
        try (Workload workload = Workload.on(cluster.urls())) {
            cluster.nodes().parallelStream().forEach(LocalNode::kill);
            cluster.nodes().forEach(LocalNode::start);
            cluster.nodes().forEach(LocalNode::awaitReady);
            workload.awaitProgress();
            workload.stop();
            cluster.nodes().forEach(workload::verify);
        }
    }
}
