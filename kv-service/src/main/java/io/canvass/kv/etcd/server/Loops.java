package io.canvass.kv.etcd.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.StreamSupport;

import io.canvass.kv.node.config.TcpKeepAlive;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;

/** The port's I/O threads. The peer port has its own, so that a large response cannot delay a heartbeat. */
final class Loops {
    private static final int MAX_WORKERS = 8;
    private static final long CLOSE_SECONDS = 5;

    private static final int WORKERS = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, MAX_WORKERS);

    /** One arena for each loop, which grows by 2 MiB. Virtual threads would spread over all of Netty's default arenas. */
    static final ByteBufAllocator BUFFERS = new PooledByteBufAllocator(true, WORKERS, WORKERS, 8192, 8, 256, 64, false);

    private final boolean epoll = Epoll.isAvailable();
    private final EventLoopGroup acceptor = group(1, "kv-etcd-accept");
    private final EventLoopGroup workers = group(WORKERS, "kv-etcd-io");

    private EventLoopGroup group(int threads, String name) {
        IoHandlerFactory handler = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), handler);
    }

    EventLoopGroup acceptor() {
        return acceptor;
    }

    EventLoopGroup workers() {
        return workers;
    }

    /** Makes the clock stop while any of these loops is stalled. */
    void drive(ClientClock clock, BooleanSupplier hasConnections) {
        clock.follow(acceptor, StreamSupport.stream(workers.spliterator(), false).toList(), hasConnections);
    }

    ServerChannel newServerChannel() {
        return epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /** Sets {@link TcpKeepAlive} for the accepted connections. */
    ServerBootstrap keepingAlive(ServerBootstrap server) {
        if (epoll) {
            server.childOption(EpollChannelOption.TCP_KEEPIDLE, TcpKeepAlive.IDLE_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPINTVL, TcpKeepAlive.INTERVAL_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPCNT, TcpKeepAlive.PROBES);
        } else {
            TcpKeepAlive.OPTIONS.forEach((option, value) -> server.childOption(NioChannelOption.of(option), value));
        }
        return server.childOption(ChannelOption.SO_KEEPALIVE, true);
    }

    /** Closes all connections. */
    void close() {
        // A connection that closes reports to the accepting loop.
        for (EventLoopGroup group : new EventLoopGroup[] {workers, acceptor}) {
            Future<?> end = group.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
            end.awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        }
    }
}
