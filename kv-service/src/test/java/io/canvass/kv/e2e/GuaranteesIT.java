package io.canvass.kv.e2e;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Checks all guarantees of the README at once, on one cluster with TLS and tokens, under kills and pauses. */
@Tag("promise")
@Timeout(900)
class GuaranteesIT {
    /** The test asserts that no election happens, so a busy machine must not cause one. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(4);
    /** Longer than the longest election timer, so that the timer has expired when the node resumes. */
    private static final Duration PAUSE = ELECTION_TIMEOUT.multipliedBy(2).plusSeconds(1);

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(
            new Secured(), 3, "--kv.raft.election-timeout=" + ELECTION_TIMEOUT.toMillis() + "ms", MixedLoad.QUICK_PROGRESS);

    @Test
    void allGuaranteesHoldUnderKillsAndPauses() throws InterruptedException {
        try (MixedLoad load = new MixedLoad(cluster, Secured.application(cluster))) {
            load.awaitProgress();
            pauseAndRestartFollowers(load);
            replaceLeader(load, LocalNode::pause, LocalNode::resume);
            replaceLeader(load, LocalNode::kill, LocalNode::start);
            crashAllNodes(load);
            requireAuthentication();
            load.verify();
        }
    }

    private void pauseAndRestartFollowers(MixedLoad load) throws InterruptedException {
        LocalNode leader = cluster.awaitLeader();
        long epoch = epoch(leader);
        List<LocalNode> followers = cluster.others(leader).toList();

        followers.getFirst().pause();
        Thread.sleep(PAUSE);
        followers.getFirst().resume();
        requireUndisturbed(leader, epoch, load);

        followers.getLast().kill();
        followers.getLast().start();
        requireUndisturbed(leader, epoch, load);
    }

    /** The other nodes must elect a leader, and the return of the old leader must not disturb it. */
    private void replaceLeader(MixedLoad load, Consumer<LocalNode> fault, Consumer<LocalNode> repair) {
        LocalNode old = cluster.awaitLeader();
        fault.accept(old);
        LocalNode next = cluster.awaitLeaderOf(cluster.others(old).toList());
        long epoch = epoch(next);
        // Writes that the old leader has missed, so that a stale read from it would be noticed.
        load.awaitWrites();
        repair.accept(old);
        requireUndisturbed(next, epoch, load);
    }

    private void crashAllNodes(MixedLoad load) {
        cluster.nodes().parallelStream().forEach(LocalNode::kill);
        cluster.nodes().forEach(LocalNode::start);
        cluster.nodes().forEach(LocalNode::awaitReady);
        load.awaitProgress();
    }

    private void requireUndisturbed(LocalNode leader, long epoch, MixedLoad load) {
        cluster.nodes().forEach(LocalNode::awaitReady);
        load.awaitProgress();
        assertThat(cluster.awaitLeader()).isSameAs(leader);
        assertThat(epoch(leader)).as("the epoch after a node's return").isEqualTo(epoch);
    }

    private void requireAuthentication() {
        for (LocalNode node : cluster.nodes()) {
            try (Http anonymous = new Http(LocalNode.START_LIMIT, node.access().withToken(""))) {
                assertThat(anonymous.put(node.url() + "/v1/kv/anonymous", "v").status()).isEqualTo(401);
                assertThat(anonymous.get(node.url() + "/v1/kv/counter").status()).isEqualTo(401);
            }
        }
    }

    private static long epoch(LocalNode node) {
        return await("the health of " + node).until(node::health, health -> !health.status().isEmpty()).epoch();
    }
}
