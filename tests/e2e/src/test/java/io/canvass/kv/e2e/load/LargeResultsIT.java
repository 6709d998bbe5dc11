package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.Collections;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Small transactions with large results, on nodes with a 256 MiB heap ({@link Repository#jvmFlags}). */
@Timeout(600)
@Tag("long")
class LargeResultsIT {
    private static final int VALUE_BYTES = 1 << 20;
    private static final int READS = 7;
    /** Together, the results of these transactions are twice the heap size. */
    private static final int TRANSACTIONS = 80;

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(3);

    @Test
    void aFollowerAppliesAllTransactionsAfterAPauseAndAfterARestart() {
        LocalNode leader = cluster.awaitLeader();
        LocalNode follower = cluster.others(leader).findFirst().orElseThrow();
        try (Http http = new Http(PATIENCE)) {
            assertThat(http.put(leader.url() + "/v1/kv/large", "v".repeat(VALUE_BYTES)).isSuccess()).isTrue();
            follower.pause();
            String reads = String.join(",", Collections.nCopies(READS, "{\"get\":{\"key\":\"large\"}}"));
            for (int i = 0; i < TRANSACTIONS; i++) {
                Http.Reply reply = http.send("POST", leader.url() + "/v1/txn", "{\"then\":[" + reads + "]}");
                assertThat(reply.status()).as("transaction %d", i).isEqualTo(200);
                assertThat(reply.body()).hasSizeGreaterThan(READS * VALUE_BYTES);
            }
            follower.resume();
            assertApplies(http, leader, follower, "resumed");

            follower.kill();
            follower.start();
            follower.awaitReady();
            assertApplies(http, leader, follower, "restarted");
        }
        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(node.log()).doesNotContain("OutOfMemoryError"));
    }

    private static void assertApplies(Http http, LocalNode leader, LocalNode follower, String value) {
        assertThat(http.put(leader.url() + "/v1/kv/last", value).isSuccess()).isTrue();
        await("the last write on " + follower).atMost(PATIENCE)
                .until(() -> http.get(follower.url() + "/v1/kv/last?consistency=local").body().equals(value));
    }
}
