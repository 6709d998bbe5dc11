package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.List;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Reads with freshness requirements, on stale nodes. */
@Timeout(600)
@Tag("gate")
@ExtendWith(SharedCluster.class)
public class FreshReads {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int WRITES = 100;

    private final LocalCluster cluster;

    FreshReads(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aReadWithAWritesRevisionSeesItOnAnyNodeWithoutAQuorum() {
        LocalNode leader = cluster.awaitLeader();
        List<LocalNode> followers = cluster.others(leader).toList();
        for (int i = 0; i < WRITES; i++) {
            long revision = write(leader, "value-" + i);
            for (LocalNode follower : followers) {
                Http.Reply read = get(follower, "consistency=local&min-revision=" + revision);
                assertThat(read.body()).isEqualTo("value-" + i);
                assertThat(read.etag()).isEqualTo("\"" + revision + "\"");
            }
        }
    }

    @Test
    void anIsolatedNodeServesLocalReadsWithinTheStalenessLimit() {
        LocalNode leader = cluster.awaitLeader();
        LocalNode left = cluster.others(leader).findFirst().orElseThrow();
        long revision = write(leader, "seen");
        assertThat(get(left, "consistency=local&max-staleness=1m&max-lag=1000000&min-revision=" + revision).body())
                .isEqualTo("seen");

        cluster.others(left).forEach(LocalNode::pause);
        await("no leader contact for two seconds").atMost(LIMIT).untilAsserted(() -> assertThat(
                        get(left, "consistency=local&max-staleness=2s").body())
                .contains("/problems/too-stale", "last heard from the leader"));
        assertThat(get(left, "consistency=local&max-staleness=1h").body()).isEqualTo("seen");
        assertThat(get(left, "consistency=local").body()).isEqualTo("seen");
        assertThat(get(left, "timeout=500ms").body()).contains("/problems/no-quorum");
        Http.Reply later = get(left, "consistency=local&timeout=100ms&min-revision=" + (revision + 1));
        assertThat(later.status()).isEqualTo(503);
        assertThat(later.body()).contains("/problems/too-stale", "did not reach revision " + (revision + 1));

        cluster.others(left).forEach(LocalNode::resume);
        await("contact").atMost(LIMIT).untilAsserted(() -> assertThat(
                        get(left, "consistency=local&max-staleness=2s&max-lag=100").body())
                .isEqualTo("seen"));
    }

    private static long write(LocalNode node, String value) {
        Http.Reply written = node.http().put(node.url() + "/v1/kv/fresh", value);
        assertThat(written.isSuccess()).as(written.body()).isTrue();
        return written.json().path("revision").asLong();
    }

    private static Http.Reply get(LocalNode node, String query) {
        return node.http().get(node.url() + "/v1/kv/fresh?" + query);
    }
}
