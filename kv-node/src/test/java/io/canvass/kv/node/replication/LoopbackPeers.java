package io.canvass.kv.node.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;

/** Peers on loopback sockets. */
public final class LoopbackPeers implements PeerAccess, AutoCloseable {
    private final Map<String, Server> servers = new ConcurrentHashMap<>();
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final ExecutorService handlers = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

    /** Serves on the peer's previous port, or on a free one the first time. */
    public LoopbackPeers serve(String nodeId, BindableService service) {
        int port = ports.getOrDefault(nodeId, 0);
        try {
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                    .executor(handlers)
                    .addService(service)
                    .build()
                    .start();
            servers.put(nodeId, server);
            ports.put(nodeId, server.getPort());
            channels.computeIfAbsent(nodeId, _ -> NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                    .usePlaintext()
                    .build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** The {@code host:port} of a running or killed peer. */
    public String addressOf(String nodeId) {
        return "127.0.0.1:" + Optional.ofNullable(ports.get(nodeId)).orElseThrow();
    }

    /** Breaks the peer's connections, as if its process had been killed. */
    public void kill(String nodeId) throws InterruptedException {
        server(nodeId).shutdownNow().awaitTermination();
    }

    /** Replaces the peer with a port that accepts connections and never answers. The caller closes the result. */
    ServerSocket hang(String nodeId) throws IOException {
        ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", silent.getLocalPort()).usePlaintext().build();
        Optional.ofNullable(channels.put(nodeId, channel)).ifPresent(ManagedChannel::shutdownNow);
        return silent;
    }

    /** Resets the reconnect backoff. */
    public void dialAgain(String nodeId) {
        Optional.ofNullable(channels.get(nodeId)).ifPresent(ManagedChannel::resetConnectBackoff);
    }

    @Override
    public Channel channelTo(String nodeId) {
        return Optional.ofNullable(channels.get(nodeId)).orElseThrow(() -> new IllegalArgumentException("no peer " + nodeId));
    }

    @Override
    public Map<String, Long> refusals() {
        return Map.of();
    }

    /** Waits for the handlers, so that none of them logs during a later test. */
    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        try {
            for (Server server : servers.values()) {
                server.shutdownNow().awaitTermination();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        handlers.shutdownNow();
        handlers.close();
    }

    private Server server(String nodeId) {
        return Optional.ofNullable(servers.get(nodeId)).orElseThrow();
    }
}
