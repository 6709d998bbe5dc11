package io.canvass.kv.etcd.gateway;

import java.io.OutputStream;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.canvass.kv.etcd.call.Exchange;
import io.canvass.kv.etcd.call.Exchanges;
import io.canvass.kv.etcd.call.Link;
import io.canvass.kv.etcd.call.RequestLimits;
import io.canvass.kv.etcd.call.Statuses;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request, in the form of a gRPC call. Responses are encoded on the sender's thread. Everything else happens on the
 * event loop.
 */
final class JsonCall extends ServerCall<Object, Object> implements Link, Conversation.Receiver {
    private final Conversation conversation;
    private final HttpPeer peer;
    private final ServerMethodDefinition<Object, Object> method;
    private final boolean streams;
    private final AtomicInteger unwritten = new AtomicInteger();
    private volatile boolean cancelled;

    private @Nullable Started started;

    /** The response of a unary call, which waits for the status. */
    private List<ByteBuf> response = List.of();

    private boolean admitted;
    private boolean headSent;
    private boolean over;

    private record Started(Exchange<Object, Object> exchange, Listener<Object> listener, JsonRequests requests) {}

    JsonCall(Conversation conversation, ServerMethodDefinition<Object, Object> method) {
        this.conversation = conversation;
        this.peer = conversation.peer();
        this.method = method;
        streams = !method.getMethodDescriptor().getType().serverSendsOneMessage();
    }

    /** @param bodyBytes -1 if unknown */
    void start(Exchanges exchanges, Metadata metadata, RequestLimits limits, long bodyBytes) {
        Exchange<Object, Object> exchange = exchanges.open(this, metadata, this);
        Listener<Object> listener = exchange.start(method.getServerCallHandler(), metadata);
        JsonRequests requests = new JsonRequests(conversation, exchange, listener, limits, bodyBytes);
        started = new Started(exchange, listener, requests);
        conversation.receiveWith(this);
        listener.onReady();
        requests.begin();
    }

    private Started started() {
        return Objects.requireNonNull(started);
    }

    @Override
    public void request(int one) {
        started().requests().request();
    }

    @Override
    public void body(ByteBuf part) {
        started().requests().add(part);
    }

    @Override
    public void bodyEnded() {
        started().requests().end();
    }

    @Override
    public void bodyBroken() {
        started().exchange().fail(MessageReader.invalid("The request's chunked encoding is invalid").getStatus());
    }

    @Override
    public void moved() {
        started().exchange().moved();
    }

    @Override
    public void disconnected() {
        cancelled = true;
        finish(started().listener()::onCancel);
    }

    private void finish(Runnable tell) {
        if (!over) {
            over = true;
            takeResponse().forEach(ByteBuf::release);
            started().requests().close();
            if (admitted) {
                peer.callEnded();
            }
            tell.run();
        }
    }

    /** As in etcd, a stream's headers wait for its first message, so that an early error can set the status. */
    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Object message) {
        List<ByteBuf> pieces = encode(out -> {
            if (streams) {
                MessageWriter.streamed(message, out);
            } else {
                MessageWriter.response(message, out);
            }
        });
        unwritten.incrementAndGet();
        peer.onLoop(() -> send(pieces));
    }

    private void send(List<ByteBuf> pieces) {
        if (over) {
            pieces.forEach(ByteBuf::release);
        } else if (streams) {
            beginStream(Status.OK);
            conversation.chunk(pieces, () -> {
                if (unwritten.decrementAndGet() == 0 && !over) {
                    started().listener().onReady();
                }
            });
        } else {
            response = pieces;
        }
    }

    private void beginStream(Status status) {
        if (!headSent) {
            headSent = true;
            conversation.beginStream(head(status));
        }
    }

    private static HttpResponse head(Status status) {
        return Conversation.head(Statuses.http(status.getCode()), HttpHeaderValues.APPLICATION_JSON);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        peer.onLoop(() -> {
            if (!over) {
                end(status);
            }
        });
    }

    private void end(Status status) {
        Runnable written = () -> finish(started().listener()::onComplete);
        if (streams) {
            beginStream(status);
            if (!status.isOk()) {
                conversation.chunk(encode(out -> MessageWriter.streamedError(status, out)), () -> {});
            }
            conversation.endResponse(written);
        } else {
            conversation.respond(head(status), status.isOk() ? takeResponse() : encode(out -> MessageWriter.error(status, out)), written);
        }
    }

    private List<ByteBuf> takeResponse() {
        List<ByteBuf> taken = response;
        response = List.of();
        return taken;
    }

    private List<ByteBuf> encode(Consumer<OutputStream> content) {
        return Pieces.of(conversation.allocator(), content);
    }

    @Override
    public boolean isReady() {
        return unwritten.get() == 0;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public MethodDescriptor<Object, Object> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }

    @Override
    public String address() {
        return peer.address();
    }

    @Override
    public List<X509Certificate> certificates() {
        return peer.certificates();
    }

    @Override
    public boolean isJson() {
        return true;
    }

    @Override
    public Executor loop() {
        return peer.loop();
    }

    @Override
    public void admitted() {
        admitted = true;
        peer.callBegan();
    }

    @Override
    public void abort() {
        peer.onLoop(() -> {
            // The connection may serve the next request by now.
            if (!over) {
                peer.close();
            }
        });
    }
}
