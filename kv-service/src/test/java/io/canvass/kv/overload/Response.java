package io.canvass.kv.overload;

import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ResetFrame;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;

/** Collects the start of one response, on either version of HTTP. */
final class Response extends SimpleChannelInboundHandler<Object> {
    static final String COMPLETE = "";
    static final String GAVE_UP = "the client gave up";
    static final String CLOSED = "the connection was closed";
    /** A full port closes idle connections, so every pool must expect this. */
    static final String CLOSED_WHILE_IDLE = "server.tomcat.max-connections";
    /** HTTP/2's own refusal, which promises that nothing was done. */
    static final String REFUSED_STREAM = Http2Error.REFUSED_STREAM.name();

    final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    /** Zero until the headers have arrived. */
    int status;
    /** The code and message of a gRPC call that has ended. */
    String grpcStatus = "";

    private boolean keepAlive;
    private boolean sent;
    private final int keptBytes;
    private final Consumer<String> onEnd;

    /** @param onEnd gets the reason; only its first call counts */
    Response(int keptBytes, Consumer<String> onEnd) {
        this.keptBytes = keptBytes;
        this.onEnd = onEnd;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object part) {
        if (part instanceof HttpResponse head) {
            status = head.status().code();
            keepAlive = HttpUtil.isKeepAlive(head);
            readGrpcStatus(head.headers());
        }
        if (part instanceof HttpContent content) {
            ByteBuf bytes = content.content();
            body.writeBytes(ByteBufUtil.getBytes(bytes, bytes.readerIndex(), Math.min(bytes.readableBytes(), keptBytes - body.size())));
        }
        if (part instanceof LastHttpContent last) {
            readGrpcStatus(last.trailingHeaders());
            onEnd.accept(last.decoderResult().isSuccess() ? COMPLETE : last.decoderResult().toString());
        }
    }

    private void readGrpcStatus(HttpHeaders headers) {
        if (headers.contains("grpc-status")) {
            grpcStatus = (headers.get("grpc-status") + " " + headers.get("grpc-message", "")).strip();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Http2ResetFrame reset) {
            // A complete response may still be queued before it.
            context.read();
            onEnd.accept(String.valueOf(Http2Error.valueOf(reset.errorCode())));
        } else if (event instanceof Http2GoAwayFrame unprocessed) {
            unprocessed.release();
            onEnd.accept("GOAWAY " + REFUSED_STREAM);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        onEnd.accept(cause.toString());
    }

    boolean leavesConnectionUsable() {
        return keepAlive && sent;
    }

    /** After other failures, a response can still arrive. */
    void sent(Future<?> write) {
        sent = write.isSuccess();
        if (write.cause() instanceof Http2Exception failure && failure.error() == Http2Error.REFUSED_STREAM) {
            onEnd.accept("unsent " + REFUSED_STREAM);
        }
    }

    @Override
    public void channelUnregistered(ChannelHandlerContext context) {
        onEnd.accept(CLOSED);
    }
}
