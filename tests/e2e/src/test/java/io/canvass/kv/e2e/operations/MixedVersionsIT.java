package io.canvass.kv.e2e.operations;

import java.time.Duration;

import io.canvass.kv.e2e.harness.Health;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.StoredStates;
import io.canvass.kv.e2e.load.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** One of three nodes has Pre-Vote turned off, and answers like a peer that does not support it. */
@Timeout(600)
class MixedVersionsIT {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    /** Several attempts are allowed, because a response can arrive just after its pre-vote round has timed out. */
    private static final int ATTEMPTS = 10;

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.withOldPeer(3);

    @Test
    @Tag("long")
    void electionsFallBackWhenAPeerDoesNotSupportPreVote() {
        LocalNode old = cluster.nodes().getFirst();
        assertThat(preVote(old).path("enabled").asBoolean(true)).as("Pre-Vote of the old peer").isFalse();
        try (Workload workload = Workload.on(cluster.urls())) {
            electWithTheOldPeerAlone(old, cluster.nodes().getLast());
            workload.awaitProgress();

            LocalNode killed = cluster.awaitLeader();
            long epoch = killed.health().epoch();
            killed.kill();
            workload.awaitProgress();
            LocalNode next = cluster.awaitLeader();
            assertThat(next).isNotSameAs(killed);
            assertThat(next.health().epoch()).isGreaterThan(epoch);

            killed.start();
            killed.awaitReady();
            workload.awaitProgress();
            cluster.awaitLeader();
            cluster.nodes().forEach(workload::verify);
        }
        assertThat(preVote(old).path("roundsTotal").asLong(-1)).as("pre-votes of the old peer").isZero();
        StoredStates.assertSame(cluster);
    }

    /** With the third node stopped, the only peer left to ask does not support Pre-Vote. */
    private void electWithTheOldPeerAlone(LocalNode old, LocalNode asker) {
        LocalNode third = cluster.others(old).filter(node -> node != asker).findFirst().orElseThrow();
        cluster.transferTo(old);
        third.kill();
        double before = fallbacks(asker);
        for (int attempt = 0; fallbacks(asker) == before; attempt++) {
            assertThat(attempt).as("failed attempts with the old peer").isLessThan(ATTEMPTS);
            // If the old peer led, its first heartbeat would end the round before its response arrived.
            cluster.transferTo(asker);
            old.pause();
            await(asker + " canvasses").atMost(LIMIT).until(() -> asker.health().role().equals("PROSPECTIVE"));
            old.resume();
            cluster.awaitLeader();
        }
        third.start();
        third.awaitReady();
        cluster.awaitLeader();
    }

    /** The number of pre-vote rounds that ended because a peer does not support them. */
    private static double fallbacks(LocalNode node) {
        return node.http().get(node.url() + "/actuator/prometheus").body().lines()
                .filter(line -> line.startsWith("kv_raft_elections_total{")
                        && line.contains("phase=\"prevote\"")
                        && line.contains("outcome=\"unsupported_version\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static JsonNode preVote(LocalNode node) {
        return node.http().get(node.url() + Health.PATH).json().path("details").path("preVote");
    }
}
