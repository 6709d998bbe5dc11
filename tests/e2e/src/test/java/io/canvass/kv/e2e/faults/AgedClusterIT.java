package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Mounts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Three nodes on small volumes. {@link TimedAgedCluster} writes more, and has the default settings. */
@Timeout(600)
@EnabledIf(value = "io.canvass.kv.e2e.faults.FullDiskIT#canMount", disabledReason = "only root can mount small disks")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
class AgedClusterIT {
    private static final Mounts VOLUMES = new Mounts(512);
    static final String[] SETTINGS = {
        // The default log, or a second of writes, could outgrow the reserve of this volume.
        "--kv.raft.log.compact-size=8MB", "--kv.raft.log.keep-size=4MB", "--kv.disk.interval=200ms",
        // Other tests share the cores.
        "--kv.raft.election-timeout=4s", "--kv.request.timeout=20s", "--kv.raft.hand-over-when-slow=false"};
    private static final int VALUE_BYTES = 250_000;
    /** The space that unrelated files leave. Live data then takes more than the reserve. */
    private static final long ROOM_BYTES = 160L << 20;
    private static final Duration SOON = Duration.ofMinutes(1);

    @RegisterExtension
    private static final LocalCluster CLUSTER = LocalCluster.in(VOLUMES, 3, SETTINGS).inOwnSessions().withEtcdPorts();

    private final List<Path> fillers = new ArrayList<>();

    @AfterEach
    void deleteFillers() throws IOException {
        for (Path filler : fillers) {
            Files.delete(filler);
        }
    }

    @Test
    @Order(1)
    void writesReturnAfterADeleteWhenLiveDataHasFilledAllDisks() {
        MixedWrites writes = new MixedWrites();
        LocalNode first = CLUSTER.nodes().getFirst();
        CLUSTER.nodes().forEach(node -> fillers.add(Mounts.fill(node.settings().dataDir(), ROOM_BYTES)));
        AtomicInteger keys = new AtomicInteger();
        // Free space can be low for a moment, while RocksDB rewrites its files. The leader then refuses writes until
        // it has asked its peers again, which takes up to ten seconds.
        await("lasting refusals").atMost(SOON.multipliedBy(3)).pollInterval(Duration.ofMillis(10))
                .during(Duration.ofSeconds(12)).until(() -> CLUSTER.nodes().stream().allMatch(node -> {
                    int key = keys.incrementAndGet();
                    boolean kept = key % 10 == 0;
                    return isRefused(writes.put(node, (kept ? "kept/" : "bulk/") + key, kept ? 100 : VALUE_BYTES));
                }));
        CLUSTER.nodes().forEach(node -> MixedWrites.assertSuccess(node.http().get(node.url() + "/v1/kv/bulk/1")));

        writes.deletePrefix(first, "bulk/");
        for (LocalNode node : CLUSTER.nodes()) {
            await("the space of the deleted values").atMost(SOON)
                    .until(() -> node.settings().dataDir().toFile().getUsableSpace() > ROOM_BYTES / 2);
        }
        for (LocalNode node : CLUSTER.nodes()) {
            await("the end of the alarm").atMost(SOON).until(() -> !node.health().text().contains("DISK_LOW"));
            await("writes again").atMost(SOON).until(() -> !isRefused(writes.put(node, "kept/" + node, 100)));
        }
        CLUSTER.nodes().forEach(writes::verify);
        writes.deletePrefix(first, "kept/");
    }

    /** {@link LongSmallDisksIT} makes more rounds, in other orders. */
    @Test
    @Order(2)
    void noWorkTakesTheReserveOrAPromisedUndo(@TempDir Path folder) throws Exception {
        new SmallDisks(CLUSTER, folder, 1).run(1);
    }

    /** Fails unless the write was acknowledged, or refused for lack of space. */
    static boolean isRefused(Http.Reply reply) {
        if (!reply.isSuccess()) {
            assertThat(reply.body()).containsAnyOf("/problems/quota-exceeded", "/problems/read-only-alarm");
            assertThat(reply.json().path("detail").asString()).containsIgnoringCase("delete");
            assertThat(reply.outcome()).isEqualTo(Http.Outcome.NOT_APPLIED);
        }
        return !reply.isSuccess();
    }

    /**
     * Runs last, because it adds a node. Short rounds see few of RocksDB's waves, so they differ more. The writers wait
     * for space, because compactions fall behind when other tests take the cores.
     */
    @Test
    @Order(3)
    void nothingGrowsWithAge() throws Exception {
        new AgedCluster(CLUSTER, new AgedCluster.Plan(100, 0, 4, 1.5, 0.6)).check(VOLUMES, SETTINGS);
    }
}
