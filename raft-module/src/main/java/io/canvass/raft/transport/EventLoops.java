package io.canvass.raft.transport;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.StreamSupport;

import io.canvass.raft.system.ListeningClock;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.local.LocalIoHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transport's I/O threads. They are not shared, so that closing the transport stops them. */
final class EventLoops {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);

    private static final int MIN_WORKERS = 1;
    private static final int MAX_WORKERS = 4;

    /** Keeps a deadline from spinning while the clock stands still just before it. */
    private static final long MIN_WAIT_NANOS = 10_000_000;

    private final boolean epoll = Epoll.isAvailable();
    private final EventLoopGroup acceptor;
    private final EventLoopGroup workers;
    private final String name;
    private @Nullable EventLoopGroup detours;
    private final ListeningClock clock;

    /** @param name the prefix of the thread names */
    EventLoops(String name) {
        this.name = name;
        int count = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, MIN_WORKERS, MAX_WORKERS);
        acceptor = group(1, name + "-accept");
        workers = group(count, name + "-io");
        // Any worker may get an accepted control connection.
        clock = ListeningClock.of(first(), StreamSupport.stream(workers.spliterator(), false).toList());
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

    /** Runs the connections inside tunnels. The first detour creates it. */
    synchronized EventLoopGroup detours() {
        if (detours == null) {
            detours = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory(name + "-detour", true), LocalIoHandler.newFactory());
        }
        return detours;
    }

    private synchronized Optional<EventLoopGroup> usedForDetours() {
        return Optional.ofNullable(detours);
    }

    /** One of the workers, always the same. */
    ScheduledExecutorService first() {
        return workers.iterator().next();
    }

    /** Stands still while one of these threads cannot read its connections. */
    ListeningClock clock() {
        return clock;
    }

    long listeningNanos() {
        return clock.at(System.nanoTime());
    }

    /** See {@link Transport#measureTurns}. */
    void measureTurns(LongConsumer result) {
        long begunNanos = System.nanoTime();
        try {
            for (ScheduledExecutorService loop : workers) {
                var _ = loop.schedule(() -> result.accept(System.nanoTime() - begunNanos), 0, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException _) {
            // The transport is closing.
        }
    }

    /** Runs the task on that thread once {@link #clock} has advanced by this much, unless the result is cancelled first. */
    Future<?> afterListening(long nanos, Executor thread, Runnable task) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        var _ = due.thenRun(task).exceptionally(failure -> {
            if (!due.isCancelled()) {
                LOG.error("Internal transport error at a connection's time limit", failure);
            }
            return null;
        });
        await(listeningNanos() + nanos, thread, due);
        return due;
    }

    private void await(long dueNanos, Executor thread, CompletableFuture<Boolean> due) {
        long leftNanos = dueNanos - listeningNanos();
        try {
            if (leftNanos <= 0) {
                thread.execute(() -> due.complete(true));
            } else if (!due.isDone()) {
                var _ = acceptor.schedule(
                        () -> await(dueNanos, thread, due), Math.max(leftNanos, MIN_WAIT_NANOS), TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException _) {
            // The transport is closing, and its connections with it.
        }
    }

    /**
     * The time for the answer to a ping, on connections whose limit is set once and cannot grow. Where the kernel finds dead links,
     * a short limit would mostly close the connections of slow peers.
     */
    long fixedPingNanos(Duration keepAliveTimeout) {
        return epoll ? GrowingLimit.longestNanos(keepAliveTimeout) : keepAliveTimeout.toNanos();
    }

    ServerChannel newServerChannel() {
        return epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    Class<? extends Channel> clientChannelType() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Closes all channels and waits at most the timeout for each thread group to stop. */
    void close(long timeoutNanos) {
        usedForDetours().ifPresent(group -> group.shutdownGracefully(0, timeoutNanos, TimeUnit.NANOSECONDS)
                .awaitUninterruptibly(timeoutNanos, TimeUnit.NANOSECONDS));
        var acceptorEnd = acceptor.shutdownGracefully(0, timeoutNanos, TimeUnit.NANOSECONDS);
        var workersEnd = workers.shutdownGracefully(0, timeoutNanos, TimeUnit.NANOSECONDS);
        acceptorEnd.awaitUninterruptibly(timeoutNanos, TimeUnit.NANOSECONDS);
        workersEnd.awaitUninterruptibly(timeoutNanos, TimeUnit.NANOSECONDS);
    }
}
