package io.canvass.kv.etcd.server;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a connection's first bytes, lets the matching protocol add its handlers, and then passes the bytes on. */
final class ProtocolSwitch extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolSwitch.class);

    /** The start of HTTP/2's preface. No method of HTTP/1.1 has this name. */
    private static final ByteBuf HTTP2 = Unpooled.unreleasableBuffer(Unpooled.copiedBuffer("PRI", StandardCharsets.US_ASCII));

    private final Connection connection;
    private final Consumer<Runnable> http2;
    private final Runnable http;
    private @Nullable ByteBuf first;
    private boolean chosen;

    /** @param http2 adds the handler for HTTP/2, and then runs its argument on the connection's loop */
    ProtocolSwitch(Connection connection, Consumer<Runnable> http2, Runnable http) {
        this.connection = connection;
        this.http2 = http2;
        this.http = http;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        first = first == null ? bytes : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), first, bytes);
        if (chosen || first.readableBytes() < HTTP2.readableBytes()) {
            return;
        }
        chosen = true;
        if (ByteBufUtil.equals(first, first.readerIndex(), HTTP2, 0, HTTP2.readableBytes())) {
            connection.pauseInput();
            http2.accept(() -> {
                connection.resumeInput();
                passOn(context);
            });
        } else {
            connection.identify();
            http.run();
            passOn(context);
        }
    }

    private void passOn(ChannelHandlerContext context) {
        ByteBuf bytes = first;
        if (bytes != null) {
            first = null;
            context.pipeline().remove(this);
            context.fireChannelRead(bytes);
            context.fireChannelReadComplete();
        }
    }

    /** A failed TLS handshake or a reset is the client's problem, and any client could fill the log with them. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("Closing the connection from {}: {}", connection.address(), cause.toString());
        // Not at once, so that a TLS alert reaches the client.
        ChannelFuture _ = context.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (first != null) {
            first.release();
            first = null;
        }
    }
}
