package io.canvass.raft.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;

/** The gRPC server on the peer port. It limits connections, calls and message sizes to protect the node. */
final class PeerServer {
    /** Maximum concurrent calls per connection. The client queues any further calls. */
    private static final int MAX_CALLS_PER_CONNECTION = 1024;

    /** The idle timeout for connections without a call. */
    private static final Duration MAX_IDLE = Duration.ofMinutes(5);

    /** The server disconnects a client that pings more than twice as often as a peer would. */
    private static final long PERMITTED_PING_NANOS = TransportConfig.MIN_KEEP_ALIVE_INTERVAL.toNanos() / 2;

    /**
     * The number of stream resets allowed per connection within {@link #RESET_WINDOW_SECONDS}. The limit protects
     * against the HTTP/2 "rapid reset" attack.
     */
    private static final int MAX_RESETS = 2000;

    private static final int RESET_WINDOW_SECONDS = 10;

    private final ServerSettings config;
    private final Server server;

    /**
     * @param tls terminates TLS in front of gRPC, which sees only plaintext
     * @param services the services, with their interceptors already applied
     */
    PeerServer(
            ServerSettings config, EventLoops loops, Refusals refusals, InboundTls tls, List<ServerServiceDefinition> services) {
        this.config = config;
        InetSocketAddress address = new InetSocketAddress(config.host(), config.port());
        CallWatch calls = new CallWatch(refusals);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address, InsecureServerCredentials.create())
                .channelFactory(() -> listening(loops, refusals, tls, calls))
                .bossEventLoopGroup(loops.acceptor())
                .workerEventLoopGroup(loops.workers())
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                .flowControlWindow(StreamBounds.WINDOW_BYTES)
                .maxInboundMessageSize(config.maxMessageBytes())
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .maxConnectionIdle(MAX_IDLE.toNanos(), TimeUnit.NANOSECONDS)
                .maxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS)
                .keepAliveTime(config.keepAliveInterval().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(loops.fixedPingNanos(config.keepAliveTimeout()), TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(PERMITTED_PING_NANOS, TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addStreamTracerFactory(new OversizeCounter(refusals))
                .addStreamTracerFactory(calls.calls())
                .addServices(services);
        if (loops.isEpoll()) {
            builder.withChildOption(
                    EpollChannelOption.TCP_USER_TIMEOUT, Math.toIntExact(config.keepAliveTimeout().toMillis()));
        }
        try {
            // Error messages quote the caller, who could fill an HPACK table of 4 GiB with them (CVE-2026-93492).
            builder.neverIndexMetadataKey(Metadata.Key.of("grpc-message", Metadata.ASCII_STRING_MARSHALLER));
        } catch (NoSuchMethodError _) {
            // An application that embeds this module may bring a gRPC before 1.85, as Spring Boot 4.2 does.
        }
        server = builder.build();
    }

    /** Wraps an additional service with caller authorisation and request validation. */
    static ServerServiceDefinition guarded(BindableService service, CallerCheck callers, Refusals refusals) {
        return ServerInterceptors.intercept(MalformedRequests.guard(service.bindService(), refusals), callers);
    }

    private ServerChannel listening(EventLoops loops, Refusals refusals, InboundTls tls, CallWatch calls) {
        ServerChannel channel = loops.newServerChannel();
        channel.pipeline().addLast(new ConnectionGate(refusals, tls, calls, loops, config.connectTimeout()));
        return channel;
    }

    /** @throws TransportException if the address cannot be bound */
    void start() {
        try {
            server.start();
        } catch (IOException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new TransportException(
                    "Cannot listen for peers on " + config.host() + ", port " + config.port() + ": "
                            + cause.getMessage() + ". This replica was not started. If another process holds the port"
                            + " (\"ss -ltnp\" names it), stop that process or give this replica another peer port. The"
                            + " address must belong to this machine.",
                    e);
        }
    }

    int port() {
        return server.getPort();
    }

    /** Stops accepting calls and waits for those in progress. */
    void drain(long timeoutNanos) {
        server.shutdown();
        await(timeoutNanos);
    }

    void close(long timeoutNanos) {
        server.shutdownNow();
        await(timeoutNanos);
    }

    private void await(long timeoutNanos) {
        try {
            server.awaitTermination(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Counts oversized messages by their status, because gRPC closes the stream without notifying the service. */
    private static final class OversizeCounter extends ServerStreamTracer.Factory {
        private final Refusals refusals;

        OversizeCounter(Refusals refusals) {
            this.refusals = refusals;
        }

        @Override
        public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
            return new ServerStreamTracer() {
                @Override
                public void streamClosed(Status status) {
                    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                        refusals.count(
                                RefusalReason.OVERSIZED_MESSAGE,
                                "a caller of " + fullMethodName,
                                String.valueOf(status.getDescription()));
                    }
                }
            };
        }
    }
}
