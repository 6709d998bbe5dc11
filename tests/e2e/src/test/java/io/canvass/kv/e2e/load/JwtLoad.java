package io.canvass.kv.e2e.load;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.canvass.kv.api.Wire;
import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Secured;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Clients that each send one request after another, without retries, and count the statuses. */
final class JwtLoad implements AutoCloseable {
    private final Map<Integer, AtomicLong> statuses = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> clients;
    private volatile boolean stopped;

    /** @param request a method and a path */
    JwtLoad(List<LocalNode> nodes, int connections, String request, Supplier<String> tokens) {
        clients = IntStream.range(0, connections)
                .mapToObj(n -> CompletableFuture.runAsync(
                        () -> send(nodes.get(n % nodes.size()), request, tokens), Thread::startVirtualThread))
                .toList();
    }

    /** Gives the group "shop" the rights of the returned application. */
    static Access admitShop(LocalCluster cluster) {
        Access application = Secured.application(cluster);
        String identity = "{\"issuer\":\"company\",\"claims\":{\"groups\":\"shop\"},\"roles\":[\"app\"]}";
        for (LocalNode node : cluster.nodes()) {
            try (Http admin = new Http(LocalNode.START_LIMIT, node.access())) {
                assertThat(admin.send("PUT", node.url() + "/v1/auth/identities/shop", identity).isSuccess()).isTrue();
                assertThat(admin.put(node.url() + "/v1/kv/k", "v".repeat(256)).isSuccess()).isTrue();
            }
        }
        return application;
    }

    private void send(LocalNode node, String request, Supplier<String> tokens) {
        try (Socket socket = node.access().socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.settings().httpPort()));
            socket.setSoTimeout((int) LocalNode.START_LIMIT.toMillis());
            InputStream in = new BufferedInputStream(socket.getInputStream());
            while (!stopped) {
                String text = request + " HTTP/1.1\r\nHost: h\r\nContent-Length: 0\r\nAuthorization: Bearer "
                        + tokens.get() + "\r\n\r\n";
                socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
                statuses.computeIfAbsent(Wire.Reply.read(in, "GET").status(), _ -> new AtomicLong()).incrementAndGet();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("After " + statuses, e);
        }
    }

    long count() {
        return statuses.values().stream().mapToLong(AtomicLong::get).sum();
    }

    void awaitMore(int responses) {
        long wanted = count() + responses;
        await().atMost(LocalNode.START_LIMIT)
                .until(() -> count() >= wanted || clients.stream().anyMatch(CompletableFuture::isDone));
    }

    /** Stops the clients, and requires that they have seen only this status. */
    long requireOnly(int status) {
        close();
        clients.forEach(CompletableFuture::join);
        assertThat(statuses).containsOnlyKeys(status);
        return count();
    }

    @Override
    public void close() {
        stopped = true;
    }
}
