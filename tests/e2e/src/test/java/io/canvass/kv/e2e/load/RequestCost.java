package io.canvass.kv.e2e.load;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.api.Wire;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Guards performance by counting the nodes' work under a fixed load. Nothing here is timed. */
@EnabledOnOs(OS.LINUX)
@Tag("full")
@Order(1)
@ExtendWith(SharedCluster.WithDefaultLog.class)
public class RequestCost {
    private static final int CONNECTIONS = 64;
    private static final int ROUNDS = 100;
    private static final double REQUESTS = CONNECTIONS * ROUNDS;

    private final LocalCluster cluster;

    RequestCost(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * The first four are the leader's.
     *
     * @param calls system calls that read or write
     * @param followerCalls the same on both followers, where most of them pass a message to a socket or to another thread
     * @param switches voluntary context switches of all nodes
     * @param messages Raft requests and responses of all nodes
     */
    private record Cost(
            double allocatedBytes, double calls, double syncs, double fastShare, double followerCalls, double switches, double messages) {}

    @Test
    void aRequestStaysWithinItsBudget() throws IOException {
        LocalNode leader = cluster.awaitLeader();
        Cost put = measure(leader, "PUT", "v".repeat(256));
        Cost get = measure(leader, "GET", "");
        System.out.println("Per PUT: " + put + "\nPer GET: " + get);

        assertThat(put.fastShare()).isGreaterThan(0.9);
        assertThat(put.allocatedBytes()).isBetween(256.0, 24_000.0);
        assertThat(put.calls()).isBetween(2.0, 6.0);
        assertThat(1 / put.syncs()).as("entries per sync").isBetween(3.0, (double) CONNECTIONS);
        assertThat(put.followerCalls()).isStrictlyBetween(0.0, 5.0);
        assertThat(put.switches()).isLessThan(15);
        assertThat(put.messages()).isStrictlyBetween(0.0, 2.0);
        assertThat(get.fastShare()).isGreaterThan(0.9);
        assertThat(get.allocatedBytes()).isBetween(256.0, 16_000.0);
        assertThat(get.calls()).isBetween(2.0, 6.0);
        assertThat(get.syncs()).isLessThan(0.01);
        assertThat(get.followerCalls()).isStrictlyBetween(0.0, 3.0);
        assertThat(get.switches()).isLessThan(10);
        assertThat(get.messages()).isStrictlyBetween(0.0, 1.0);
    }

    @Test
    void compactionsGiveWayToOtherThreads() {
        for (LocalNode node : cluster.nodes()) {
            int usual = node.niceValues("VM Thread").getFirst();
            assertThat(node.niceValues("rocksdb:low")).isNotEmpty().containsOnly(Math.min(usual + 5, 19));
        }
    }

    private Cost measure(LocalNode node, String method, String body) throws IOException {
        // Warm up first, so that class loading is not counted.
        load(node, method, body, 2);
        totals(node);
        Cost before = totals(node);
        load(node, method, body, ROUNDS);
        Cost after = totals(node);
        return new Cost(
                (after.allocatedBytes() - before.allocatedBytes()) / REQUESTS,
                (after.calls() - before.calls()) / REQUESTS,
                (after.syncs() - before.syncs()) / REQUESTS,
                (after.fastShare() - before.fastShare()) / REQUESTS,
                (after.followerCalls() - before.followerCalls()) / REQUESTS,
                (after.switches() - before.switches()) / REQUESTS,
                (after.messages() - before.messages()) / REQUESTS);
    }

    private static void load(LocalNode node, String method, String body, int rounds) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < CONNECTIONS) {
                sockets.add(new Wire(URI.create(node.url()).getPort()).connect());
            }
            for (int round = 0; round < rounds; round++) {
                for (int i = 0; i < CONNECTIONS; i++) {
                    String request = method + " /v1/kv/" + i + " HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
                    sockets.get(i).getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                }
                for (Socket socket : sockets) {
                    assertThat(Wire.Reply.read(new BufferedInputStream(socket.getInputStream()), method).status()).isIn(200, 201);
                }
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** The JVM reports allocations at each young collection, which adds an error of up to 4 KB per request. */
    private Cost totals(LocalNode node) throws IOException {
        String metrics = metrics(node);
        double messages = 0;
        long followerCalls = 0;
        long switches = 0;
        for (LocalNode each : cluster.nodes()) {
            followerCalls += each.url().equals(node.url()) ? 0 : each.readAndWriteCalls();
            switches += each.voluntarySwitches();
            messages += value(each.url().equals(node.url()) ? metrics : metrics(each), "kv_raft_messages_sent_total");
        }
        return new Cost(
                value(metrics, "jvm_gc_memory_allocated_bytes_total"),
                (double) node.readAndWriteCalls(),
                value(metrics, "kv_raft_append_fsync_seconds_count"),
                value(metrics, "kv_http_fast_requests_total"),
                (double) followerCalls,
                (double) switches,
                messages);
    }

    private static String metrics(LocalNode node) {
        try (Http patient = new Http(LocalNode.START_LIMIT)) {
            return patient.get(node.url() + "/actuator/prometheus").body();
        }
    }

    private static double value(String metrics, String name) {
        String line = metrics.lines().filter(each -> each.startsWith(name)).findFirst().orElseThrow();
        return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }
}
