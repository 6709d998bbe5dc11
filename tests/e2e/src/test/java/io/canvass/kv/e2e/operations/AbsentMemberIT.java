package io.canvass.kv.e2e.operations;

import java.time.Duration;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.store.model.Commands;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A cluster of the newest protocol adds a member that is capped at the oldest. */
@Timeout(600)
@Tag("full")
class AbsentMemberIT {
    private static final Duration LIMIT = LocalNode.START_LIMIT;
    private static final String REFUSAL =
            "kv-2 supports protocol versions up to " + Commands.FLOOR + ", but the cluster has agreed on version";

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(1, "--kv.shutdown.lame-duck=0s");

    @Test
    void neitherAnAbsentNorAnOlderMemberLowersWhatTheClusterCanDo() {
        LocalNode leader = cluster.awaitLeader();
        await().atMost(LIMIT).untilAsserted(() -> assertNewestProtocol(leader));
        LocalNode older = cluster.add("kv-2", "--kv.raft.protocol-version=" + Commands.FLOOR);
        String member = "{\"id\":\"kv-2\",\"address\":\"" + older.settings().peerAddress()
                + "\",\"promote\":\"manual\"}";
        await().atMost(LIMIT).until(
                () -> leader.http().send("POST", leader.url() + "/v1/cluster/members", member), Http.Reply::isSuccess);
        assertNewestProtocol(leader);

        leader.kill();
        leader.start();
        leader.awaitReady();
        assertNewestProtocol(leader);

        older.start();
        await("the reason on both sides").atMost(LIMIT)
                .until(() -> leader.log().contains(REFUSAL) && older.log().contains(REFUSAL));
        assertNewestProtocol(leader);
        assertThat(older.isReady()).isFalse();
        assertThat(await().atMost(LIMIT).ignoreExceptions().until(() -> older.logIndex("lastIndex"), _ -> true))
                .isZero();
    }

    /** Below protocol 16, a declaration marks its entries with its former path, and not with its name. */
    private static void assertNewestProtocol(LocalNode leader) {
        Http.Reply reply = leader.http().send("POST", leader.url() + "/v1/auth/apply", """
                {"name": "team", "formerly": ["old/path"], "roles": [{"name": "app", "rights": [{"right": "monitor"}]}]}
                """);
        assertThat(reply.isSuccess()).as(reply.body()).isTrue();
        assertThat(leader.http().get(leader.url() + "/v1/auth/roles/app").body()).contains("[\"team\"]");
    }
}
