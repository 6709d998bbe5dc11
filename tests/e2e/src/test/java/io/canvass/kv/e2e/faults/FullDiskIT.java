package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Health;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Mounts;
import io.canvass.kv.e2e.harness.StoredStates;
import io.canvass.kv.e2e.load.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Real disks that are nearly full, full or read-only (docs/operate/disks.md). */
@Timeout(400)
@EnabledIf(value = "canMount", disabledReason = "only root can mount the small disks that these tests fill")
@Tag("long")
class FullDiskIT {
    private static final int DISK_MEGABYTES = 400;
    /** Less than the reserve, which is a tenth of the disk. */
    private static final long LOW_BYTES = 20 << 20;

    private static final int LARGE_BYTES = 500_000;
    private static final Duration SOON = Duration.ofSeconds(30);

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(
            new Mounts(DISK_MEGABYTES), 3, "--kv.disk.interval=200ms", "--kv.check.interval=500ms",
            "--kv.health.liveness.stuck-limit=5s");

    static boolean canMount() {
        String missing = Mounts.missing();
        if (!missing.isEmpty()) {
            System.out.println("FullDiskIT is skipped: " + missing);
        }
        return missing.isEmpty();
    }

    @Test
    void aLeaderWithLowDiskSpaceHandsOverAndFailsNoForwardedWrite() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        LocalNode other = cluster.others(leader).findFirst().orElseThrow();
        // A counter waits until the versions of all members are recorded, which tags need too.
        await("recorded versions").atMost(SOON).until(() -> other.http().post(other.url() + "/v1/counters/n?add=1").isSuccess());
        Path filler = Mounts.fill(data(leader), LOW_BYTES);
        try {
            await("another leader").atMost(SOON).until(() -> {
                Http.Reply reply = put(other, "grows");
                assertThat(reply.isSuccess()).as(reply.body()).isTrue();
                return !cluster.awaitLeader().equals(leader);
            });
        } finally {
            Files.delete(filler);
        }
        awaitSpace();
    }

    @Test
    void aClusterRefusesWritesWhileAllDisksAreLowAndRecovers() throws IOException {
        assertThat(put(cluster.awaitLeader(), "before").isSuccess()).isTrue();
        List<Path> fillers = new ArrayList<>();
        try {
            for (LocalNode node : Stream.concat(cluster.others(cluster.awaitLeader()), cluster.nodes().stream()).distinct().toList()) {
                fillers.add(Mounts.fill(data(node), LOW_BYTES));
                await("a low disk").atMost(SOON).until(() -> node.health().text().contains("DISK_LOW"));
            }
            assertRefusesWhatGrows(cluster.awaitLeader());
        } finally {
            for (Path filler : fillers) {
                Files.delete(filler);
            }
        }
        awaitSpace();
    }

    @Test
    void aDiskWithFewInodesIsLow() throws IOException {
        LocalNode node = follower();
        Mounts.limitInodes(data(node), 1000);
        Path others = Files.createDirectory(data(node).resolve("others"));
        for (int i = 0; i < 880; i++) {
            Files.createFile(others.resolve("file-" + i));
        }
        await("the alarm").atMost(SOON).until(() -> node.health().text().contains("of 1000 inodes free (df -i)"));
        Mounts.limitInodes(data(node), 10_000);
        awaitSpace();
    }

    private void awaitSpace() {
        for (LocalNode node : cluster.nodes()) {
            await("the end of the alarm").atMost(SOON).until(() -> !node.health().text().contains("DISK_LOW"));
            await("writes again").atMost(SOON).until(() -> put(node, "grows").isSuccess());
        }
    }

    private void assertRefusesWhatGrows(LocalNode leader) {
        await("a refusal").atMost(SOON).until(() -> put(leader, "grows").status() == 507);
        for (LocalNode node : List.of(leader, cluster.others(leader).findFirst().orElseThrow())) {
            Http.Reply refused = put(node, "grows");
            assertThat(refused.status()).as("%s: %s", node, refused.body()).isEqualTo(507);
            assertThat(refused.body()).contains("/problems/quota-exceeded", "\"outcome\":\"not-applied\"", "kv.disk.min-free");
            Http.Reply lock = node.http().send("PUT", node.url() + "/v1/locks/job", "{\"owner\":\"a\",\"ttl\":\"5s\"}");
            assertThat(lock.isSuccess()).as("a lock on %s: %s", node, lock.body()).isTrue();
            assertThat(put(node, "instance?ttl=5s").isSuccess()).as("a small key with a TTL on %s", node).isTrue();
            assertThat(node.http().get(node.url() + "/v1/kv/before").isSuccess()).as("a read by %s", node).isTrue();
        }
        assertThat(leader.http().delete(leader.url() + "/v1/kv/before").isSuccess()).as("a delete").isTrue();
        Health health = leader.health();
        assertThat(health.isUp()).as(health.text()).isTrue();
        assertThat(health.text()).contains("DISK_LOW");
        assertThat(leader.isReady() && leader.isLive()).as("ready and live").isTrue();
        Http.Reply storage = leader.http().get(leader.url() + "/actuator/health/cluster/storage");
        System.out.println("$ health with low disk space\n" + storage.body());
        JsonNode free = storage.json().path("details").path("free").path(0);
        assertThat(free.path("low").asBoolean()).as("%s", free).isTrue();
        assertThat(leader.http().get(leader.url() + "/actuator/prometheus").body()).contains("kv_storage_low 1.0");
    }

    @Test
    void aFollowerWithAFullDiskHaltsAndRecoversWhenSpaceIsFreed() throws IOException {
        LocalNode full = follower();
        try (Workload workload = Workload.on(cluster.urls())) {
            Path filler = Mounts.fill(data(full), 0);
            // Use large values, because the log preallocates space.
            String large = "x".repeat(LARGE_BYTES);
            await("the node halts").atMost(Duration.ofMinutes(2)).until(() -> {
                LocalNode other = cluster.others(full).findFirst().orElseThrow();
                other.http().put(other.url() + "/v1/kv/large", large);
                return !full.isLive();
            });
            workload.awaitProgress();
            full.kill();
            full.start();
            assertThat(full.awaitExit()).as("exit status with a full disk").isNotZero();
            workload.awaitProgress();

            Files.delete(filler);
            full.start();
            full.awaitReady();
            workload.awaitProgress();
            workload.stop();
            cluster.nodes().forEach(workload::verify);
        }
        StoredStates.assertSame(cluster);
    }

    @Test
    void aNodeRefusesToStartOnAReadOnlyDiskAndKeepsItsData() {
        LocalNode victim = follower();
        try (Workload workload = Workload.on(cluster.urls())) {
            victim.kill();
            Mounts.readOnly(data(victim));
            victim.start();
            assertThat(victim.awaitExit()).as("exit status with a read-only disk").isNotZero();
            assertThat(victim.log()).contains("read-only");
            workload.awaitProgress();

            Mounts.writable(data(victim));
            victim.start();
            victim.awaitReady();
            workload.awaitProgress();
            workload.stop();
            cluster.nodes().forEach(workload::verify);
        }
        StoredStates.assertSame(cluster);
    }

    private LocalNode follower() {
        LocalNode leader = cluster.awaitLeader();
        return cluster.others(leader).findFirst().orElseThrow();
    }

    private static Http.Reply put(LocalNode node, String key) {
        return node.http().put(node.url() + "/v1/kv/" + key, "some value");
    }

    private static Path data(LocalNode node) {
        return node.settings().dataDir();
    }
}
