package io.canvass.kv.etcd.cluster;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.monitoring.TwoNodes;
import io.canvass.kv.tools.Kvctl;
import io.canvass.proto.etcd.MaintenanceGrpc;
import io.canvass.proto.etcd.SnapshotRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A node without a majority cannot know which writes it lacks. */
@Tag("full")
@Timeout(600)
class CutOffNodeTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final StringWriter said = new StringWriter();

    @Test
    void itGivesACopyOfItsStateOnlyIfTheCallerAcceptsAStaleOne(@TempDir Path folder) throws Exception {
        try (TwoNodes nodes = new TwoNodes(folder, "--kv.etcd.port=0", "--kv.request.timeout=1s")) {
            await().atMost(PATIENCE).until(() -> nodes.put(0, "/v1/kv/key", "value").statusCode() < 300);
            await().atMost(PATIENCE).until(() -> nodes.get(0, "/v1/kv/key").statusCode() == 200);
            nodes.stop(1);

            // The node may still know a leader at first.
            requireNoSnapshotForEtcd(nodes.etcdPort(0));
            await().atMost(PATIENCE).until(
                    () -> nodes.callEtcd(0, "/v3/maintenance/status").body().contains("no leader"));
            requireNoSnapshotForEtcd(nodes.etcdPort(0));
            assertThat(nodes.callEtcd(0, "/v3/maintenance/snapshot").body()).contains("to-etcd").doesNotContain("blob");
            for (String path : List.of("/v1/snapshot", "/v1/export?prefix=", "/v1/export?prefix=&revision=1")) {
                assertThat(nodes.get(0, path).statusCode()).as(path).isEqualTo(503);
            }

            String url = "--url=" + nodes.uri(0, "");
            String backup = folder.resolve("backup").toString();
            assertThat(kvctl("snapshot", "save", backup, url)).isNotZero();
            assertThat(kvctl("snapshot", "save", backup, url, "--consistency", "local")).as("%s", said).isZero();
            assertThat(kvctl("snapshot", "to-etcd", backup, folder.resolve("db").toString())).as("%s", said).isZero();
            assertThat(said.toString()).contains("1 keys");
        }
    }

    @Test
    void anEmptyNodeEndsTheCallForASnapshotToo(@TempDir Path folder) throws Exception {
        try (TwoNodes nodes = new TwoNodes(folder, "--kv.etcd.port=0", "--kv.request.timeout=1s")) {
            await().atMost(PATIENCE).until(() -> nodes.get(0, "/v1/kv/key").statusCode() == 404);
            nodes.stop(1);
            await().atMost(PATIENCE).until(() -> nodes.get(0, "/readyz").statusCode() == 503);
            requireNoSnapshotForEtcd(nodes.etcdPort(0), "no leader");
        }
    }

    private static void requireNoSnapshotForEtcd(int port) {
        requireNoSnapshotForEtcd(port, "majority", "--consistency local", "to-etcd");
    }

    /** etcdctl has no time limit for this call, and would repeat it after {@code UNAVAILABLE}. */
    private static void requireNoSnapshotForEtcd(int port, String... words) {
        ManagedChannel channel =
                Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create()).build();
        try {
            var maintenance = MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE);
            assertThatThrownBy(() -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next())
                    .hasMessageStartingWith("FAILED_PRECONDITION")
                    .hasMessageContainingAll(words);
        } finally {
            channel.shutdownNow();
        }
    }

    private int kvctl(String... arguments) {
        PrintWriter out = new PrintWriter(said, true);
        return Kvctl.run(out, out, arguments);
    }
}
