package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.canvass.kv.config.EtcdCapacity;
import io.canvass.kv.config.InvalidSettingException;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.etcd.call.CallMeters;
import io.canvass.kv.etcd.call.EtcdPort;
import io.canvass.kv.etcd.call.Exchanges;
import io.canvass.kv.etcd.call.RequestLimits;
import io.canvass.kv.etcd.call.Services;
import io.canvass.kv.etcd.call.Shedding;
import io.canvass.kv.etcd.cluster.Unimplemented;
import io.canvass.kv.etcd.gateway.Gateway;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/** Opens the etcd port when the node has started, and drains it alongside the HTTP port. */
@Component
final class EtcdServer implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

    /** Clients queue further calls. Each waiting lock is a call, so the node's own limit should come first. */
    private static final int MAX_CALLS_PER_CONNECTION = 10_000;

    /** etcd's default is 5 s. Clients that ping at that rate are sometimes a little early. */
    private static final Duration PERMITTED_PING = Duration.ofSeconds(2);

    /** Finds vanished clients, whose locks and watchers would otherwise stay. */
    private static final Duration OWN_PING = Duration.ofMinutes(1);

    private static final int MAX_METADATA_BYTES = 16 << 10;
    private static final int ACCEPT_QUEUE = 4096;

    /** Time for calls that were sent before their clients saw the connection close. */
    private static final Duration LAST_CALLS = Duration.ofMillis(500);

    private final KvProperties settings;
    private final ServerProperties http;
    private final EtcdPort port;
    private final Exchanges exchanges;
    private final Shedding shedding;
    private final Backlog backlog;
    private final CallMeters meters;
    private final Connections connections;
    private final RequestLimits limits;
    private final GrpcMethods methods;
    private final Gateway gateway;
    private final Optional<ServerTls> tls;
    private volatile @Nullable Running running;

    private record Running(Server server, Loops loops) {}

    EtcdServer(
            KvProperties settings,
            ServerProperties http,
            SslBundles bundles,
            EtcdCapacity capacity,
            EtcdPort port,
            Services services,
            Unimplemented unimplemented,
            Gateway gateway,
            Exchanges exchanges,
            Shedding shedding,
            Backlog backlog,
            CallMeters meters) {
        this.settings = settings;
        this.http = http;
        this.port = port;
        this.gateway = gateway;
        this.exchanges = exchanges;
        this.shedding = shedding;
        this.backlog = backlog;
        this.meters = meters;
        connections = new Connections(capacity.connections(), settings.request().headTimeout(), backlog, meters);
        limits = RequestLimits.of(settings);
        methods = new GrpcMethods(services, exchanges, limits, unimplemented);
        tls = ServerTls.of(Optional.ofNullable(http.getSsl()), bundles);
    }

    @Override
    public void start() {
        Loops loops = new Loops();
        InetSocketAddress address = new InetSocketAddress(http.getAddress(), port.port());
        Server server = build(address, loops);
        try {
            server.start();
        } catch (IOException e) {
            loops.close();
            InvalidSettingException refused = new InvalidSettingException(
                    "kv.etcd.port",
                    Integer.toString(address.getPort()),
                    "this node cannot listen on that port (" + (e.getCause() == null ? e : e.getCause()).getMessage() + ")",
                    "stop the process that holds the port, or choose another port");
            refused.addSuppressed(e);
            throw refused;
        }
        port.opened(server.getPort());
        running = new Running(server, loops);
    }

    private Server build(InetSocketAddress address, Loops loops) {
        return NettyServerBuilder.forAddress(address, InsecureServerCredentials.create())
                .channelFactory(() -> listening(loops))
                .bossEventLoopGroup(loops.acceptor())
                .workerEventLoopGroup(loops.workers())
                .withOption(ChannelOption.SO_BACKLOG, ACCEPT_QUEUE)
                .directExecutor()
                .flowControlWindow(GrpcConnection.STREAM_WINDOW_BYTES)
                .maxInboundMessageSize(limits.grpcBytes())
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .handshakeTimeout(settings.request().headTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTime(OWN_PING.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(PERMITTED_PING.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true)
                .fallbackHandlerRegistry(methods)
                .build();
    }

    private ServerChannel listening(Loops loops) {
        ServerChannel channel = loops.newServerChannel();
        channel.pipeline().addLast(new Acceptor(
                loops,
                connections,
                new GrpcAdmission(shedding, settings.request().timeout().plus(LAST_CALLS)),
                backlog,
                tls,
                (connection, grpc) -> new GrpcConnection(connection, grpc, backlog, meters, limits.grpcBytes()).install(),
                gateway::serve));
        return channel;
    }

    @Override
    public void stop() {
        Running open = running;
        running = null;
        if (open == null) {
            return;
        }
        try {
            drain(open.server());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            LOG.warn("Interrupted while waiting for the calls on the etcd port. Shutdown continues");
        } finally {
            open.server().shutdownNow();
            open.loops().close();
        }
    }

    /** Streams have ended already. The node serves new calls until load balancers have seen that it is not ready. */
    private void drain(Server server) throws InterruptedException {
        gateway.drain();
        Thread.sleep(settings.shutdown().lameDuck());
        server.shutdown();
        await(connections::isEmpty, LAST_CALLS);
        await(exchanges::isIdle, settings.request().timeout().plus(LAST_CALLS));
    }

    private static void await(BooleanSupplier condition, Duration limit) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean() && System.nanoTime() - start < limit.toNanos()) {
            Thread.sleep(10);
        }
    }

    /** Runs asynchronously, so that the leadership transfer and the HTTP port's lame duck period go on meanwhile. */
    @Override
    public void stop(Runnable callback) {
        Thread.ofPlatform().name("kv-etcd-drain").start(() -> {
            try {
                stop();
            } finally {
                callback.run();
            }
        });
    }

    @Override
    public boolean isRunning() {
        return running != null;
    }

    @Override
    public int getPhase() {
        return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE + 512;
    }
}
