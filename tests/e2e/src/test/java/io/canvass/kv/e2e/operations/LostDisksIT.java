package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Kvctl;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NodeSettings;
import io.canvass.kv.e2e.harness.Secured;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

import static io.canvass.kv.e2e.operations.Backups.compactRevision;
import static io.canvass.kv.e2e.operations.Backups.revisionOf;
import static io.canvass.kv.e2e.operations.Backups.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A cluster with tokens loses all its disks. Each node has its own destination, so not all find the backup. */
@Timeout(900)
@Tag("full")
class LostDisksIT {
    private final Secured secured = new Secured();

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(new LocalCluster.Surroundings() {
        @Override
        public Map<String, String> prepare(String id, Path folder) {
            return secured.prepare(id, folder);
        }

        @Override
        public List<String> arguments(Path folder) {
            String destination = "--kv.backup.destination=" + folder.resolve("backups");
            return Stream.concat(secured.arguments(folder).stream(), Stream.of(destination)).toList();
        }

        @Override
        public Access access() {
            return secured.access();
        }
    }, 3);

    @Test
    void aBackupThatIsRestoredTwiceRepeatsNoRevisionTokenOrLease(@TempDir Path folder) throws IOException {
        Path backup = backUp();
        long highest = 0;
        long lease = 0;
        for (String value : List.of("70", "55")) {
            loseDisks();
            for (LocalNode node : cluster.nodes()) {
                NodeSettings settings = node.settings();
                Kvctl.run(folder, "restore", backup, "--data-dir", settings.dataDir(), "--node-id", node.id(),
                        "--voters",
                        settings.voters().stream().map(NodeSettings.Voter::text).collect(Collectors.joining(",")));
            }
            cluster.nodes().forEach(LocalNode::start);
            cluster.nodes().forEach(LocalNode::awaitReady);
            LocalNode leader = cluster.awaitLeader();
            long raised = compactRevision(leader);
            assertThat(raised).isGreaterThan(highest);
            assertThat(cluster.nodes()).extracting(Backups::compactRevision).containsOnly(raised);
            assertThat(revisionOf(write(leader, "balance", value))).isEqualTo(raised + 1);
            highest = send(leader, "PUT", "/v1/locks/job", "{\"owner\":\"a\",\"ttl\":\"60s\"}").path("token").asLong();
            String id = send(leader, "POST", "/v1/leases", "{\"ttl\":\"60s\"}").path("id").asString();
            assertThat(Long.parseLong(id, 16)).isGreaterThan(lease);
            lease = Long.parseLong(id, 16);
        }
    }

    @Test
    void anEmptyStartServesNoClientOnAnyNodeUntilItIsConfirmed() throws IOException {
        backUp();
        loseDisks();
        cluster.nodes().forEach(LocalNode::start);
        for (LocalNode node : cluster.nodes()) {
            await("the refusal of " + node.id()).atMost(LocalNode.START_LIMIT)
                    .until(() -> node.http().get(node.url() + "/v1/kv/balance").body().contains("STARTED_EMPTY"));
            assertThat(node.isReady()).isFalse();
            assertThat(node.isLive()).isTrue();
            assertThat(List.of(
                    node.http().get(node.url() + "/v1/kv/balance?consistency=local"),
                    node.http().put(node.url() + "/v1/kv/balance", "0"),
                    node.http().send("PUT", node.url() + "/v1/locks/job", "{\"owner\":\"a\",\"ttl\":\"60s\"}"),
                    node.http().send("POST", node.url() + "/v1/leases", "{\"ttl\":\"60s\"}"),
                    node.http().get(node.url() + "/v1/watch?prefix=b")))
                    .allMatch(reply -> reply.status() == 503 && reply.body().contains("--confirm-empty"));
        }

        LocalNode any = cluster.nodes().getFirst();
        String confirm = any.url() + "/v1/alarms/confirm-empty";
        try (Http stranger = new Http(Backups.PATIENCE, secured.access().withToken("x".repeat(43)));
                Http admin = new Http(Backups.PATIENCE, secured.access())) {
            assertThat(stranger.post(confirm).status()).isEqualTo(401);
            assertThat(admin.post(confirm).status()).isEqualTo(200);
        }
        requireService();
        cluster.nodes().forEach(LocalNode::kill);
        cluster.nodes().forEach(LocalNode::start);
        requireService();
    }

    private void requireService() {
        cluster.nodes().forEach(LocalNode::awaitReady);
        for (LocalNode node : cluster.nodes()) {
            write(node, "balance", "0");
            assertThat(node.health().text()).doesNotContain("STARTED_EMPTY");
        }
    }

    private Path backUp() {
        LocalNode leader = cluster.awaitLeader();
        write(leader, "balance", "100");
        try (Http http = new Http(LocalNode.START_LIMIT, secured.access())) {
            JsonNode backup = http.post(leader.url() + "/v1/backups").json();
            Path data = cluster.node(backup.required("node").asString()).settings().dataDir();
            return data.resolveSibling("backups").resolve(backup.required("name").asString());
        }
    }

    private void loseDisks() throws IOException {
        cluster.nodes().forEach(LocalNode::kill);
        for (LocalNode node : cluster.nodes()) {
            FileSystemUtils.deleteRecursively(node.settings().dataDir());
        }
    }

    private static JsonNode send(LocalNode node, String method, String path, String json) {
        Http.Reply reply = node.http().send(method, node.url() + path, json);
        assertThat(reply.isSuccess()).as(reply.body()).isTrue();
        return reply.json();
    }
}
