package io.canvass.kv.e2e.operations;

import java.time.Duration;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The cluster has used only {@code /v1}, so its state does not show which protocol version it has agreed on. */
@Timeout(600)
@Tag("full")
class AbsentMemberIT {
    private static final Duration LIMIT = LocalNode.START_LIMIT;
    private static final String REFUSAL =
            "kv-2 supports protocol versions up to 11, but the cluster has agreed on version";

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(1, "--kv.shutdown.lame-duck=0s");

    @Test
    void neitherAnAbsentNorAnOlderMemberLowersWhatTheClusterCanDo() {
        LocalNode leader = cluster.awaitLeader();
        assertLeasesWork(leader);
        LocalNode older = cluster.add("kv-2", "--kv.raft.protocol-version=11");
        String member = "{\"id\":\"kv-2\",\"address\":\"" + older.settings().peerAddress()
                + "\",\"promote\":\"manual\"}";
        await().atMost(LIMIT).until(
                () -> leader.http().send("POST", leader.url() + "/v1/cluster/members", member), Http.Reply::isSuccess);
        assertLeasesWork(leader);

        leader.kill();
        leader.start();
        leader.awaitReady();
        assertLeasesWork(leader);

        older.start();
        await("the reason on both sides").atMost(LIMIT)
                .until(() -> leader.log().contains(REFUSAL) && older.log().contains(REFUSAL));
        assertLeasesWork(leader);
        assertThat(older.isReady()).isFalse();
        assertThat(await().atMost(LIMIT).ignoreExceptions().until(() -> older.logIndex("lastIndex"), _ -> true))
                .isZero();
    }

    private static void assertLeasesWork(LocalNode node) {
        Http.Reply put = node.http().put(node.url() + "/v1/kv/short?ttl=200ms", "x");
        assertThat(put.isSuccess()).as(put.body()).isTrue();
        await("the expiry").atMost(LIMIT).until(() -> node.http().get(node.url() + "/v1/kv/short").status() == 404);
    }
}
