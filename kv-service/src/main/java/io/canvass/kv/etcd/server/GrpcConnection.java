package io.canvass.kv.etcd.server;

import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.etcd.call.CallMeters;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/** Watches the HTTP/2 frames that gRPC gets on one connection, to account for each stream's memory. Only the loop uses it. */
final class GrpcConnection extends Http2FrameListenerDecorator {
    /** What a client can send on a stream before its message is admitted. HTTP/2 allows as much before any setting. */
    static final int STREAM_WINDOW_BYTES = 65_535;

    /** Lets large messages arrive quickly from far away. It costs no memory, because the streams' windows limit that. */
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    private final Connection peer;
    private final Http2ConnectionHandler grpc;
    private final ChannelHandlerContext context;
    private final Http2Connection.PropertyKey key;
    private final Backlog backlog;
    private final CallMeters meters;
    private final int maxMessageBytes;

    /** @param context the context of gRPC's handler */
    GrpcConnection(Connection peer, ChannelHandlerContext context, Backlog backlog, CallMeters meters, int maxMessageBytes) {
        super(((Http2ConnectionHandler) context.handler()).decoder().frameListener());
        this.peer = peer;
        this.grpc = (Http2ConnectionHandler) context.handler();
        this.context = context;
        this.key = grpc.connection().newKey();
        this.backlog = backlog;
        this.meters = meters;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Call it before gRPC has read anything. */
    void install() {
        grpc.decoder().frameListener(this);
        grpc.connection().addListener(new Streams());
        widen(Http2CodecUtil.CONNECTION_STREAM_ID, CONNECTION_WINDOW_BYTES);
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext ctx, int id, Http2Headers headers, int dependency, short weight,
            boolean exclusive, int padding, boolean last) throws Http2Exception {
        GrpcStream stream = find(id);
        if (stream == null) {
            stream = new GrpcStream(this, id, backlog, maxMessageBytes);
            grpc.connection().stream(id).setProperty(key, stream);
        } else {
            // gRPC would start a second call on the same stream.
            throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, "A request has no trailers");
        }
        ScopedValue.where(GrpcStream.OPENING, stream).call(() -> {
            super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, last);
            return true;
        });
        if (last) {
            stream.endedWithoutData();
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last) throws Http2Exception {
        GrpcStream stream = find(id);
        // gRPC keeps the frame, and a slice would keep the whole buffer that was read from the socket.
        ByteBuf copy = ctx.alloc().directBuffer(data.readableBytes()).writeBytes(data, data.readerIndex(), data.readableBytes());
        try {
            int processed = super.onDataRead(ctx, id, copy, padding, last);
            if (stream != null && data.isReadable()) {
                stream.received(data.duplicate());
            }
            if (stream != null && last) {
                stream.halfClosed();
            }
            return processed;
        } finally {
            copy.release();
        }
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext ctx, int id, int increment) throws Http2Exception {
        GrpcStream stream = find(id);
        if (stream != null) {
            stream.windowGrew();
        }
        super.onWindowUpdateRead(ctx, id, increment);
    }

    private @Nullable GrpcStream find(int id) {
        Http2Stream stream = grpc.connection().stream(id);
        return stream == null ? null : stream.getProperty(key);
    }

    /** Lets the client send this much more at once. */
    void widen(int id, int bytes) {
        Http2Stream stream = grpc.connection().stream(id);
        if (stream == null) {
            return;
        }
        try {
            grpc.decoder().flowController().incrementWindowSize(stream, bytes);
            context.flush();
        } catch (Http2Exception e) {
            grpc.onError(context, false, e);
        }
    }

    /** Clients resume a stream after an internal error, but not after a cancellation. */
    void abort(int id) {
        if (grpc.connection().stream(id) == null) {
            return;
        }
        if (!context.channel().isWritable()) {
            // The client reads nothing at all, so it would not get the reset.
            peer.close();
            return;
        }
        try {
            listener.onRstStreamRead(context, id, Http2Error.CANCEL.code());
            reset(id, Http2Error.INTERNAL_ERROR);
        } catch (Http2Exception e) {
            grpc.onError(context, false, e);
        }
    }

    private void reset(int id, Http2Error error) {
        if (grpc.connection().stream(id) != null) {
            ChannelFuture _ = grpc.resetStream(context, id, error.code(), context.newPromise());
            context.flush();
        }
    }

    Connection peer() {
        return peer;
    }

    CallMeters meters() {
        return meters;
    }

    private final class Streams extends Http2ConnectionAdapter {
        /** A client could otherwise keep answered streams open without limit (RFC 9113, section 8.1). */
        @Override
        public void onStreamHalfClosed(Http2Stream stream) {
            if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                peer.onLoop(() -> reset(stream.id(), Http2Error.NO_ERROR));
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            GrpcStream closed = stream.getProperty(key);
            if (closed != null) {
                closed.closed();
            }
        }
    }
}
