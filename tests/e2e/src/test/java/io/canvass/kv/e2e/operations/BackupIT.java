package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Keys;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

import static io.canvass.kv.e2e.operations.Backups.PATIENCE;
import static io.canvass.kv.e2e.operations.Backups.RAISE;
import static io.canvass.kv.e2e.operations.Backups.awaitApplied;
import static io.canvass.kv.e2e.operations.Backups.compactRevision;
import static io.canvass.kv.e2e.operations.Backups.exported;
import static io.canvass.kv.e2e.operations.Backups.item;
import static io.canvass.kv.e2e.operations.Backups.items;
import static io.canvass.kv.e2e.operations.Backups.recover;
import static io.canvass.kv.e2e.operations.Backups.revisionOf;
import static io.canvass.kv.e2e.operations.Backups.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Interrupted snapshots, and the growth of a recovered cluster. {@link BackupAndRecovery} has the usual steps. */
@Timeout(300)
@Tag("long")
class BackupIT {
    /** Makes a snapshot take seconds, so that the test can interrupt it. */
    private static final int BYTES_PER_SECOND = 200_000;

    /** The number of writes on the surviving node. */
    private static final int SURVIVED = 50;

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.of(3, "--kv.backup.bytes-per-second=" + BYTES_PER_SECOND);

    @TempDir
    private Path folder;

    @Test
    @Timeout(600)
    void aRecoveredClusterAcceptsNewVotersAndRejectsOldNodes() throws Exception {
        LocalNode survivor = survivor();
        cluster.nodes().forEach(LocalNode::kill);
        recover(folder, survivor);
        List<LocalNode> others = cluster.others(survivor).toList();

        LocalNode old = others.getFirst();
        old.start();
        await("the refusal of " + old.id())
                .atMost(PATIENCE)
                .until(() -> old.health().text().contains("INCONSISTENT_CLUSTER_ID"));
        assertThat(old.isReady()).isFalse();
        assertThat(survivor.health().leads()).isTrue();
        long raised = compactRevision(survivor);
        assertThat(raised).isGreaterThan(SURVIVED + RAISE);
        assertThat(revisionOf(write(survivor, Keys.name("fixed", 50), "alone"))).isEqualTo(raised + 1);
        old.kill();

        for (LocalNode empty : others) {
            FileSystemUtils.deleteRecursively(empty.settings().dataDir());
            empty.start();
        }
        others.forEach(LocalNode::awaitReady);
        await("three voters everywhere")
                .atMost(PATIENCE)
                .until(() -> cluster.nodes().stream().allMatch(node -> node.health().voters() == 3));
        for (LocalNode node : cluster.nodes()) {
            requireWhatSurvived(node);
            assertThat(compactRevision(node)).as(node.id()).isEqualTo(raised);
        }

        survivor.kill();
        LocalNode next = cluster.awaitLeader();
        assertThat(revisionOf(write(next, Keys.name("fixed", 51), "without it"))).isEqualTo(raised + 2);
        for (LocalNode node : others) {
            requireWhatSurvived(node);
            assertThat(item(items(node), Keys.name("fixed", 50)).path("value").asString()).isEqualTo("alone");
        }
    }

    /** Returns a follower that has every write. */
    private LocalNode survivor() {
        LocalNode leader = cluster.awaitLeader();
        for (int i = 0; i < SURVIVED; i++) {
            write(leader, Keys.name("fixed", i), "value " + i);
        }
        LocalNode survivor = cluster.others(leader).findFirst().orElseThrow();
        awaitApplied(survivor, Keys.name("fixed", SURVIVED - 1));
        return survivor;
    }

    private static void requireWhatSurvived(LocalNode node) {
        Map<String, JsonNode> items = items(node);
        for (int i = 0; i < SURVIVED; i++) {
            String key = Keys.name("fixed", i);
            assertThat(item(items, key).path("value").asString()).as("%s of %s", key, node.id()).isEqualTo("value " + i);
        }
    }

    @Test
    void anInterruptedSnapshotLeavesNoFiles() throws Exception {
        LocalNode leader = cluster.awaitLeader();
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            byte[] noise = new byte[15_000];
            random.nextBytes(noise);
            write(leader, Keys.name("fixed", i), Base64.getEncoder().encodeToString(noise));
        }
        LocalNode node = cluster.others(leader).findFirst().orElseThrow();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<InputStream> begun = client.send(request(node), HttpResponse.BodyHandlers.ofInputStream());
            assertThat(begun.statusCode()).isEqualTo(200);
            assertThat(exported(node)).isNotEmptyDirectory();
            assertThat(client.send(request(node), HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(409);
            begun.body().close();
            await("the copy is removed").atMost(PATIENCE).until(() -> isEmpty(exported(node)));

            CompletableFuture<HttpResponse<Void>> second =
                    client.sendAsync(request(node), HttpResponse.BodyHandlers.discarding());
            await("a copy").atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> !isEmpty(exported(node)));
            node.kill();
            assertThat(second).failsWithin(PATIENCE);
            assertThat(exported(node)).as("what the crash left").isNotEmptyDirectory();
        }
        node.start();
        node.awaitReady();
        assertThat(exported(node)).isEmptyDirectory();
    }

    private static HttpRequest request(LocalNode node) {
        return HttpRequest.newBuilder(URI.create(node.url() + "/v1/snapshot")).build();
    }

    private static boolean isEmpty(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
