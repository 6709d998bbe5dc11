package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Keys;
import io.canvass.kv.e2e.harness.Kvctl;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NodeSettings;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.kv.e2e.load.Workload;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static io.canvass.kv.e2e.operations.Backups.PATIENCE;
import static io.canvass.kv.e2e.operations.Backups.RAISE;
import static io.canvass.kv.e2e.operations.Backups.compactRevision;
import static io.canvass.kv.e2e.operations.Backups.exported;
import static io.canvass.kv.e2e.operations.Backups.item;
import static io.canvass.kv.e2e.operations.Backups.items;
import static io.canvass.kv.e2e.operations.Backups.recover;
import static io.canvass.kv.e2e.operations.Backups.revisionOf;
import static io.canvass.kv.e2e.operations.Backups.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Takes a snapshot, restores it to a new cluster, and recovers one node of that cluster, with kvctl. */
@Timeout(900)
@Tag("full")
@ExtendWith(SharedCluster.WithDefaultLog.class)
public class BackupAndRecovery {
    private final LocalCluster cluster;
    private final List<LocalNode> restored = new ArrayList<>();

    @TempDir
    private Path folder;

    BackupAndRecovery(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void endRestoredNodes() {
        restored.forEach(LocalNode::close);
    }

    @Test
    void aFollowersSnapshotUnderLoadRestoresToAClusterWhoseLastNodeCanBeRecovered() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        Path file = saveUnderLoad(leader);
        JsonNode verified = verify(leader, file);
        long revision = verified.path("revision").asLong();
        assertThat(Kvctl.run(folder, "snapshot", "verify", file)).contains("is valid", "revision " + revision);

        restore(file);
        LocalNode newLeader = cluster.awaitLeaderOf(restored);
        Map<String, JsonNode> original = items(leader);
        for (LocalNode node : restored) {
            compare(original, items(node), revision);
            assertThat(compactRevision(node)).as(node.id()).isGreaterThan(revision + RAISE);
        }
        assertThat(items(newLeader)).hasSize((int) verified.path("keys").asLong() - counters(newLeader));
        assertThat(revisionOf(write(newLeader, Keys.name("fixed", 0), "after"))).isGreaterThan(revision + RAISE);
        requireRefusalOf(verified.path("clusterId").asString(), newLeader);

        recoverAFollower(newLeader);
    }

    private Path saveUnderLoad(LocalNode leader) {
        LocalNode follower = cluster.others(leader).findFirst().orElseThrow();
        for (int i = 0; i < 100; i++) {
            write(leader, Keys.name("fixed", i), "value " + i);
        }
        Path file = folder.resolve("backup");
        try (Workload workload = Workload.on(cluster.urls())) {
            assertThat(Kvctl.run(folder, "snapshot", "save", file, "--url", follower.url())).contains(follower.id());
            workload.awaitProgress();
            workload.verify(leader);
        }
        await("the copy is removed").atMost(PATIENCE).untilAsserted(() -> assertThat(exported(follower)).isEmptyDirectory());
        return file;
    }

    /** The other two nodes are lost, with their data. */
    private void recoverAFollower(LocalNode leader) throws IOException {
        LocalNode survivor = restored.stream().filter(node -> node != leader).findFirst().orElseThrow();
        List<LocalNode> lost = restored.stream().filter(node -> node != survivor).toList();
        long revision = revisionOf(write(leader, Keys.name("fixed", 1), "the last write"));
        // These reads are linearizable, so the survivor has every write.
        Map<String, JsonNode> before = items(survivor);
        String earlier = await().atMost(PATIENCE)
                .until(() -> survivor.http().get(survivor.url() + "/v1/cluster"), Http.Reply::isSuccess)
                .json().path("clusterId").asString();
        for (LocalNode node : lost) {
            node.kill();
            FileSystemUtils.deleteRecursively(node.settings().dataDir());
        }
        Path dataDir = survivor.settings().dataDir();
        Shell.Result running = Kvctl.result(folder, "recover", "--data-dir", dataDir, "--i-accept-data-loss");
        assertThat(running.exitValue()).as("on a node that runs: %s", running).isEqualTo(1);
        survivor.kill();
        assertThat(Kvctl.run(folder, "recover", "--data-dir", dataDir))
                .contains("Abandoned: ", "Nothing was changed")
                .contains(lost.stream().map(LocalNode::id).toList());

        recover(folder, survivor);

        assertThat(survivor.health().leads()).isTrue();
        assertThat(items(survivor)).isEqualTo(before);
        long raised = compactRevision(survivor);
        assertThat(raised).isGreaterThan(revision);
        assertThat(revisionOf(write(survivor, Keys.name("fixed", 0), "recovered"))).isEqualTo(raised + 1);
        requireRefusalOf(earlier, survivor);
    }

    /**
     * Keys that have not changed since the snapshot must be restored identically, including the ETag. No restored key may be
     * newer than the snapshot or than its original.
     */
    private static void compare(Map<String, JsonNode> original, Map<String, JsonNode> restored, long revision) {
        assertThat(original.keySet()).containsAll(restored.keySet());
        original.forEach((key, then) -> {
            if (then.path("revision").asLong() <= revision) {
                assertThat(restored.get(key)).as(key).isEqualTo(then);
            }
        });
        restored.forEach((key, item) -> {
            assertThat(item.path("revision").asLong()).as(key).isLessThanOrEqualTo(revision);
            long version = item(original, key).path("version").asLong();
            assertThat(item.path("version").asLong()).as(key).isLessThanOrEqualTo(version);
        });
        assertThat(restored.keySet().stream().filter(key -> key.startsWith("fixed/"))).hasSize(100);
    }

    private void restore(Path file) {
        List<NodeSettings.Voter> voters = IntStream.rangeClosed(1, 3)
                .mapToObj(n -> new NodeSettings.Voter("r-" + n, Ports.next(), Ports.next()))
                .toList();
        String list = voters.stream().map(NodeSettings.Voter::text).collect(Collectors.joining(","));
        List<LocalNode> nodes = voters.stream()
                .map(voter -> {
                    Path own = folder.resolve(voter.id());
                    NodeSettings settings = new NodeSettings(voter.id(), voter.httpPort(), own.resolve("data"), voters, null)
                            .with(List.of(SharedCluster.ELECTION_TIMEOUT));
                    try {
                        Files.createDirectories(own);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    Kvctl.run(folder, "restore", file, "--data-dir", settings.dataDir(), "--node-id", voter.id(),
                            "--voters", list);
                    return new LocalNode(settings, own);
                })
                .toList();
        restored.addAll(nodes);
        nodes.forEach(LocalNode::start);
        nodes.forEach(LocalNode::awaitReady);
    }

    private static void requireRefusalOf(String earlierCluster, LocalNode node) {
        Http.Reply reply = await().atMost(PATIENCE)
                .until(() -> node.http().put(node.url() + "/v1/kv/stale", "", "Kv-Cluster-Id", earlierCluster), answer -> answer.status() >= 200);
        assertThat(reply.body()).contains("cluster-changed");
    }

    private JsonNode verify(LocalNode node, Path file) {
        Shell.Result result = Shell.run(folder, PATIENCE, List.of("curl", "-sS", "--fail-with-body",
                "-H", "Expect:", "-T", file.toString(), "-X", "POST", node.url() + "/v1/snapshot/verify"));
        assertThat(result.exitValue()).as("%s", result).isZero();
        return JsonMapper.shared().readTree(result.out());
    }

    /** Counts the keys that writers overwrite. */
    private static int counters(LocalNode node) {
        int count = 0;
        for (String prefix : List.of("counter", "register")) {
            count += node.http().get(node.url() + "/v1/kv?prefix=" + prefix).json().path("items").size();
        }
        return count;
    }
}
