package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.etcd.gateway.Gateway;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP/2 connection, on Netty's codec. The content type tells gRPC from JSON and probes. gRPC's own server does not fit: it
 * serves nothing else, and holds each whole message in memory, in both directions. Only the event loop uses it.
 */
final class Http2Session extends Http2ConnectionHandler {
    /** What a client can send on a stream before its message is admitted. */
    static final int STREAM_WINDOW_BYTES = Admitted.SMALL_BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(Http2Session.class);

    /** Lets large messages arrive quickly from far away. It costs no memory, because the streams' windows limit that. */
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    /** Clients queue further calls. Each waiting lock is a call, so the node's own limit should come first. */
    private static final int MAX_STREAMS = 10_000;

    /** The limit on calls does not cover probes. */
    private static final int MAX_PROBES = 32;

    private static final int MAX_HEADER_BYTES = 16 << 10;

    /** Only frames without flow control, such as refusals, can pile up this far. */
    private static final int MAX_UNSENT_BYTES = 256 << 10;

    private static final long GOAWAY_PING = 1;

    final Traffic input;
    final Traffic output;

    private final Connection peer;
    private final Shared port;
    private final Http2Connection.PropertyKey key = connection().newKey();
    private final Set<Http2Request> probes = new HashSet<>();

    private @Nullable ChannelHandlerContext added;
    private boolean flushDue;

    /** What all connections of the port use. */
    record Shared(GrpcMethods grpc, Gateway gateway, Backlog backlog, ClientClock clock) {}

    private Http2Session(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings, Connection peer, Shared port) {
        super(decoder, encoder, settings);
        this.peer = peer;
        this.port = port;
        input = new Traffic(port.clock());
        output = new Traffic(port.clock());
        Events events = new Events();
        decoder.frameListener(events);
        connection().addListener(events);
    }

    static Http2Session of(Connection peer, Shared port) {
        return new Builder(peer, port).build();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        added = context;
        super.handlerAdded(context);
        widen(connection().connectionStream(), CONNECTION_WINDOW_BYTES);
        peer.pingWith(() -> ping(0));
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(added);
    }

    Connection peer() {
        return peer;
    }

    /** Lets the client send as much again. */
    void consume(Http2Stream stream, int bytes) {
        try {
            if (decoder().flowController().consumeBytes(stream, bytes)) {
                flushSoon();
            }
        } catch (Http2Exception e) {
            onError(context(), false, e);
        }
    }

    /** Lets the client send this much more at once. */
    void widen(Http2Stream stream, int bytes) {
        try {
            decoder().flowController().incrementWindowSize(stream, bytes);
            flushSoon();
        } catch (Http2Exception e) {
            onError(context(), false, e);
        }
    }

    /** Flushes after the loop's queued tasks, so that their responses share a system call. */
    void flushSoon() {
        if (!flushDue) {
            flushDue = true;
            peer.onLoop(() -> {
                flushDue = false;
                flush(context());
            });
        }
    }

    private void ping(long payload) {
        ChannelFuture _ = encoder().writePing(context(), false, payload, context().newPromise());
        flushSoon();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
        // What the socket has taken since it was full. A client with a large window sends few updates.
        output.add(context.channel().bytesBeforeUnwritable());
        super.channelWritabilityChanged(context);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (context.channel().bytesBeforeWritable() < MAX_UNSENT_BYTES) {
            // It reads again even if input is paused.
            super.channelReadComplete(context);
        } else {
            flush(context);
        }
    }

    /** Calls that are on their way are still served (RFC 9113, section 6.8). The caller limits the time. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        ChannelFuture _ = context.channel().closeFuture().addListener(_ -> promise.trySuccess());
        if (!connection().goAwaySent()) {
            sendGoAway(Integer.MAX_VALUE);
            ping(GOAWAY_PING);
        }
    }

    private void closeAfterLastCall() {
        sendGoAway(connection().remote().lastStreamCreated());
        try {
            super.close(context(), context().newPromise());
        } catch (Exception e) {
            onError(context(), true, e);
        }
    }

    private void sendGoAway(int lastStream) {
        ChannelFuture _ = goAway(context(), lastStream, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, context().newPromise());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        onError(context, false, cause);
    }

    @Override
    protected void onConnectionError(ChannelHandlerContext context, boolean outbound, Throwable cause, @Nullable Http2Exception known) {
        if (known != null || cause instanceof IOException || cause instanceof DecoderException) {
            LOG.debug("Closing the connection from {}: {}", peer.address(), cause.toString());
        } else {
            LOG.error("An HTTP/2 connection from {} failed unexpectedly", peer.address(), cause);
        }
        super.onConnectionError(context, outbound, cause, known);
        peer.close();
    }

    private final class Events extends Http2EventAdapter {
        @Override
        public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers, int dependency, short weight,
                boolean exclusive, int padding, boolean last) throws Http2Exception {
            Http2Stream stream = connection().stream(id);
            if (find(id) != null || headers.method() == null || headers.path() == null) {
                throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, "A request has a method, a path and no trailers");
            }
            Http2Request request = new Http2Request(Http2Session.this, context, stream, headers, port.backlog());
            stream.setProperty(key, request);
            if (Gateway.isGrpc(headers.method(), headers.get(HttpHeaderNames.CONTENT_TYPE))) {
                port.grpc().route(headers, request);
            } else {
                routeToGateway(id, headers, request);
            }
            if (last) {
                request.requestEnded();
            }
        }

        private void routeToGateway(int id, Http2Headers headers, Http2Request request) throws Http2Exception {
            if (probes.size() >= (port.backlog().isFull() ? 1 : MAX_PROBES)) {
                throw Http2Exception.streamError(id, Http2Error.REFUSED_STREAM, "Too many answers are unread");
            }
            HttpRequest head;
            try {
                head = HttpConversionUtil.toHttpRequest(id, headers, true);
            } catch (IllegalArgumentException e) {
                throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, e, "The method or the path is invalid");
            }
            HttpUtil.setTransferEncodingChunked(head, !HttpUtil.isContentLengthSet(head));
            port.gateway().route(head, request);
            if (!request.isCall()) {
                probes.add(request);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last) {
            input.add(data.readableBytes());
            Http2Request request = find(id);
            if (request != null) {
                request.received(data);
                if (last) {
                    request.requestEnded();
                }
            }
            return padding;
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int id, int increment) {
            if (id == Http2CodecUtil.CONNECTION_STREAM_ID) {
                output.add(increment);
            }
            Http2Request request = find(id);
            if (request != null) {
                request.moved();
            }
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) {
            if (!peer.isIdentified()) {
                peer.identify();
            }
        }

        /** The first streams began with HTTP/2's larger default window, and may have none left now. */
        @Override
        public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
            connection().forEachActiveStream(stream -> {
                widen(stream, 0);
                return true;
            });
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext context, long payload) {
            if (payload == GOAWAY_PING && connection().remote().lastStreamKnownByPeer() == Integer.MAX_VALUE) {
                closeAfterLastCall();
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            Http2Request request = stream.getProperty(key);
            if (request != null) {
                probes.remove(request);
                request.closed();
            }
        }

        private @Nullable Http2Request find(int id) {
            Http2Stream stream = connection().stream(id);
            return stream == null ? null : stream.getProperty(key);
        }
    }

    private static final class Builder extends AbstractHttp2ConnectionHandlerBuilder<Http2Session, Builder> {
        private final Connection peer;
        private final Shared port;

        Builder(Connection peer, Shared port) {
            this.peer = peer;
            this.port = port;
        }

        @Override
        protected Http2Session build() {
            Http2Connection state = new DefaultHttp2Connection(true);
            // The connection's window refills at once. Otherwise the calls that wait would stop those that they wait for.
            state.local().flowController(
                    new DefaultHttp2LocalFlowController(state, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
            UniformStreamByteDistributor inTurn = new UniformStreamByteDistributor(state);
            inTurn.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
            state.remote().flowController(new DefaultHttp2RemoteFlowController(state, inTurn));
            state.remote().maxActiveStreams(MAX_STREAMS);
            connection(state);
            initialSettings(new Http2Settings()
                    .initialWindowSize(STREAM_WINDOW_BYTES)
                    .maxConcurrentStreams(MAX_STREAMS)
                    .maxHeaderListSize(MAX_HEADER_BYTES));
            gracefulShutdownTimeoutMillis(-1);
            // A client may cancel thousands of watches at once. A cancelled call keeps its place until its work has ended.
            decoderEnforceMaxRstFramesPerWindow(0, 0);
            encoderEnforceMaxRstFramesPerWindow(0, 0);
            return super.build();
        }

        @Override
        protected Http2Session build(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
            return new Http2Session(decoder, encoder, settings, peer, port);
        }
    }
}
