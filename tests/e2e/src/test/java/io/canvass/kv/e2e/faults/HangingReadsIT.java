package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.canvass.kv.e2e.harness.FaultySync;
import io.canvass.kv.e2e.harness.HangingReads;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Requests that need no disk still succeed when more reads hang than there are processors. */
@Timeout(300)
@EnabledIf(value = "canCompile", disabledReason = "the layer that makes reads hang is compiled by cc, on Linux only")
@Tag("full")
class HangingReadsIT {
    private static final HangingReads FAULTS = new HangingReads();
    private static final int READS = 2 * Runtime.getRuntime().availableProcessors() + 2;

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(FAULTS, 1);

    static boolean canCompile() {
        return FaultySync.missing().isEmpty();
    }

    @Test
    void probesAndInMemoryReadsSucceedWhileDiskReadsHang() throws IOException {
        LocalNode node = cluster.awaitLeader();
        for (int i = 0; i < READS; i++) {
            assertThat(node.http().put(key(node, "cold" + i), "v".repeat(100_000)).status()).isEqualTo(201);
        }
        // A restart flushes the state to disk and empties the cache.
        node.stop();
        node.start();
        node.awaitReady();
        assertThat(node.http().put(key(node, "hot"), "v").status()).isEqualTo(201);

        List<CompletableFuture<Integer>> waiting = new ArrayList<>();
        try (Http patient = new Http(Duration.ofMinutes(2));
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            FAULTS.begin(node);
            try {
                for (int i = 0; i < READS; i++) {
                    String url = key(node, "cold" + i);
                    waiting.add(CompletableFuture.supplyAsync(() -> patient.get(url).status(), clients));
                }
                Map.of("/livez", 200, "/readyz", 200, "/actuator/health", 200, "/no/such/path", 404, "/v1/kv/hot", 200)
                        .forEach((path, status) ->
                                assertThat(node.http().get(node.url() + path).status()).as(path).isEqualTo(status));
                assertThat(waiting).as("they hang").noneMatch(CompletableFuture::isDone);
            } finally {
                FAULTS.end(node);
            }
            assertThat(waiting).allSatisfy(read -> assertThat(read.join()).isEqualTo(200));
        }
    }

    private static String key(LocalNode node, String key) {
        return node.url() + "/v1/kv/" + key;
    }
}
