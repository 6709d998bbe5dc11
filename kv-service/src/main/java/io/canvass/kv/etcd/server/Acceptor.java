package io.canvass.kv.etcd.server;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslHandler;

/** Takes new connections from the listening socket, and gives each one its handlers. */
final class Acceptor extends ChannelInboundHandlerAdapter {
    private static final long SWEEP_MILLIS = 250;
    private static final int LEAST_READ_BYTES = 1 << 10;

    /** Small, because a paused connection keeps the bytes of its last read in memory. */
    private static final int MAX_READ_BYTES = 16 << 10;

    private static final int ACCEPT_QUEUE = 4096;

    private final Loops loops;
    private final Connections connections;
    private final GrpcAdmission admission;
    private final Supplier<Optional<SslHandler>> tls;
    private final Http2Session.Shared port;

    Acceptor(Loops loops, Connections connections, GrpcAdmission admission, Supplier<Optional<SslHandler>> tls, Http2Session.Shared port) {
        this.loops = loops;
        this.connections = connections;
        this.admission = admission;
        this.tls = tls;
        this.port = port;
    }

    /** Closing the returned channel also tells the HTTP/2 clients to disconnect. */
    ChannelFuture listen(InetSocketAddress address) {
        ChannelFactory<ServerChannel> sockets = loops::newServerChannel;
        return loops.keepingAlive(new ServerBootstrap())
                .group(loops.acceptor(), loops.workers())
                .channelFactory(sockets)
                .option(ChannelOption.SO_BACKLOG, ACCEPT_QUEUE)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, Loops.BUFFERS)
                .handler(this)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        addHandlers(channel);
                    }
                })
                .bind(address);
    }

    @Override
    public void channelInactive(ChannelHandlerContext listener) {
        admission.close();
    }

    @Override
    public void channelActive(ChannelHandlerContext listener) {
        Future<?> _ = listener.executor().scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        listener.fireChannelActive();
    }

    private void sweep() {
        connections.sweep();
        admission.sweep();
    }

    private void remove(Connection connection) {
        connections.remove(connection);
        admission.remove(connection);
    }

    @Override
    public void channelRead(ChannelHandlerContext listener, Object message) {
        Channel channel = (Channel) message;
        Connection connection = new Connection(channel, port.backlog(), port.clock());
        if (!connections.admit(connection)) {
            // Not registered with an event loop yet, so it cannot be closed in the usual way.
            channel.unsafe().closeForcibly();
            return;
        }
        port.clock().connected();
        ChannelFuture _ = channel.closeFuture().addListener(_ -> listener.executor().execute(() -> remove(connection)));
        channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(LEAST_READ_BYTES, LEAST_READ_BYTES, MAX_READ_BYTES));
        channel.pipeline().addLast(connection);
        listener.fireChannelRead(channel);
    }

    private void addHandlers(Channel channel) {
        Connection connection = channel.pipeline().get(Connection.class);
        tls.get().ifPresent(channel.pipeline()::addLast);
        channel.pipeline().addLast(new ProtocolSwitch(
                connection, then -> offerHttp2(channel, connection, then), () -> port.gateway().serve(connection, channel)));
    }

    private void offerHttp2(Channel channel, Connection connection, Runnable then) {
        Runnable serve = () -> {
            if (channel.isActive()) {
                channel.pipeline().addLast(Http2Session.of(connection, port));
                then.run();
            }
        };
        loops.acceptor().execute(() -> {
            if (channel.isActive()) {
                admission.offer(connection, () -> connection.onLoop(serve));
            }
        });
    }
}
