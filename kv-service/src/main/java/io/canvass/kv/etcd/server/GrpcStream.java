package io.canvass.kv.etcd.server;

import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;

import io.canvass.kv.etcd.call.Backlog;
import io.canvass.kv.etcd.call.EtcdError;
import io.canvass.kv.etcd.call.Exchange;
import io.canvass.kv.etcd.call.Link;
import io.canvass.kv.service.Admitted;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/2 stream. It reads the five bytes in front of each gRPC message, because gRPC reveals a message's size only after it
 * has buffered all of it. Only the event loop uses it, except for the methods of {@link Link}.
 */
final class GrpcStream implements Link {
    static final ScopedValue<GrpcStream> OPENING = ScopedValue.newInstance();

    private static final Status TRUNCATED = Status.INVALID_ARGUMENT.withDescription("canvass: The request lacks all or part of a message.");
    private static final int PREFIX_BYTES = 5;

    /** The objects around a buffered frame. */
    private static final int FRAME_BYTES = 128;

    private final GrpcConnection connection;
    private final int id;
    private final Backlog backlog;
    private final int maxMessageBytes;
    private @Nullable Exchange<?, ?> exchange;

    /** The lengths of the messages that were announced, and that gRPC was not asked for yet. */
    private final Deque<Integer> lengths = new ArrayDeque<>(2);

    private long prefix;
    private int prefixBytes;
    private long missingBytes;
    private long receivedBytes;

    /** The end of the messages that were asked for. Their memory is part of the call, or of the budget for bodies. */
    private long admittedBytes;

    /** Where each frame ends that gRPC still holds. A client can send a frame for each byte. */
    private final Deque<Long> frameEnds = new ArrayDeque<>(2);

    private long chargedBytes;
    private boolean admitted;
    private boolean closed;

    GrpcStream(GrpcConnection connection, int id, Backlog backlog, int maxMessageBytes) {
        this.connection = connection;
        this.id = id;
        this.backlog = backlog;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** The stream whose headers gRPC is handling. With a direct executor, gRPC starts the call meanwhile. */
    static GrpcStream opening() {
        return OPENING.get();
    }

    void attach(Exchange<?, ?> started) {
        exchange = started;
    }

    /** Returns a call that reports when gRPC is asked for a message. */
    <Q, R> ServerCall<Q, R> watching(ServerCall<Q, R> call) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void request(int one) {
                int length = lengths.remove();
                admittedBytes += PREFIX_BYTES + length;
                charge();
                if (length > GrpcConnection.STREAM_WINDOW_BYTES && getMethodDescriptor().getType().clientSendsOneMessage()) {
                    connection.widen(id, length);
                }
                super.request(one);
            }
        };
    }

    /** Call it after gRPC has got the frame. */
    void received(ByteBuf data) {
        Exchange<?, ?> call = exchange;
        if (call == null || closed) {
            return;
        }
        call.moved();
        receivedBytes += data.readableBytes();
        frameEnds.add(receivedBytes);
        while (data.isReadable()) {
            if (missingBytes > 0) {
                int skipped = (int) Math.min(missingBytes, data.readableBytes());
                data.skipBytes(skipped);
                missingBytes -= skipped;
            } else {
                prefix = prefix << 8 | data.readUnsignedByte();
                if (++prefixBytes == PREFIX_BYTES) {
                    begin(call);
                }
            }
        }
        charge();
        if (chargedBytes > Admitted.SMALL_BYTES && backlog.isOverrun()) {
            connection.meters().refused(Backlog.LIMIT);
            call.fail(EtcdError.TOO_MANY_REQUESTS.status());
        }
    }

    private void begin(Exchange<?, ?> call) {
        long flags = prefix >>> 32;
        missingBytes = prefix & 0xFFFF_FFFFL;
        prefix = 0;
        prefixBytes = 0;
        if (missingBytes > maxMessageBytes) {
            call.refuseLength(missingBytes, maxMessageBytes);
            return;
        }
        lengths.add((int) missingBytes);
        // A compressed message can have any size up to the limit.
        call.announce(flags == 0 ? (int) missingBytes : maxMessageBytes);
    }

    /** The client has sent everything. */
    void halfClosed() {
        if (exchange != null && (prefixBytes > 0 || missingBytes > 0)) {
            exchange.fail(TRUNCATED);
        }
    }

    /** gRPC notices the end of a request only in a DATA frame. */
    void endedWithoutData() {
        if (exchange != null) {
            exchange.fail(TRUNCATED);
        }
    }

    /** The client has taken output. */
    void windowGrew() {
        if (exchange != null) {
            exchange.moved();
        }
    }

    private void charge() {
        // gRPC releases a message's frames when the message is complete.
        while (receivedBytes >= admittedBytes && !frameEnds.isEmpty() && frameEnds.getFirst() <= admittedBytes) {
            frameEnds.remove();
        }
        long bytes = closed ? 0 : Math.max(0, receivedBytes - admittedBytes) + (long) frameEnds.size() * FRAME_BYTES;
        backlog.addInput(bytes - chargedBytes);
        chargedBytes = bytes;
    }

    void closed() {
        closed = true;
        charge();
        if (admitted) {
            connection.peer().callEnded();
        }
    }

    @Override
    public void admitted() {
        if (!closed) {
            admitted = true;
            connection.peer().callBegan();
        }
    }

    @Override
    public String address() {
        return connection.peer().address();
    }

    @Override
    public List<X509Certificate> certificates() {
        return connection.peer().certificates();
    }

    @Override
    public Executor loop() {
        return connection.peer().loop();
    }

    @Override
    public void abort() {
        connection.peer().onLoop(() -> connection.abort(id));
    }
}
