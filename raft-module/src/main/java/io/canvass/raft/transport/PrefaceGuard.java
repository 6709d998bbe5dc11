package io.canvass.raft.transport;

import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Closes an accepted connection unless it sends the HTTP/2 preface (RFC 9113, section 3.4) in time. Runs on the
 * connection's event loop.
 */
final class PrefaceGuard extends ChannelInboundHandlerAdapter {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final Refusals refusals;
    private final CallWatch calls;
    private final Deadlines deadlines;
    private int matched;
    private @Nullable Future<?> deadline;

    PrefaceGuard(Refusals refusals, CallWatch calls, Deadlines deadlines) {
        this.refusals = refusals;
        this.calls = calls;
        this.deadlines = deadlines;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        deadline = deadlines.start(
                ctx.executor(), () -> refuse(ctx, RefusalReason.SILENT_CONNECTION, "Timed out waiting for the HTTP/2 preface"));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        Future<?> running = deadline;
        if (running != null) {
            running.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof ByteBuf bytes && !matches(bytes)) {
            boolean secured = matched == 0 && bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == TlsGate.HANDSHAKE_RECORD;
            bytes.release();
            if (secured) {
                refuse(ctx, RefusalReason.TLS_CONNECTION, "The caller uses TLS, but this node accepts only plaintext"
                        + " connections (kv.peer.tls)");
            } else {
                refuse(ctx, RefusalReason.NOT_HTTP2, "Received data that is not HTTP/2; this port serves only gRPC between"
                        + " nodes");
            }
            return;
        }
        if (matched == PREFACE.length) {
            SocketAddress caller = ctx.channel().remoteAddress();
            calls.greeted(caller);
            var _ = ctx.channel().closeFuture().addListener(_ -> calls.gone(caller));
            ctx.pipeline().remove(this);
        }
        ctx.fireChannelRead(message);
    }

    /** Closes quietly. TLS failures are counted elsewhere, and gRPC would log a stack trace for each. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
        var _ = ctx.close();
    }

    private boolean matches(ByteBuf bytes) {
        int count = Math.min(bytes.readableBytes(), PREFACE.length - matched);
        for (int i = 0; i < count; i++) {
            if (bytes.getByte(bytes.readerIndex() + i) != PREFACE[matched + i]) {
                return false;
            }
        }
        matched += count;
        return true;
    }

    private void refuse(ChannelHandlerContext ctx, RefusalReason reason, String why) {
        if (ctx.channel().isActive()) {
            refusals.count(reason, String.valueOf(ctx.channel().remoteAddress()), why);
            var _ = ctx.close();
        }
    }
}
