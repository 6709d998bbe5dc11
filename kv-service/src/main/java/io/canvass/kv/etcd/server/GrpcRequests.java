package io.canvass.kv.etcd.server;

import com.google.protobuf.Message;
import io.canvass.kv.etcd.call.Exchange;
import io.canvass.kv.etcd.gateway.HttpCall;
import io.canvass.kv.etcd.gateway.HttpStream;
import io.canvass.kv.node.service.Admitted;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** Cuts a request's body into gRPC's messages. Only the event loop uses it. */
final class GrpcRequests implements HttpCall.Requests {
    private static final Status TRUNCATED = Status.INVALID_ARGUMENT.withDescription("canvass: The request lacks all or part of a message.");

    private final HttpStream http;
    private final Exchange<?, ?> exchange;
    private final ServerCall.Listener<Object> listener;
    private final RequestParser parser;

    private ByteBuf part = Unpooled.EMPTY_BUFFER;

    /** The start of a message that spans several parts. */
    private ByteBuf message = Unpooled.EMPTY_BUFFER;

    private long prefix;
    private int prefixBytes;
    private boolean wanted;
    private boolean bodyEnded;
    private boolean finished;
    private boolean advancing;

    GrpcRequests(HttpStream http, Exchange<?, ?> exchange, ServerCall.Listener<Object> listener, RequestParser parser) {
        this.http = http;
        this.exchange = exchange;
        this.listener = listener;
        this.parser = parser;
    }

    @Override
    public void begin() {
        advance();
    }

    @Override
    public void add(ByteBuf next) {
        part.release();
        part = next;
        advance();
    }

    @Override
    public void end() {
        bodyEnded = true;
        advance();
    }

    @Override
    public void request() {
        wanted = true;
        if (exchange.getMethodDescriptor().getType().clientSendsOneMessage()) {
            http.expect((int) length());
        }
        advance();
    }

    private long length() {
        return prefix & 0xFFFF_FFFFL;
    }

    private boolean isCompressed() {
        return prefix != length();
    }

    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            while (!finished && !exchange.hasEnded() && (wanted || prefixBytes < GrpcCall.PREFIX_BYTES) && step()) {
                // Each step takes some input.
            }
        } catch (StatusRuntimeException e) {
            exchange.fail(e.getStatus());
        } finally {
            advancing = false;
        }
    }

    /** Returns false if it needs more input. */
    private boolean step() {
        if (wanted && message.readableBytes() + part.readableBytes() >= length()) {
            deliver();
        } else if (wanted && part.isReadable()) {
            if (!message.isReadable()) {
                // Only a large message has reserved heap.
                message = length() > Admitted.SMALL_BYTES ? Unpooled.buffer((int) length()) : http.allocator().directBuffer();
            }
            message.writeBytes(part);
        } else if (part.isReadable()) {
            readPrefix();
        } else if (!bodyEnded) {
            part = dropped(part);
            http.readBody();
            return part.isReadable() || bodyEnded;
        } else if (prefixBytes > 0) {
            throw TRUNCATED.asRuntimeException();
        } else {
            close();
            listener.onHalfClose();
        }
        return true;
    }

    private void readPrefix() {
        prefix = prefix << 8 | part.readUnsignedByte();
        if (++prefixBytes < GrpcCall.PREFIX_BYTES) {
            return;
        }
        if (length() > parser.maxBytes()) {
            exchange.refuseLength(length(), parser.maxBytes());
        } else {
            // A compressed message can have any size up to the limit.
            exchange.announce(isCompressed() ? parser.maxBytes() : (int) length());
        }
    }

    private void deliver() {
        int length = (int) length();
        ByteBuf whole = message.isReadable() ? message.writeBytes(part, length - message.readableBytes()) : part.readSlice(length);
        byte[] bytes = ByteBufUtil.getBytes(whole, 0, length, false);
        Message request = isCompressed() ? parser.parseCompressed(bytes) : parser.parse(bytes);
        message = dropped(message);
        prefix = 0;
        prefixBytes = 0;
        wanted = false;
        listener.onMessage(request);
    }

    @Override
    public void close() {
        finished = true;
        part = dropped(part);
        message = dropped(message);
    }

    private static ByteBuf dropped(ByteBuf buffer) {
        buffer.release();
        return Unpooled.EMPTY_BUFFER;
    }
}
