package io.canvass.kv.e2e.operations;

import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Kvctl;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.raft.transport.Ports;
import io.canvass.raft.transport.SilentProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The leader is killed while a link holds an undo between its first and its last write. */
@Timeout(600)
@Tag("full")
@ExtendWith(SharedCluster.class)
public class UndoFailover {
    /** Four transactions, each of about 120 KB. */
    private static final int KEYS = 1000;
    private static final String VALUE = "v".repeat(270);
    /** In the second transaction, or with the link's last read in the third. */
    private static final int HELD_BYTES = 180_000;

    private final LocalCluster cluster;

    UndoFailover(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void anUndoContinuesOnAnotherUrlAndWritesEachKeyOnce(@TempDir Path folder) throws Exception {
        LocalNode leader = cluster.awaitLeader();
        LocalNode survivor = cluster.others(leader).findFirst().orElseThrow();
        long revision = fillAndDelete(leader);
        int firstPort = Ports.next();
        int secondPort = Ports.next();
        FutureTask<String> undo = new FutureTask<>(() -> Kvctl.run(folder, "undo", "--prefix", "undone/", "--revision=" + revision, "--yes",
                "--timeout=100", "--url=http://127.0.0.1:" + firstPort + ",http://127.0.0.1:" + secondPort));

        // Whichever URL kvctl chooses leads to the leader. After the kill, only the other one works again.
        int otherPort;
        try (SilentProxy first = new SilentProxy(firstPort, leader.settings().httpPort(), HELD_BYTES);
                SilentProxy second = new SilentProxy(secondPort, leader.settings().httpPort(), HELD_BYTES)) {
            Thread.startVirtualThread(undo);
            await("a held write").atMost(LocalNode.START_LIMIT).until(() -> first.isHolding() || second.isHolding() || undo.isDone());
            if (undo.isDone()) {
                throw new AssertionError("The undo ended before the kill: " + undo.get());
            }
            otherPort = first.isHolding() ? secondPort : firstPort;
            assertThat(list(survivor).required("items").size()).isBetween(1, KEYS - 1);
            leader.kill();
        }
        try (SilentProxy _ = new SilentProxy(otherPort, survivor.settings().httpPort(), Long.MAX_VALUE)) {
            assertThat(undo.get()).contains("Changed " + KEYS + " keys.");
        }

        assertThat(list(survivor).required("items")).hasSize(KEYS)
                .allMatch(item -> item.path("value").asString().equals(VALUE) && item.path("version").asInt() == 1);
    }

    /** Returns a revision with all keys. */
    private static long fillAndDelete(LocalNode node) {
        String lines = IntStream.range(0, KEYS).mapToObj(i -> "{\"key\":\"undone/" + i + "\",\"value\":\"" + VALUE + "\"}\n").collect(Collectors.joining());
        try (Http http = new Http(Backups.PATIENCE, node.access())) {
            assertThat(http.sendLines(node.url() + "/v1/import", lines).status()).isEqualTo(200);
        }
        long revision = list(node).required("revision").asLong();
        SharedCluster.empty(node);
        return revision;
    }

    private static JsonNode list(LocalNode node) {
        return node.http().get(node.url() + "/v1/kv?prefix=undone/&limit=" + KEYS).json();
    }
}
