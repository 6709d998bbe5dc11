package io.canvass.kv.etcd.gateway;

import java.io.OutputStream;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

import com.google.protobuf.MessageLite;
import io.canvass.kv.etcd.call.Exchange;
import io.canvass.kv.etcd.call.Exchanges;
import io.canvass.kv.etcd.call.Link;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request, in the form that gRPC's handlers expect. A subclass defines the encoding. Responses are encoded on the sender's
 * thread. Everything else happens on the event loop.
 */
public abstract class HttpCall extends ServerCall<Object, Object> implements Link, HttpStream.Receiver {
    private final HttpStream http;
    private final HttpPeer peer;
    private final ServerMethodDefinition<Object, Object> method;
    private final AtomicInteger unwritten = new AtomicInteger();
    private volatile boolean cancelled;

    private @Nullable Started started;

    /** The response of a unary call, which waits for the status. */
    private List<ByteBuf> response = List.of();

    private boolean admitted;
    private boolean headSent;
    private boolean aborted;
    private boolean over;

    /** Turns a request's body into messages. It announces each one to the {@link Exchange}, and reads it when that asks. */
    public interface Requests {
        void begin();

        /** Takes over the part. */
        void add(ByteBuf part);

        void end();

        /** The call asks for the message that was announced. */
        void request();

        void close();
    }

    private record Started(Exchange<Object, Object> exchange, Listener<Object> listener, Requests requests) {}

    protected HttpCall(HttpStream http, ServerMethodDefinition<Object, Object> method) {
        this.http = http;
        this.peer = http.peer();
        this.method = method;
    }

    protected abstract void encode(Object message, OutputStream out);

    /** Sends a whole response. The message is empty if the call has failed or is a stream. */
    protected abstract void respond(Status status, List<ByteBuf> message, Runnable written);

    /** Sends the headers of a response whose end is not known yet. */
    protected abstract void beginResponse();

    protected abstract void endResponse(Status status, Runnable written);

    public void start(Exchanges exchanges, Metadata metadata, BiFunction<Exchange<?, ?>, Listener<Object>, Requests> decoder) {
        Exchange<Object, Object> exchange = exchanges.open(this, metadata, this);
        Listener<Object> listener = exchange.start(method.getServerCallHandler(), metadata);
        Requests requests = decoder.apply(exchange, listener);
        started = new Started(exchange, listener, requests);
        http.receiveWith(this);
        if (streams()) {
            listener.onReady();
        }
        requests.begin();
    }

    private Started started() {
        return Objects.requireNonNull(started);
    }

    boolean streams() {
        return !getMethodDescriptor().getType().serverSendsOneMessage();
    }

    @Override
    public void request(int one) {
        started().requests().request();
    }

    @Override
    public void body(ByteBuf part) {
        moved();
        started().requests().add(part);
    }

    @Override
    public void bodyEnded() {
        started().requests().end();
    }

    @Override
    public void bodyRefused(Status status) {
        started().exchange().fail(status);
    }

    @Override
    public void moved() {
        started().exchange().moved();
    }

    @Override
    public void tookPiece() {
        started().exchange().tookPiece();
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

    /** Anything but a protobuf message is sent while it is encoded, which blocks until the client has taken most of it. */
    @Override
    public void sendMessage(Object message) {
        List<ByteBuf> pieces = message instanceof MessageLite
                ? Pieces.of(http.allocator(), out -> encode(message, out))
                : List.of(sendAllButLastPiece(message));
        unwritten.incrementAndGet();
        peer.onLoop(() -> {
            if (over || headSent || streams()) {
                send(pieces, this::messageWritten);
            } else {
                response = pieces;
            }
        });
    }

    private ByteBuf sendAllButLastPiece(Object message) {
        Deque<CompletableFuture<Boolean>> unsent = new ArrayDeque<>();
        try {
            return Pieces.passingOn(http.allocator(), out -> encode(message, out), piece -> {
                CompletableFuture<Boolean> written = new CompletableFuture<>();
                unsent.add(written);
                peer.onLoop(() -> send(List.of(piece), () -> written.complete(true)));
                if (unsent.size() >= Exchange.PACED_BYTES / Pieces.PIECE_BYTES) {
                    started().exchange().awaitClient(unsent.remove());
                }
            });
        } catch (RuntimeException | Error e) {
            // A status cannot follow half a message.
            if (!unsent.isEmpty()) {
                abort();
            }
            throw e;
        }
    }

    private void send(List<ByteBuf> pieces, Runnable written) {
        if (over || aborted) {
            pieces.forEach(ByteBuf::release);
            return;
        }
        if (!headSent) {
            headSent = true;
            beginResponse();
        }
        http.chunk(pieces, written);
    }

    private void messageWritten() {
        if (unwritten.decrementAndGet() == 0 && !over) {
            started().listener().onReady();
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        peer.onLoop(() -> {
            if (over || aborted) {
                return;
            }
            Runnable written = () -> finish(started().listener()::onComplete);
            if (headSent) {
                endResponse(status, written);
            } else {
                respond(status, status.isOk() ? takeResponse() : List.of(), written);
            }
        });
    }

    private List<ByteBuf> takeResponse() {
        List<ByteBuf> taken = response;
        response = List.of();
        return taken;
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
    public ScheduledExecutorService loop() {
        return peer.loop();
    }

    @Override
    public boolean ignoresPing(Duration quiet, Duration limit) {
        return peer.ignoresPing(quiet, limit);
    }

    @Override
    public boolean hasUnreadInputSince(long nanos) {
        return peer.hasUnreadInputSince(nanos);
    }

    @Override
    public boolean isInputBusySince(long nanos) {
        return http.isInputBusySince(nanos);
    }

    @Override
    public boolean isOutputBusySince(long nanos) {
        return http.isOutputBusySince(nanos);
    }

    @Override
    public void admitted() {
        admitted = true;
        peer.callBegan();
    }

    @Override
    public void abort() {
        peer.onLoop(() -> {
            // An HTTP/1.1 connection may serve the next request by now.
            if (!over) {
                aborted = true;
                http.abort();
            }
        });
    }
}
