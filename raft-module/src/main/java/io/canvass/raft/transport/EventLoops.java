package io.canvass.raft.transport;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;

/** The transport's I/O threads. They are not shared, so that closing the transport stops them. */
final class EventLoops {
    private static final int MIN_WORKERS = 1;
    private static final int MAX_WORKERS = 4;

    private final boolean epoll = Epoll.isAvailable();
    private final EventLoopGroup acceptor;
    private final EventLoopGroup workers;

    /** @param name the prefix of the thread names */
    EventLoops(String name) {
        int count = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, MIN_WORKERS, MAX_WORKERS);
        acceptor = group(1, name + "-accept");
        workers = group(count, name + "-io");
    }

    private EventLoopGroup group(int threads, String name) {
        IoHandlerFactory handler = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), handler);
    }

    /** Whether Linux epoll is in use, which supports TCP_USER_TIMEOUT. */
    boolean isEpoll() {
        return epoll;
    }

    EventLoopGroup acceptor() {
        return acceptor;
    }

    EventLoopGroup workers() {
        return workers;
    }

    /** One of the workers, always the same. */
    ScheduledExecutorService first() {
        return workers.iterator().next();
    }

    ServerChannel newServerChannel() {
        return epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    Class<? extends Channel> clientChannelType() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Closes all channels and waits at most the timeout for each thread group to stop. */
    void close(long timeoutNanos) {
        Future<?> acceptorEnd = acceptor.shutdownGracefully(0, timeoutNanos, TimeUnit.NANOSECONDS);
        Future<?> workersEnd = workers.shutdownGracefully(0, timeoutNanos, TimeUnit.NANOSECONDS);
        acceptorEnd.awaitUninterruptibly(timeoutNanos, TimeUnit.NANOSECONDS);
        workersEnd.awaitUninterruptibly(timeoutNanos, TimeUnit.NANOSECONDS);
    }
}
