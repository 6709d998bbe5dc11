package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Kvctl;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.NodeSettings;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.node.maintenance.backup.archive.Age;
import io.canvass.kv.node.maintenance.backup.archive.Archive;
import io.canvass.kv.node.maintenance.backup.archive.Destination;
import io.canvass.kv.node.maintenance.backup.archive.SeaweedFs;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.SilentProxy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A cluster with TLS and tokens loses its leader during an upload, then its S3 store, and then all its disks. */
@Timeout(900)
@Tag("full")
class ScheduledBackupIT {
    private static final String DESTINATION = "s3://" + SeaweedFs.BUCKET + "/prod";
    /** In the second part of an upload. */
    private static final int HELD_BYTES = 9 << 20;
    private static final Age.Key KEY = Age.newKey();

    @TempDir
    private static Path folder;

    private static SeaweedFs store;

    private final Secured secured = new Secured();
    private final int linkPort = Ports.next();
    private final Map<String, String> written = new HashMap<>();

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(secured, 3, settings(linkPort));

    private static String[] settings(int port) {
        return new String[] {
            "--kv.backup.destination=" + DESTINATION,
            "--kv.backup.schedule=5s",
            "--kv.backup.recipients=" + KEY.recipient(),
            "--kv.backup.s3.endpoint=https://localhost:" + port,
            "--kv.backup.s3.ca-file=" + store.caFile(),
            "--kv.backup.s3.credentials-file=" + store.credentials()
        };
    }

    @BeforeAll
    static void startStore() throws IOException {
        store = new SeaweedFs(folder.resolve("store"));
    }

    @AfterAll
    static void stopStore() {
        Optional.ofNullable(store).ifPresent(SeaweedFs::close);
    }

    @Test
    void theClusterReturnsFromItsLastEncryptedBackup() throws Exception {
        Access application = Secured.application(cluster);
        killTheLeaderDuringAnUpload();

        LocalNode leader = cluster.awaitLeader();
        JsonNode failing = awaitOverview(leader, overview -> overview.path("alarms").toString().contains("BACKUP_FAILED"));
        assertThat(failing.at("/backup/failure").asString()).contains(DESTINATION, "localhost:" + linkPort);
        long revision = write(leader, "while-unreachable", "written without a store");
        try (SilentProxy _ = new SilentProxy(linkPort, store.tlsPort(), Long.MAX_VALUE)) {
            awaitOverview(leader, overview -> overview.at("/backup/last/revision").asLong(0) >= revision
                    && !overview.path("alarms").toString().contains("BACKUP_FAILED"));
            backUpThroughAFollower();
            cluster.nodes().stream().filter(LocalNode::isRunning).forEach(LocalNode::kill);
            startEmpty();
            restoreOnEmptyDisks();
            JsonNode restored = awaitOverview(
                    cluster.awaitLeader(), overview -> overview.at("/backup/last/revision").asLong(0) > Backups.RAISE);
            assertThat(restored.path("alarms").toString()).doesNotContain("STARTED_EMPTY");
        }

        try (Http http = new Http(Backups.PATIENCE, application)) {
            for (LocalNode node : cluster.nodes()) {
                written.forEach((key, value) -> assertThat(http.get(node.url() + "/v1/kv/" + key + "?consistency=local").body().contains(value))
                        .as("%s on %s", key, node.id()).isTrue());
            }
        }
        assertThat(write(cluster.awaitLeader(), "after", "restored")).isGreaterThan(revision + Backups.RAISE);
    }

    private void killTheLeaderDuringAnUpload() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        Random random = new Random(1);
        byte[] noise = new byte[600_000];
        for (int i = 0; i < 18; i++) {
            random.nextBytes(noise);
            write(leader, "large/" + i, Base64.getEncoder().encodeToString(noise));
        }
        try (SilentProxy link = new SilentProxy(linkPort, store.tlsPort(), HELD_BYTES)) {
            await("an upload").atMost(LocalNode.START_LIMIT).until(link::isHolding);
            write(leader, "while-held", "written during an upload");
            assertThat(leader.http().send("HEAD", leader.url() + "/v1/snapshot", "").status()).as("an operator's snapshot").isEqualTo(200);
            cluster.awaitLeader().kill();
        }
        try (Destination bucket = store.destination("prod")) {
            assertThat(bucket.list("", 10)).isEmpty();
            assertThat(SeaweedFs.unfinished(bucket)).isNotEmpty();
            new Archive(bucket).discardUnfinished(Instant.MAX);
            assertThat(SeaweedFs.unfinished(bucket)).isEmpty();
        }
    }

    private void backUpThroughAFollower() {
        LocalNode follower =
                cluster.others(cluster.awaitLeader()).filter(LocalNode::isRunning).findFirst().orElseThrow();
        long revision = write(follower, "last", "written just before the disks are lost");
        try (Http http = new Http(LocalNode.START_LIMIT, secured.access())) {
            Http.Reply reply = http.post(follower.url() + "/v1/backups");
            assertThat(reply.json().path("revision").asLong(0)).as(reply.body()).isEqualTo(revision);
        }
    }

    /** The empty cluster makes a backup too, which the restore must skip. */
    private void startEmpty() throws IOException {
        for (LocalNode node : cluster.nodes()) {
            FileSystemUtils.deleteRecursively(node.settings().dataDir());
        }
        cluster.nodes().forEach(LocalNode::start);
        LocalNode first = cluster.nodes().getFirst();
        // The node never gets ready.
        await("its API").atMost(LocalNode.START_LIMIT)
                .until(() -> first.http().get(first.url() + "/v1/cluster/status").status() == 200);
        JsonNode empty = awaitOverview(first, overview -> overview.at("/backup/last").isObject()
                && overview.path("alarms").toString().contains("STARTED_EMPTY"));
        assertThat(empty.at("/backup/last/revision").asLong()).isZero();
        assertThat(empty.path("alarms").toString()).contains("sudo canvass restore");
        cluster.nodes().forEach(LocalNode::kill);
    }

    private void restoreOnEmptyDisks() throws IOException {
        Path identity = Files.writeString(folder.resolve("backup.key"), KEY.fileText());
        for (LocalNode node : cluster.nodes()) {
            Path data = node.settings().dataDir();
            for (String part : List.of("", "raft", "state", "snapshots")) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve(part)))).as(part).endsWith("---");
            }
            FileSystemUtils.deleteRecursively(data);
            assertThat(Kvctl.run(folder, "restore", DESTINATION, "--identity", identity, "--s3-endpoint", store.settings().endpoint(),
                            "--s3-credentials-file", store.credentials(), "--data-dir", data, "--node-id", node.id(),
                            "--voters", node.settings().voters().stream().map(NodeSettings.Voter::text).collect(Collectors.joining(","))))
                    .contains(".snapshot.age");
        }
        cluster.nodes().forEach(LocalNode::start);
        cluster.nodes().forEach(LocalNode::awaitReady);
    }

    private long write(LocalNode node, String key, String value) {
        written.put(key, value);
        return Backups.revisionOf(Backups.write(node, key, value));
    }

    private static JsonNode awaitOverview(LocalNode node, Predicate<JsonNode> condition) {
        return await("the overview").atMost(LocalNode.START_LIMIT).pollInterval(Duration.ofMillis(500))
                .until(() -> node.http().get(node.url() + "/v1/cluster/status").json(), condition);
    }
}
