package io.canvass.kv.e2e.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.e2e.load.MixedLoad;
import io.canvass.proto.etcd.RangeRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Checks all guarantees of the README at once, on one cluster with TLS, tokens and both APIs, under kills and pauses. */
@Tag("gate")
@Timeout(3600)
class GuaranteesIT {
    /** The test asserts that no election happens, so a busy machine must not cause one. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
    /** Longer than the longest election timer, so that the timer has expired when the node resumes. */
    private static final Duration PAUSE = ELECTION_TIMEOUT.multipliedBy(2).plusSeconds(1);

    private final Secured secured = new Secured();

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(
            secured, 3, "--kv.raft.election-timeout=" + ELECTION_TIMEOUT.toMillis() + "ms", LocalCluster.RARE_HEARTBEATS,
            MixedLoad.QUICK_PROGRESS).withEtcdPorts();

    @Test
    @Tag("full")
    void peersNeedACertificateAndAllCredentialsChangeUnderLoad(@TempDir Path folder) throws Exception {
        PeerCertificates certificates = new PeerCertificates(cluster, secured);
        certificates.requireRefusalOfStrangers();
        certificates.rotateUnderLoad(folder.resolve("token"));
        certificates.requireAlarmAtExpiry();
        crashAllNodes();
    }

    @Test
    void allGuaranteesHoldUnderKillsAndPauses() throws Exception {
        RestrictedToken token = new RestrictedToken(cluster);
        token.requireItsRights();
        try (MixedLoad load = new MixedLoad(cluster, Secured.application(cluster))) {
            load.awaitProgress();
            pauseAndRestartFollowers(load);
            replaceLeader(load, LocalNode::pause, LocalNode::resume);
            replaceLeader(load, LocalNode::kill, LocalNode::start);
            crashAllNodes();
            load.awaitProgress();
            token.requireItsRights();
            token.revoke();
            requireAuthenticationOfEtcdClients();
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

    private void crashAllNodes() {
        cluster.nodes().parallelStream().forEach(LocalNode::kill);
        cluster.nodes().forEach(LocalNode::start);
        cluster.nodes().forEach(LocalNode::awaitReady);
    }

    private void requireUndisturbed(LocalNode leader, long epoch, MixedLoad load) {
        cluster.nodes().forEach(LocalNode::awaitReady);
        load.awaitProgress();
        assertThat(cluster.awaitLeader()).isSameAs(leader);
        assertThat(epoch(leader)).as("the epoch after a node's return").isEqualTo(epoch);
    }

    private void requireAuthenticationOfEtcdClients() {
        for (LocalNode node : cluster.nodes()) {
            try (EtcdConnection anonymous = new EtcdConnection(node, node.access().withToken(""))) {
                assertThatThrownBy(() -> anonymous.kv(LocalNode.START_LIMIT)
                                .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("counter")).build()))
                        .hasMessage("INVALID_ARGUMENT: etcdserver: user name is empty");
            }
        }
    }

    private static long epoch(LocalNode node) {
        return await("the health of " + node).until(node::health, health -> !health.status().isEmpty()).epoch();
    }
}
