package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.e2e.harness.Health;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NodeSettings;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A second process with the id of a voter, at another address. */
@Timeout(900)
@Tag("long")
class DuplicateNodesIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(5);

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(3, "--kv.cluster.replace-after=" + REPLACE_AFTER.toSeconds() + "s");

    @Test
    void aProcessOnACopyOfTheDirectoryIsRefused() throws IOException {
        LocalNode original = follower();
        try (LocalNode copy = second(original)) {
            original.stop();
            FileSystemUtils.copyRecursively(original.settings().dataDir(), copy.settings().dataDir());
            original.start();
            original.awaitReady();

            copy.start();
            awaitAlarm("DUPLICATE_NODE");
            await("a refusal of local reads").atMost(LIMIT).until(() -> localRead(copy).status() == 503);
            assertThat(copy.isReady()).isFalse();
            assertThat(original.isReady()).isTrue();
            assertThat(cluster.awaitLeader().health().reachable()).isEqualTo(3);
        }
    }

    @Test
    void anEmptyDuplicateDoesNotReplaceARestartingVoter() throws InterruptedException {
        LocalNode voter = follower();
        String directory = voter.health().directory();
        try (LocalNode stranger = second(voter)) {
            stranger.start();
            awaitAlarm("SAME_NODE_ID");
            voter.stop();
            Thread.sleep(REPLACE_AFTER.multipliedBy(4));
            voter.start();
            voter.awaitReady();
            assertThat(voter.health().directory()).isEqualTo(directory);
            assertThat(stranger.isReady()).isFalse();
            Health leader = cluster.awaitLeader().health();
            assertThat(leader.reachable()).isEqualTo(3);
            assertThat(leader.observers()).isZero();
        }
    }

    private LocalNode follower() {
        return cluster.others(cluster.awaitLeader()).findFirst().orElseThrow();
    }

    /** A node with the same id, other ports and no data. */
    private static LocalNode second(LocalNode node) {
        NodeSettings settings = node.settings();
        NodeSettings.Voter moved = new NodeSettings.Voter(node.id(), Ports.next(), Ports.next());
        List<NodeSettings.Voter> voters =
                settings.voters().stream().map(voter -> voter.id().equals(node.id()) ? moved : voter).toList();
        Path folder = settings.dataDir().resolveSibling("second");
        return new LocalNode(
                settings.withVoters(voters.toArray(NodeSettings.Voter[]::new))
                        .withHttpPort(moved.httpPort())
                        .withDataDir(folder.resolve("data")),
                folder);
    }

    private void awaitAlarm(String code) {
        await(code).atMost(LIMIT).until(() -> {
            LocalNode any = cluster.awaitLeader();
            return any.http().get(any.url() + "/v1/alarms").body().contains(code);
        });
    }

    private static Http.Reply localRead(LocalNode node) {
        return node.http().get(node.url() + "/v1/kv/any?consistency=local");
    }
}
