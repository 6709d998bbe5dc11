package io.canvass.kv.etcd.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;

import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.gateway.HttpPeer;
import io.canvass.kv.etcd.gateway.HttpStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * One stream of an HTTP/2 connection. The client may send more only when the receiver has asked for more, so a request that
 * waits holds one window of input.
 *
 * <p>A proxy cannot pass that on. The data of waiting requests would fill its own connection's window, and stop the requests that
 * they wait for. So a proxy's requests wait in the backlog with their whole body, or are refused.
 */
final class Http2Request implements HttpStream {
    /** Waiting input up to this size is part of a call's fixed cost. */
    private static final int FREE_BYTES = 4 << 10;

    private static final int MAX_READ_AHEAD_BYTES = 4 << 20;
    private static final AsciiString FORWARDED_FOR = AsciiString.cached("x-forwarded-for");

    /** How long a client may take to read a probe's answer. */
    private static final long ANSWER_SECONDS = 10;

    private static final long BLOCKED_NANOS = Duration.ofMillis(500).toNanos();

    private final Http2Session session;
    private final ChannelHandlerContext context;
    private final Http2Stream stream;
    private final Backlog backlog;
    private final boolean withoutContent;
    private final boolean fromProxy;

    private @Nullable Receiver receiver;
    private Runnable onClose = () -> {};

    /** Input that the receiver has not asked for. */
    private @Nullable ByteBuf held;

    /** The memory of the part that the receiver has. */
    private int passedBytes;

    /** Input for which the client has not got its window back. */
    private int unconsumedBytes;

    private int chargedBytes;
    private boolean continueDue;
    private boolean wanted;
    private boolean endDue;
    private boolean closed;

    Http2Request(Http2Session session, ChannelHandlerContext context, Http2Stream stream, Http2Headers headers, Backlog backlog) {
        this.session = session;
        this.context = context;
        this.stream = stream;
        this.backlog = backlog;
        withoutContent = HttpMethod.HEAD.asciiName().contentEquals(headers.method());
        fromProxy = headers.contains(FORWARDED_FOR);
        continueDue = headers.contains(HttpHeaderNames.EXPECT, HttpHeaderValues.CONTINUE, true);
    }

    @Override
    public HttpPeer peer() {
        return session.peer();
    }

    @Override
    public ByteBufAllocator allocator() {
        return context.alloc();
    }

    @Override
    public void receiveWith(Receiver next) {
        receiver = next;
    }

    boolean isCall() {
        return receiver != null;
    }

    void received(ByteBuf data) {
        Receiver to = receiver;
        if (to == null || !data.isReadable()) {
            return;
        }
        unconsumedBytes += data.readableBytes();
        // A slice would keep the whole buffer that was read from the socket.
        held = (held == null ? allocator().directBuffer(data.readableBytes()) : held).writeBytes(data);
        pass();
        if (chargedBytes > FREE_BYTES && backlog.isOverrun()) {
            to.bodyRefused(EtcdError.TOO_MANY_REQUESTS.ofLimit(Backlog.LIMIT));
        } else if (fromProxy && chargedBytes < MAX_READ_AHEAD_BYTES) {
            consumeAllBut(0);
        }
    }

    private void consumeAllBut(int bytes) {
        int consumed = Math.max(0, unconsumedBytes - bytes);
        unconsumedBytes -= consumed;
        session.consume(stream, consumed);
    }

    void requestEnded() {
        endDue = true;
        pass();
    }

    @Override
    public void readBody() {
        if (continueDue) {
            beginWith(new DefaultHttp2Headers().status(HttpResponseStatus.CONTINUE.codeAsText()));
        }
        consumeAllBut(held == null ? 0 : held.readableBytes());
        passedBytes = 0;
        wanted = true;
        pass();
    }

    private void pass() {
        ByteBuf part = held;
        if (receiver != null && wanted && part != null) {
            held = null;
            wanted = false;
            passedBytes = part.capacity();
            receiver.body(part);
        }
        if (receiver != null && endDue && held == null) {
            endDue = false;
            receiver.bodyEnded();
        }
        charge();
    }

    private void charge() {
        int bytes = closed ? 0 : passedBytes + (held == null ? 0 : held.capacity());
        backlog.addInput(bytes - chargedBytes);
        chargedBytes = bytes;
    }

    @Override
    public void expect(int bytes) {
        if (bytes > Http2Session.STREAM_WINDOW_BYTES && !closed) {
            session.widen(stream, bytes);
        }
    }

    @Override
    public boolean isInputBusySince(long nanos) {
        return session.input.isBusySince(nanos);
    }

    @Override
    public boolean isOutputBusySince(long nanos) {
        return session.output.isBusySince(nanos) && session.encoder().flowController().windowSize(stream) > 0;
    }

    /** The client has taken output. */
    void moved() {
        if (receiver != null) {
            receiver.moved();
        }
    }

    @Override
    public void respond(HttpResponse head, List<ByteBuf> content, Runnable written) {
        long bytes = content.stream().mapToLong(ByteBuf::readableBytes).sum();
        if (!isCall() && !closed) {
            // No call accounts for this output, or notices that it stalls.
            Future<?> deadline = peer().clock().after(Duration.ofSeconds(ANSWER_SECONDS), peer().loop(), this::abort);
            backlog.addOutput(bytes);
            onClose = () -> {
                deadline.cancel(false);
                backlog.addOutput(-bytes);
            };
        }
        HttpUtil.setContentLength(head, bytes);
        beginStream(head);
        chunk(content, () -> {});
        endResponse(written);
    }

    @Override
    public void beginStream(HttpResponse head) {
        beginWith(HttpConversionUtil.toHttp2Headers(head, false));
    }

    void beginWith(Http2Headers headers) {
        continueDue = false;
        if (takesOutput()) {
            ChannelFuture _ = session.encoder().writeHeaders(context, stream.id(), headers, 0, false, promise(() -> {}));
        }
    }

    @Override
    public void chunk(List<ByteBuf> pieces, Runnable written) {
        int left = pieces.size();
        for (ByteBuf piece : pieces) {
            if (takesOutput() && !withoutContent) {
                ChannelFuture _ = session.encoder().writeData(context, stream.id(), piece, 0, false, promise(--left == 0 ? written : () -> {}));
            } else {
                piece.release();
            }
        }
    }

    @Override
    public void endResponse(Runnable written) {
        if (takesOutput()) {
            ChannelFuture _ = session.encoder().writeData(context, stream.id(), Unpooled.EMPTY_BUFFER, 0, true, lastPromise(written));
        }
    }

    void endWith(Http2Headers trailers, Runnable written) {
        if (takesOutput()) {
            ChannelFuture _ = session.encoder().writeHeaders(context, stream.id(), trailers, 0, true, lastPromise(written));
        }
    }

    private boolean takesOutput() {
        return !closed && !stream.isResetSent();
    }

    /** After a failed write, the codec closes the stream. */
    private ChannelPromise promise(Runnable written) {
        session.flushSoon();
        return context.newPromise().addListener(result -> {
            if (result.isSuccess()) {
                if (receiver != null) {
                    receiver.tookPiece();
                }
                written.run();
            }
        });
    }

    private ChannelPromise lastPromise(Runnable written) {
        return promise(() -> {
            receiver = null;
            written.run();
            if (stream.state().remoteSideOpen()) {
                // A client could otherwise keep answered streams open without limit (RFC 9113, section 8.1).
                peer().onLoop(() -> reset(Http2Error.NO_ERROR));
            }
        });
    }

    @Override
    public void abort() {
        if (session.peer().blockedNanos(peer().clock().nanos()) > BLOCKED_NANOS) {
            // The client reads nothing at all, so it would not get the reset.
            peer().close();
        } else {
            // Clients resume a stream after an internal error, but not after a cancellation.
            reset(Http2Error.INTERNAL_ERROR);
        }
    }

    private void reset(Http2Error error) {
        if (takesOutput()) {
            ChannelFuture _ = session.resetStream(context, stream.id(), error.code(), promise(() -> {}));
        }
    }

    void closed() {
        closed = true;
        ReferenceCountUtil.release(held);
        held = null;
        charge();
        onClose.run();
        Receiver to = receiver;
        receiver = null;
        if (to != null) {
            to.disconnected();
        }
    }
}
