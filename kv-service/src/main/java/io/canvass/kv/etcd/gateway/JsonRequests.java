package io.canvass.kv.etcd.gateway;

import com.google.protobuf.Message;
import io.canvass.kv.etcd.call.Exchange;
import io.canvass.kv.etcd.call.RequestLimits;
import io.canvass.kv.etcd.call.Services;
import io.canvass.kv.node.service.Admitted;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Turns a request's body into the messages of a call. It buffers a small message unasked, and a large one only after the call has
 * asked for it. Only the event loop uses it.
 */
final class JsonRequests implements HttpCall.Requests {
    private final HttpStream http;
    private final Exchange<?, ?> exchange;
    private final ServerCall.Listener<Object> listener;
    private final RequestLimits limits;
    private final Message prototype;
    private final boolean onlyOne;
    private final long maxMessageBytes;
    private final ObjectSplitter splitter = new ObjectSplitter();
    private ByteBuf part = Unpooled.EMPTY_BUFFER;
    private boolean announced;
    private boolean wanted;
    private boolean anyDelivered;
    private boolean bodyEnded;
    private boolean finished;
    private boolean advancing;

    /** @param bodyBytes -1 if unknown */
    JsonRequests(HttpStream http, Exchange<?, ?> exchange, ServerCall.Listener<Object> listener, RequestLimits limits,
            long bodyBytes) {
        this.http = http;
        this.exchange = exchange;
        this.listener = listener;
        this.limits = limits;
        prototype = Services.requestOf(exchange.getMethodDescriptor());
        onlyOne = exchange.getMethodDescriptor().getType().clientSendsOneMessage();
        maxMessageBytes = onlyOne || bodyBytes < limits.jsonBytes() ? bodyBytes : -1;
    }

    /** Admits a large body before it is read, so that a client that waits for 100 Continue never sends a refused one. */
    @Override
    public void begin() {
        if (maxMessageBytes > limits.jsonBytes()) {
            exchange.refuseLength(maxMessageBytes, limits.jsonBytes());
        } else if (onlyOne && maxMessageBytes > Admitted.SMALL_BYTES) {
            announce(messageLimit());
        }
        advance();
    }

    private int messageLimit() {
        return maxMessageBytes < 0 ? limits.jsonBytes() : (int) maxMessageBytes;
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
        if (onlyOne && !splitter.isComplete()) {
            http.expect(messageLimit());
        }
        advance();
    }

    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            while (!finished && !exchange.hasEnded() && (!announced || wanted) && step()) {
                // Each step announces or delivers a message.
            }
        } catch (StatusRuntimeException e) {
            exchange.fail(e.getStatus());
        } finally {
            advancing = false;
        }
    }

    /** Returns false if it needs more input. */
    private boolean step() {
        if (onlyOne && anyDelivered) {
            // etcd ignores what follows the object.
            part.skipBytes(part.readableBytes());
        }
        splitter.take(part, announced ? messageLimit() : Admitted.SMALL_BYTES);
        boolean emptyBody = bodyEnded && onlyOne && !anyDelivered && splitter.length() == 0;
        if (splitter.isComplete() || emptyBody) {
            if (announced) {
                deliver();
            } else {
                announce(splitter.length());
            }
        } else if (part.isReadable() && announced) {
            exchange.refuseLength((long) splitter.length() + part.readableBytes(), limits.jsonBytes());
        } else if (part.isReadable()) {
            announce(messageLimit());
        } else if (!bodyEnded) {
            dropPart();
            http.readBody();
            return part.isReadable() || bodyEnded;
        } else if (splitter.length() > 0) {
            throw MessageReader.invalid("The request ends inside a JSON object");
        } else {
            close();
            listener.onHalfClose();
        }
        return true;
    }

    private void announce(int bytes) {
        announced = true;
        exchange.announce(bytes);
    }

    private void deliver() {
        int length = splitter.length();
        Message message = length == 0 ? prototype : MessageReader.read(splitter.remove(), length, prototype, limits.elements());
        announced = false;
        wanted = false;
        anyDelivered = true;
        listener.onMessage(message);
    }

    @Override
    public void close() {
        finished = true;
        dropPart();
    }

    private void dropPart() {
        part.release();
        part = Unpooled.EMPTY_BUFFER;
    }
}
