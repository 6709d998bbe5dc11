package io.canvass.kv.etcd.server;

import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.canvass.kv.etcd.call.Backlog;
import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;

/**
 * Takes new connections from the listening socket. gRPC gets a connection only after it has sent HTTP/2's preface, because gRPC
 * would speak first, and would close the others after its handshake timeout.
 */
final class Acceptor extends ChannelInboundHandlerAdapter {
    private static final long SWEEP_MILLIS = 250;
    private static final int LEAST_READ_BYTES = 1 << 10;

    /** A paused connection keeps its last read. */
    private static final int MAX_READ_BYTES = 16 << 10;

    private final Loops loops;
    private final Connections connections;
    private final GrpcAdmission admission;
    private final Backlog backlog;
    private final Optional<ServerTls> tls;
    private final BiConsumer<Connection, ChannelHandlerContext> watchGrpc;
    private final BiConsumer<Connection, Channel> serveHttp;

    /** @param watchGrpc gets the context of gRPC's handler, before that handler reads anything */
    Acceptor(
            Loops loops,
            Connections connections,
            GrpcAdmission admission,
            Backlog backlog,
            Optional<ServerTls> tls,
            BiConsumer<Connection, ChannelHandlerContext> watchGrpc,
            BiConsumer<Connection, Channel> serveHttp) {
        this.loops = loops;
        this.connections = connections;
        this.admission = admission;
        this.backlog = backlog;
        this.tls = tls;
        this.watchGrpc = watchGrpc;
        this.serveHttp = serveHttp;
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
        Connection connection = new Connection(channel, backlog);
        if (!connections.admit(connection)) {
            // Not registered with an event loop yet, so it cannot be closed in the usual way.
            channel.unsafe().closeForcibly();
            return;
        }
        ChannelFuture _ = channel.closeFuture().addListener(_ -> listener.executor().execute(() -> remove(connection)));
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(LEAST_READ_BYTES, LEAST_READ_BYTES, MAX_READ_BYTES));
        channel.pipeline().addLast(connection);
        tls.ifPresent(on -> channel.pipeline().addLast(on.newHandler()));
        channel.pipeline().addLast(new ProtocolSwitch(
                connection, then -> offerToGrpc(listener, channel, connection, then), () -> serveHttp.accept(connection, channel)));
        ChannelFuture _ = loops.workers().register(channel);
    }

    private void offerToGrpc(ChannelHandlerContext listener, Channel channel, Connection connection, Runnable then) {
        listener.executor().execute(() -> {
            if (channel.isActive()) {
                admission.offer(connection, () -> handToGrpc(listener, channel, connection, then));
            }
        });
    }

    private void handToGrpc(ChannelHandlerContext listener, Channel channel, Connection connection, Runnable then) {
        if (!listener.channel().isActive() || !channel.isActive()) {
            connection.close();
            return;
        }
        listener.fireChannelRead(channel);
        // gRPC has queued a task that adds its handlers, so this one runs after it.
        connection.onLoop(() -> {
            ChannelHandlerContext grpc = channel.pipeline().context(Http2ConnectionHandler.class);
            if (grpc == null) {
                connection.close();
                return;
            }
            watchGrpc.accept(connection, grpc);
            then.run();
        });
    }
}
