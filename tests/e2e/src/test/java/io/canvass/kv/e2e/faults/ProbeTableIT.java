package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.canvass.kv.e2e.harness.FaultySync;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Checks the probe table of docs/operate/monitoring.md on real processes, for the states that no other
 * integration test covers.
 */
@Timeout(400)
@EnabledIf(value = "canCompile", disabledReason = "the layer that makes syncs hang is compiled by cc, on Linux only")
@Tag("long")
class ProbeTableIT {
    private static final FaultySync FAULTS = new FaultySync();
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** A long election timeout gives the test time to see a node that has no leader but is still ready. */
    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(
            FAULTS, 3, "--kv.raft.election-timeout=6s", "--kv.raft.disk-stall-limit=1s",
            "--kv.health.liveness.stuck-limit=4s", "--kv.shutdown.lame-duck=10s");

    static boolean canCompile() {
        String missing = FaultySync.missing();
        if (!missing.isEmpty()) {
            System.out.println("ProbeTableIT is skipped: " + missing);
        }
        return missing.isEmpty();
    }

    @Test
    void leaderLossFailsClusterHealthThenReadinessButNeverLiveness() {
        LocalNode leader = cluster.awaitLeader();
        cluster.nodes().forEach(node -> ProbeAnswers.await(node, ProbeAnswers.WELL, "a member that has its leader"));

        List<LocalNode> followers = cluster.others(leader).toList();
        LocalNode survivor = followers.getFirst();
        List<LocalNode> others = cluster.others(survivor).toList();
        others.forEach(LocalNode::pause);
        ProbeAnswers.await(survivor, new ProbeAnswers(true, true, "DOWN"), "an election in progress");
        ProbeAnswers.await(survivor, ProbeAnswers.NOT_READY, "no leader for longer");

        others.forEach(LocalNode::resume);
        cluster.nodes().forEach(node -> ProbeAnswers.await(node, ProbeAnswers.WELL, "a leader again"));
    }

    @Test
    void nodesInAMinorityAreLiveButNotReady() {
        LocalNode leader = cluster.awaitLeader();
        List<LocalNode> followers = cluster.others(leader).toList();
        followers.forEach(LocalNode::pause);
        ProbeAnswers.await(leader, ProbeAnswers.NOT_READY, "a leader cut off from the others");

        leader.kill();
        leader.start();
        ProbeAnswers.await(leader, ProbeAnswers.NOT_READY, "a voter that starts and hears no leader");

        followers.forEach(LocalNode::resume);
        cluster.nodes().forEach(node -> ProbeAnswers.await(node, ProbeAnswers.WELL, "a leader again"));
    }

    @Test
    void permanentObserversAreReadyButJoiningAndRemovedNodesAreNot() {
        LocalNode leader = cluster.awaitLeader();
        LocalNode fourth = cluster.add("kv-4", "--kv.cluster.auto-join=false");
        fourth.start();
        // The leader does not contact the new node until it is a member.
        ProbeAnswers.await(fourth, ProbeAnswers.NOT_READY, "a node that waits to be added");

        String body = JsonMapper.shared().writeValueAsString(Map.of(
                "id", fourth.id(), "address", fourth.settings().peerAddress(), "url", fourth.url(),
                "directoryId", fourth.health().directory(), "promote", "manual"));
        asked(leader, "POST", "/v1/cluster/members", body);
        ProbeAnswers.await(fourth, ProbeAnswers.WELL, "an observer for good that has caught up");

        asked(leader, "DELETE", "/v1/cluster/members/" + fourth.id(), "");
        ProbeAnswers.await(fourth, ProbeAnswers.NOT_READY, "a node that was removed");
        assertThat(fourth.health().role()).isEqualTo("REMOVED");
    }

    @Test
    void aStoppingNodeIsNotReadyButStillServes() {
        LocalNode leader = cluster.awaitLeader();
        LocalNode follower = cluster.others(leader).findFirst().orElseThrow();
        follower.beginStop();
        // The node still has a leader, so cluster health is not DOWN.
        ProbeAnswers.await(follower, new ProbeAnswers(true, false, "UP"), "a node that drains");
        assertThat(follower.http().get(follower.url() + "/v1/kv/none").status()).as("a read meanwhile").isEqualTo(404);
        assertThat(follower.awaitExit()).as("by SIGTERM").isEqualTo(143);
    }

    @Test
    void aHangingSyncFailsAllProbesTemporarilyAndAFailedSyncPermanently() {
        LocalNode leader = cluster.awaitLeader();
        FAULTS.begin(leader, FaultySync.Kind.HANG);
        cluster.others(leader).forEach(node -> node.http().put(node.url() + "/v1/kv/a", "1"));
        ProbeAnswers.await(leader, ProbeAnswers.BROKEN, "a sync that hangs");
        FAULTS.end(leader);
        ProbeAnswers.await(leader, ProbeAnswers.WELL, "a sync that came back");

        LocalNode next = cluster.awaitLeader();
        FAULTS.begin(next, FaultySync.Kind.FAIL);
        next.http().put(next.url() + "/v1/kv/b", "1");
        ProbeAnswers.await(next, ProbeAnswers.BROKEN, "a sync that failed");
        FAULTS.end(next);
        // The node stays down even after the others elect a leader.
        cluster.awaitLeaderOf(cluster.others(next).toList());
        assertThat(ProbeAnswers.of(next)).isEqualTo(ProbeAnswers.BROKEN);
    }

    /** Retries after temporary errors. */
    private static void asked(LocalNode node, String method, String path, String body) {
        await(method + " " + path).atMost(LIMIT).untilAsserted(() -> {
            Http.Reply reply = node.http().send(method, node.url() + path, body);
            assertThat(reply.isSuccess()).as("%s", reply).isTrue();
        });
    }
}
