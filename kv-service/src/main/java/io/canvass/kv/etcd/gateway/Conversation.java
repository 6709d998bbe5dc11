package io.canvass.kv.etcd.gateway;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP/1.1 connection. It serves one request at a time. Only the event loop uses it. */
final class Conversation extends ChannelInboundHandlerAdapter implements HttpStream {
    private static final Logger LOG = LoggerFactory.getLogger(Conversation.class);
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US).withZone(ZoneOffset.UTC);

    /** Closing a socket with unread input resets it, which can destroy the response before the client has read it. */
    private static final Duration LINGER = Duration.ofSeconds(5);

    private final Gateway gateway;
    private final HttpPeer peer;
    private final Channel channel;
    private final RequestDecoder decoder;
    private final Deque<Output> output = new ArrayDeque<>(4);
    private @Nullable Future<?> deadline;
    private boolean headBegun;
    private boolean writing;

    // The current request.
    private @Nullable Receiver receiver;
    private boolean active;
    private boolean keepAlive;
    private boolean chunks;
    private boolean withoutContent;
    private boolean continueDue;
    private boolean requestRead;
    private boolean responseWritten;

    private record Output(HttpObject part, Runnable written) {}

    Conversation(Gateway gateway, HttpPeer peer, Channel channel) {
        this.gateway = gateway;
        this.peer = peer;
        this.channel = channel;
        decoder = new RequestDecoder(peer, () -> headBegun = !active);
    }

    void install() {
        channel.pipeline().addLast(new HttpResponseEncoder(), decoder, this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (channel.isActive() && message instanceof HttpRequest request) {
                begin(request);
            }
            if (channel.isActive() && message instanceof HttpContent content) {
                take(content);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (headBegun && deadline == null) {
            closeAfter(gateway.headTimeout());
        }
    }

    private void closeAfter(Duration time) {
        deadline = peer.clock().after(time, peer.loop(), peer::close);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    private void begin(HttpRequest request) {
        cancelDeadline();
        headBegun = false;
        active = true;
        requestRead = false;
        responseWritten = false;
        chunks = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
        keepAlive = request.decoderResult().isSuccess() && HttpUtil.isKeepAlive(request);
        withoutContent = request.method().equals(HttpMethod.HEAD);
        continueDue = HttpUtil.is100ContinueExpected(request);
        gateway.route(request, this);
    }

    @Override
    public void receiveWith(Receiver next) {
        receiver = next;
    }

    private void take(HttpContent content) {
        Receiver to = receiver;
        if (content.decoderResult().isFailure()) {
            keepAlive = false;
            if (to != null) {
                to.bodyRefused(MessageReader.invalid("The request's chunked encoding is invalid").getStatus());
            }
            return;
        }
        requestRead = content instanceof LastHttpContent;
        if (requestRead || to != null) {
            decoder.pause();
        }
        if (to != null) {
            to.body(content.content().retain());
            if (requestRead) {
                to.bodyEnded();
            }
        } else if (requestRead && responseWritten) {
            endRequest();
        }
    }

    @Override
    public void readBody() {
        if (requestRead) {
            return;
        }
        if (continueDue) {
            continueDue = false;
            write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER), () -> {});
        }
        resumeDecoder();
    }

    private void resumeDecoder() {
        ChannelHandlerContext context = channel.pipeline().context(decoder);
        if (context != null) {
            decoder.resume(context);
        }
    }

    @Override
    public void closeAfterResponse() {
        keepAlive = false;
    }

    static HttpResponse head(int status, CharSequence type) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, type).set(HttpHeaderNames.DATE, DATE.format(Instant.now()));
        return head;
    }

    @Override
    public void respond(HttpResponse head, List<ByteBuf> content, Runnable written) {
        HttpUtil.setContentLength(head, content.stream().mapToLong(ByteBuf::readableBytes).sum());
        queueHead(head);
        for (ByteBuf piece : content) {
            if (withoutContent) {
                piece.release();
            } else {
                output.add(new Output(new DefaultHttpContent(piece), () -> {}));
            }
        }
        endResponse(written);
    }

    @Override
    public void beginStream(HttpResponse head) {
        HttpUtil.setTransferEncodingChunked(head, chunks);
        keepAlive &= chunks;
        queueHead(head);
    }

    private void queueHead(HttpResponse head) {
        // A client that waits for 100 Continue may never send its body.
        keepAlive &= !continueDue || requestRead;
        continueDue = false;
        keepAlive &= !gateway.isDraining();
        if (!keepAlive || !chunks) {
            head.headers().set(HttpHeaderNames.CONNECTION, keepAlive ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
        }
        output.add(new Output(head, () -> {}));
    }

    @Override
    public void chunk(List<ByteBuf> pieces, Runnable written) {
        write(new DefaultHttpContent(allocator().compositeDirectBuffer(Integer.MAX_VALUE).addComponents(true, pieces)), written);
    }

    @Override
    public void endResponse(Runnable written) {
        write(LastHttpContent.EMPTY_LAST_CONTENT, () -> {
            responseWritten = true;
            receiver = null;
            written.run();
            if (requestRead) {
                endRequest();
            } else {
                closeAfter(LINGER);
                resumeDecoder();
            }
        });
    }

    private void endRequest() {
        cancelDeadline();
        active = false;
        if (keepAlive) {
            resumeDecoder();
        } else {
            ChannelFuture _ = channel.close();
        }
    }

    private void write(HttpObject part, Runnable written) {
        output.add(new Output(part, written));
        pump();
    }

    /** Passes on only what the connection can take, because TLS would copy all of it at once. */
    private void pump() {
        if (writing) {
            return;
        }
        writing = true;
        while (!output.isEmpty() && (channel.isWritable() || !channel.isActive())) {
            Output next = output.remove();
            ChannelFuture _ = channel.write(next.part()).addListener(result -> {
                if (result.isSuccess()) {
                    wrote(next);
                } else {
                    peer.close();
                }
            });
            if (output.isEmpty() || !channel.isWritable()) {
                channel.flush();
            }
        }
        writing = false;
    }

    private void wrote(Output part) {
        if (receiver != null) {
            receiver.tookPiece();
        }
        part.written().run();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        pump();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelDeadline();
        headBegun = false;
        output.forEach(unsent -> ReferenceCountUtil.release(unsent.part()));
        output.clear();
        Receiver to = receiver;
        receiver = null;
        if (to != null) {
            to.disconnected();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            LOG.debug("Closing the connection from {}: {}", peer.address(), cause.toString());
        } else {
            LOG.error("A JSON request from {} failed unexpectedly", peer.address(), cause);
        }
        peer.close();
    }

    @Override
    public void abort() {
        peer.close();
    }

    @Override
    public HttpPeer peer() {
        return peer;
    }

    @Override
    public ByteBufAllocator allocator() {
        return channel.alloc();
    }
}
