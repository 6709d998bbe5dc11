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

/** A cluster of the newest protocol adds a member that is capped at 14. */
@Timeout(600)
@Tag("full")
class AbsentMemberIT {
    private static final Duration LIMIT = LocalNode.START_LIMIT;
    private static final String REFUSAL =
            "kv-2 supports protocol versions up to 14, but the cluster has agreed on version";

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(1, "--kv.shutdown.lame-duck=0s");

    @Test
    void neitherAnAbsentNorAnOlderMemberLowersWhatTheClusterCanDo() {
        LocalNode leader = cluster.awaitLeader();
        assertDeclarationsWork(leader);
        LocalNode older = cluster.add("kv-2", "--kv.raft.protocol-version=14");
        String member = "{\"id\":\"kv-2\",\"address\":\"" + older.settings().peerAddress()
                + "\",\"promote\":\"manual\"}";
        await().atMost(LIMIT).until(
                () -> leader.http().send("POST", leader.url() + "/v1/cluster/members", member), Http.Reply::isSuccess);
        assertDeclarationsWork(leader);

        leader.kill();
        leader.start();
        leader.awaitReady();
        assertDeclarationsWork(leader);

        older.start();
        await("the reason on both sides").atMost(LIMIT)
                .until(() -> leader.log().contains(REFUSAL) && older.log().contains(REFUSAL));
        assertDeclarationsWork(leader);
        assertThat(older.isReady()).isFalse();
        assertThat(await().atMost(LIMIT).ignoreExceptions().until(() -> older.logIndex("lastIndex"), _ -> true))
                .isZero();
    }

    /** Only from protocol 15 on does a declaration delete the role that it no longer has. */
    private static void assertDeclarationsWork(LocalNode node) {
        declare(node, "{\"roles\":[{\"name\":\"app\",\"rights\":[{\"right\":\"monitor\"}]}]}");
        assertThat(node.http().get(node.url() + "/v1/auth/roles/app").status()).isEqualTo(200);
        declare(node, "{\"roles\":[]}");
        assertThat(node.http().get(node.url() + "/v1/auth/roles/app").status()).isEqualTo(404);
    }

    private static void declare(LocalNode node, String access) {
        Http.Reply reply = node.http().send("POST", node.url() + "/v1/auth/apply", access, "Kv-Declaration-Name", "a");
        assertThat(reply.isSuccess()).as(reply.body()).isTrue();
    }
}
