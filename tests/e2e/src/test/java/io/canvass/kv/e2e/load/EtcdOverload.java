package io.canvass.kv.e2e.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.etcd.server.RawGrpc;
import io.canvass.kv.fuzz.Http2;
import io.canvass.kv.fuzz.NodeLog;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Floods the etcd port of a leader that is set up as in {@link OverloadRun}: large writes, idle and half-sent connections, and
 * clients that never read.
 */
@Tag("timed")
@Tag("alone")
@Timeout(600)
class EtcdOverload {
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("canvass.overload.seconds", 60));
    private static final ByteString LARGE = ByteString.copyFrom(new byte[1_500_000]);
    private static final byte[] WATCH = Http2.message(0, 9, "\n\7\n\5large".getBytes(StandardCharsets.US_ASCII));
    private static final byte[] QUIET_WATCH = Http2.message(0, 9, "\n\7\n\5quiet".getBytes(StandardCharsets.US_ASCII));

    @RegisterExtension
    private final LocalCluster cluster = OverloadRun.cluster();

    private final Map<String, Integer> outcomes = new ConcurrentHashMap<>();
    private final Queue<AutoCloseable> open = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients = new ArrayList<>();
    private Access access = Access.OPEN;
    private long endNanos;

    private interface Step {
        void run() throws IOException;
    }

    @Test
    void aFloodedLeaderRefusesTheExcessAndGivesEverythingBack() throws Exception {
        LocalNode leader = cluster.awaitLeader();
        long epoch = leader.health().epoch();
        access = Secured.application(cluster);

        int port = leader.etcdPort();
        flood(leader, port);
        fillWithBusyConnections(leader, port);
        for (AutoCloseable client : open) {
            client.close();
        }

        System.out.println(outcomes + "\n" + metrics(leader, "kv_limit_refusals"));
        assertThat(NodeLog.complaints(leader.log())).isEmpty();
        assertThat(leader.health().epoch()).isEqualTo(epoch);
        assertThat(outcomes).containsKeys("large: ok", "small: ok");
        assertThat(outcomes.keySet()).allMatch(outcome -> outcome.matches(".*: (ok|closed|.*too many requests)"));
        assertThat(metrics(leader, "kv_limit_refusals").toString()).contains("kv.etcd.max-connections", "capacity.body_bytes");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
                        metrics(leader, "kv_etcd_(calls|connections|backlog)|kv_capacity_used|kv_watch_streams"))
                .isNotEmpty()
                .allMatch(metric -> metric.endsWith(" 0.0")));
    }

    private void flood(LocalNode leader, int port) throws Exception {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(keep(new EtcdConnection(leader, access)).channel());
        PutRequest large = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("large")).setValue(LARGE).build();
        kv.put(large);
        byte[] range = RangeRequest.newBuilder().setKey(large.getKey()).build().toByteArray();
        String json = "{\"key\":\"anNvbg==\",\"value\":\"" + "A".repeat(2_000_000) + "\"}";
        endNanos = System.nanoTime() + TIME.toNanos();

        repeat("small", 2, 20, () -> kv.put(large.toBuilder().setKey(ByteString.copyFromUtf8("small")).clearValue().build()));
        repeat("large", 60, 100, () -> kv.put(large));
        repeat("json", 10, 100, () -> {
            try (RawHttp http = new RawHttp(connect(port, "http/1.1"))) {
                assertThat(http.post("/v3/kv/put", json, access.header().strip()).status()).isIn(200, 429);
            }
        });
        repeat("idle", 1, 5, () -> keep(new RawHttp(connect(port, "http/1.1"))).send("GET /version HTTP/1.1\r\n" + "a: b\r\n".repeat(90) + "c: " + "d".repeat(15_000)));
        repeat("half-sent", 1, 2000, () -> calls(port, "KV/Put", 200, 0, Http2.message(0, 2_000_000, new byte[16_000])));
        repeat("unread watches", 1, 3000, () -> calls(port, "Watch/Watch", 200, 0, WATCH));
        repeat("unread ranges", 1, 3000, () -> calls(port, "KV/Range", 200, Http2.END_STREAM, Http2.message(0, range.length, range)));

        for (Thread client : clients) {
            client.join();
        }
    }

    /** Idle connections make room for new ones, so only connections with a call reach the limit. */
    private void fillWithBusyConnections(LocalNode leader, int port) {
        for (int round = 0; round < 50 && !metrics(leader, "kv_limit_refusals").toString().contains("kv.etcd.max-connections"); round++) {
            for (int i = 0; i < 100; i++) {
                outcomes.merge("busy: " + attempt(() -> calls(port, "Watch/Watch", 1, 0, QUIET_WATCH)), 1, Integer::sum);
            }
        }
    }

    private void calls(int port, String method, int count, int flags, byte[] data) throws IOException {
        RawGrpc connection = keep(new RawGrpc(connect(port, "h2"), access.token()));
        for (int i = 0; i < count; i++) {
            connection.open(method).data(flags, data);
        }
    }

    private Socket connect(int port, String protocol) throws IOException {
        SSLSocket socket = (SSLSocket) access.socket();
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    private <T extends AutoCloseable> T keep(T client) {
        open.add(client);
        return client;
    }

    private void repeat(String kind, int threads, long pauseMillis, Step step) {
        for (int i = 0; i < threads; i++) {
            clients.add(Thread.startVirtualThread(() -> {
                while (System.nanoTime() - endNanos < 0) {
                    outcomes.merge(kind + ": " + attempt(step), 1, Integer::sum);
                    LockSupport.parkNanos(Duration.ofMillis(pauseMillis).toNanos());
                }
            }));
        }
    }

    private static String attempt(Step step) {
        try {
            step.run();
            return "ok";
        } catch (IOException _) {
            return "closed";
        } catch (StatusRuntimeException | AssertionError e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static List<String> metrics(LocalNode node, String names) {
        return node.http().get(node.url() + "/actuator/prometheus").body().lines().filter(line -> line.matches("(" + names + ").*")).toList();
    }
}
