package io.canvass.kv.monitoring;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

/** The metrics that etcd's alerts use. */
@Tag("full")
class EtcdMetricsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void theValuesFollowTheCluster() throws Exception {
        try (TwoNodes nodes = new TwoNodes(directory, "--kv.etcd.port=0", "--kv.request.timeout=4s")) {
            int port = nodes.etcdPort(0);
            await().atMost(PATIENCE).until(() -> nodes.put(0, "/v1/kv/key", "value").statusCode() < 300);
            assertThat(nodes.callEtcd(0, "/v3/maintenance/status").statusCode()).isEqualTo(200);
            assertThat(nodes.callEtcd(0, "/v3/kv/put").statusCode()).isEqualTo(400);
            await().atMost(PATIENCE).untilAsserted(() -> assertHealthy(scrape(port), nodes.get(0, "/actuator/prometheus").body()));
            await().atMost(PATIENCE).until(() -> sum(scrape(port) + scrape(nodes.etcdPort(1)), "etcd_server_is_leader") == 1);

            String before = scrape(port);
            String trips = "etcd_network_peer_round_trip_time_seconds_count";
            String failures = "etcd_network_peer_sent_failures_total";
            String later = await().atMost(PATIENCE).until(() -> scrape(port), now -> sum(now, trips) > sum(before, trips) + 1);
            assertThat(sum(later, failures)).isEqualTo(sum(before, failures));

            nodes.stop(1);
            assertThat(nodes.put(0, "/v1/kv/key", "value").statusCode()).isGreaterThanOrEqualTo(500);
            await().atMost(PATIENCE).untilAsserted(() -> {
                String after = scrape(port);
                assertThat(sum(after, "etcd_server_has_leader")).isZero();
                assertThat(sum(after, failures)).isGreaterThan(sum(before, failures));
                assertThat(sum(after, "etcd_server_proposals_failed_total")).isGreaterThan(sum(before, "etcd_server_proposals_failed_total"));
            });
            assertPromtoolAccepts(scrape(port));
        }
    }

    private static void assertHealthy(String etcd, String own) {
        assertThat(sum(etcd, "etcd_server_has_leader")).isOne();
        assertThat(sum(etcd, "etcd_server_leader_changes_seen_total")).isBetween(1.0, sum(own, "kv_raft_epoch"));
        assertThat(sum(etcd, "etcd_disk_wal_fsync_duration_seconds_sum")).isPositive().isEqualTo(sum(own, "kv_raft_append_fsync_seconds_sum"));
        assertThat(sum(etcd, "etcd_disk_backend_commit_duration_seconds_sum")).isPositive().isEqualTo(sum(own, "kv_raft_apply_seconds_sum"));
        double size = sum(own, "kv_storage_bytes", "state");
        assertThat(sum(etcd, "etcd_mvcc_db_total_size_in_bytes")).isEqualTo(size);
        assertThat(sum(etcd, "etcd_mvcc_db_total_size_in_use_in_bytes")).isEqualTo(size);
        assertThat(sum(etcd, "etcd_server_quota_backend_bytes"))
                .isCloseTo(size + sum(own, "kv_storage_free_bytes") - sum(own, "kv_storage_reserve_bytes"), withinPercentage(0.01));
        assertThat(sum(etcd, "etcd_network_peer_round_trip_time_seconds_bucket", "To=\"kv-", "le=\"8.192\"")).isPositive();
        assertThat(sum(etcd, "grpc_server_handled_total", "grpc_code=\"OK\"", "grpc_method=\"Status\"")).isOne();
        assertThat(sum(etcd, "grpc_server_handled_total", "grpc_code=\"InvalidArgument\"", "grpc_service=\"etcdserverpb.KV\"")).isOne();
        assertThat(sum(etcd, "grpc_server_handling_seconds_bucket", "grpc_type=\"unary\"", "le=\"+Inf\"")).isEqualTo(2);
    }

    private void assertPromtoolAccepts(String metrics) throws IOException, InterruptedException {
        Process check = PromtoolTest.start(directory, List.of("check", "metrics"));
        try (var input = check.outputWriter(StandardCharsets.UTF_8)) {
            input.write(metrics);
        }
        assertThat(check.getInputStream()).asString(StandardCharsets.UTF_8).isBlank();
        assertThat(check.waitFor()).isZero();
    }

    @Test
    void thePlainPortServesOnlyMetricsAndProbesToAtMost32Connections() throws Exception {
        int port = Ports.next();
        Path token = Files.writeString(directory.resolve("token"), "t".repeat(32));
        List<RawHttp> idle = new ArrayList<>();
        try (EtcdNode node = EtcdNode.start(
                "--kv.etcd.metrics-port=" + port, "--kv.request.head-timeout=10m",
                "--kv.security.authentication=true", "--kv.security.admin-token-file=" + token)) {
            while (idle.size() < 32) {
                idle.add(new RawHttp(port));
            }
            assertThat(List.of(scrape(port), scrape(node.etcdPort())))
                    .allSatisfy(text -> assertThat(text).contains("etcd_server_has_leader").doesNotContain("kv_", "jvm_"));
            assertThat(idle.getFirst().rest()).as("the oldest connection is closed").isEmpty();
            assertThat(idle.get(1).get("/health").status()).isEqualTo(200);
            assertThat(idle.get(2).post("/v3/kv/range", "{}").status()).isEqualTo(404);
            assertThat(idle.get(3).post("/metrics", "").status()).isEqualTo(405);
            assertThat(idle.get(4).send("nonsense\r\n\r\n").reply().status()).isEqualTo(400);
        } finally {
            for (RawHttp connection : idle) {
                connection.close();
            }
        }
    }

    @Test
    void thePlainPortMustDifferFromTheOthers() {
        int port = Ports.next();
        assertThatThrownBy(() -> EtcdNode.start("--kv.etcd.metrics-port=" + port, "--management.server.port=" + port,
                        "--management.server.address=127.0.0.1").close())
                .rootCause()
                .hasMessageContainingAll("kv.etcd.metrics-port", "also this node's management port");
    }

    private static String scrape(int port) throws IOException {
        try (RawHttp http = new RawHttp(port)) {
            RawHttp.Reply reply = http.get("/metrics");
            assertThat(reply.status()).isEqualTo(200);
            return reply.body();
        }
    }

    private static double sum(String metrics, String name, String... labels) {
        List<String> lines = metrics.lines()
                .filter(line -> line.matches(name + "[ {].*") && Stream.of(labels).allMatch(line::contains))
                .toList();
        assertThat(lines).as("%s in %s", name, metrics).isNotEmpty();
        return lines.stream().mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
    }
}
