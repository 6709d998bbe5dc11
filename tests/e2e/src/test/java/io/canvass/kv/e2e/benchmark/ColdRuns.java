package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

import javax.net.ssl.SSLException;

import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;

/** The runs on nodes that have just started. */
final class ColdRuns {
    private static final Duration FIRST_SECONDS = Duration.ofSeconds(30);
    private static final int HANDSHAKES = 400;
    private static final int HANDSHAKE_CALLERS = 8;
    private static final Duration QUIET_WINDOW = Duration.ofMillis(500);
    private static final Duration QUIET_CPU = Duration.ofMillis(100);
    private static final int MAX_QUIET_WINDOWS = 20;

    private ColdRuns() {}

    /** The samples are the seconds of a follower's start, its CPU time until then, and that of its first handshakes. */
    static Row.Cold start(ToIntFunction<Servers> port) {
        return (store, _) -> {
            store.makeLeader(store.nodes().getFirst());
            NamespacedNode node = store.nodes().getLast();
            node.stop();
            double seconds = SizeRuns.seconds(() -> {
                store.servers().start(node);
                store.awaitServing(node);
            });
            Duration started = Store.cpuTime(node.pid());
            Duration quiet = cpuTimeWhenQuiet(node);
            int failed = shakeHands(store, node, port.applyAsInt(store.servers()));
            Duration handshakes = Store.cpuTime(node.pid()).minus(quiet);
            store.recover();
            return List.of(new Sample(seconds, Double.NaN, 0), new Sample(started.toMillis() / 1e3, Double.NaN, 0),
                    new Sample(handshakes.toMillis() / 1e3, Double.NaN, failed));
        };
    }

    static Row.Cold firstWrites() {
        return (store, _) -> {
            store.nodes().forEach(NamespacedNode::kill);
            store.recover();
            return Workloads.WRITES.on(store, FIRST_SECONDS);
        };
    }

    /** The compilers still work on the code of the start when the node serves. */
    private static Duration cpuTimeWhenQuiet(NamespacedNode node) throws InterruptedException {
        for (int i = 0; i < MAX_QUIET_WINDOWS; i++) {
            Duration before = Store.cpuTime(node.pid());
            Thread.sleep(QUIET_WINDOW);
            if (Store.cpuTime(node.pid()).minus(before).compareTo(QUIET_CPU) <= 0) {
                break;
            }
        }
        return Store.cpuTime(node.pid());
    }

    /** Returns the number of failures. The handlers know no host name, so they resume no session. */
    private static int shakeHands(Store store, NamespacedNode node, int port) throws InterruptedException {
        SslContext tls = tls(store, port);
        Bootstrap client = new Bootstrap().group(store.loop()).channel(EpollSocketChannel.class);
        Load.Call handshake = _ -> {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            SslHandler handler = tls.newHandler(ByteBufAllocator.DEFAULT);
            ChannelFuture connection = client.clone().handler(handler).connect(node.address(), port);
            var _ = handler.handshakeFuture().addListener(result -> {
                var _ = connection.channel().close();
                var _ = result.isSuccess() ? done.complete(true) : done.completeExceptionally(result.cause());
            });
            return done;
        };
        return store.load().complete(HANDSHAKES, HANDSHAKE_CALLERS, handshake).rate().failed();
    }

    private static SslContext tls(Store store, int port) {
        SslContextBuilder client =
                port == ZonedCluster.ETCD_PORT ? GrpcSslContexts.forClient() : SslContextBuilder.forClient();
        try {
            return store.servers().withCertificate(client).trustManager(Store.AUTHORITY.toFile())
                    .endpointIdentificationAlgorithm(null).build();
        } catch (SSLException e) {
            throw new IllegalStateException(e);
        }
    }
}
