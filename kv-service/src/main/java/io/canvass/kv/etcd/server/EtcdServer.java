package io.canvass.kv.etcd.server;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.etcd.call.CallMeters;
import io.canvass.kv.etcd.call.EtcdPort;
import io.canvass.kv.etcd.call.Exchanges;
import io.canvass.kv.etcd.call.RequestLimits;
import io.canvass.kv.etcd.call.Services;
import io.canvass.kv.etcd.call.Shedding;
import io.canvass.kv.etcd.cluster.Unimplemented;
import io.canvass.kv.etcd.gateway.Gateway;
import io.canvass.kv.node.config.EtcdCapacity;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.ssl.SslHandler;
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

    /** Time for calls that were sent before their clients saw the connection close. */
    private static final Duration LAST_CALLS = Duration.ofMillis(500);

    private final KvProperties settings;
    private final ServerProperties http;
    private final EtcdPort port;
    private final Exchanges exchanges;
    private final Shedding shedding;
    private final Connections connections;
    private final Http2Session.Shared shared;
    private final Optional<ServerTls> tls;
    private volatile @Nullable Running running;

    private record Running(Channel listener, Loops loops) {}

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
            ClientClock clock,
            CallMeters meters) {
        this.settings = settings;
        this.http = http;
        this.port = port;
        this.exchanges = exchanges;
        this.shedding = shedding;
        connections = new Connections(capacity.connections(), settings.request().headTimeout(), backlog, clock, meters);
        shared = new Http2Session.Shared(
                new GrpcMethods(services, exchanges, RequestLimits.of(settings), unimplemented), gateway, backlog, clock);
        tls = ServerTls.of(Optional.ofNullable(http.getSsl()), bundles);
    }

    @Override
    public void start() {
        Loops loops = new Loops();
        loops.drive(shared.clock(), connections::hasAny);
        InetSocketAddress address = new InetSocketAddress(http.getAddress(), port.port());
        GrpcAdmission admission = new GrpcAdmission(shedding, settings.request().timeout().plus(LAST_CALLS));
        ChannelFuture bound = new Acceptor(loops, connections, admission, this::newTlsHandler, shared).listen(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loops.close();
            InvalidSettingException refused = new InvalidSettingException(
                    "kv.etcd.port",
                    Integer.toString(address.getPort()),
                    "this node cannot listen on that port (" + bound.cause().getMessage() + ")",
                    "stop the process that holds the port, or choose another port");
            refused.addSuppressed(bound.cause());
            throw refused;
        }
        port.opened(((InetSocketAddress) bound.channel().localAddress()).getPort());
        running = new Running(bound.channel(), loops);
    }

    /**
     * A proxy offers both protocols, and needs HTTP/2 for gRPC. A node that sheds its clients closes such connections, so it prefers
     * HTTP/1.1, over which probes and metrics still work.
     */
    private Optional<SslHandler> newTlsHandler() {
        return tls.map(on -> shedding.isOn() ? on.newHandler("http/1.1", "h2") : on.newHandler("h2", "http/1.1"));
    }

    @Override
    public void stop() {
        Running open = running;
        running = null;
        if (open == null) {
            return;
        }
        try {
            drain(open.listener());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            LOG.warn("Interrupted while waiting for the calls on the etcd port. Shutdown continues");
        } finally {
            open.loops().close();
        }
    }

    /** Streams have ended already. The node serves new calls until load balancers have seen that it is not ready. */
    private void drain(Channel listener) throws InterruptedException {
        shared.gateway().drain();
        Thread.sleep(settings.shutdown().lameDuck());
        ChannelFuture _ = listener.close().await();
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
