package io.canvass.kv.node.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.MessageLite;
import io.canvass.raft.simulation.ClusterRun;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** One gRPC call on a {@link Connection}, with its deadline and flow control. Both ends run on their node's event loop. */
final class SimulatedCall<Q, R> extends ClientCall<Q, R> {
    private final Connection connection;
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final Callee callee = new Callee();
    private final List<Runnable> beforeConnection = new ArrayList<>();
    private Listener<R> client = new Listener<>() {};
    private boolean connected;
    private boolean closed;

    SimulatedCall(ClusterRun run, Connection connection, MethodDescriptor<Q, R> method, CallOptions options) {
        this.connection = connection;
        this.method = method;
        this.options = options;
        if (options.getDeadline() != null) {
            // gRPC's deadlines use the real clock. Whole seconds hide the time that has passed since one was made.
            long seconds = Math.max(0, options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS) - 1) / 1_000_000_000 + 1;
            run.in(TimeUnit.SECONDS.toNanos(seconds), () -> abandon(Status.DEADLINE_EXCEEDED));
        }
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        client = listener;
        connection.calls.add(this);
        if (connection.acceptor().isPresent()) {
            connected();
        }
    }

    void connected() {
        connected = true;
        ClientStreamTracer.StreamInfo info = ClientStreamTracer.StreamInfo.newBuilder().build();
        options.getStreamTracerFactories().forEach(factory ->
                factory.newClientStreamTracer(info, new Metadata()).streamCreated(Attributes.EMPTY, new Metadata()));
        connection.requests.send(0, callee::begin);
        beforeConnection.forEach(Runnable::run);
        mayBeReady();
    }

    void mayBeReady() {
        if (connected && method.getType() != MethodDescriptor.MethodType.UNARY) {
            connection.dialler.loop.execute(client::onReady);
            connection.acceptor().orElseThrow().loop.execute(() -> callee.server.onReady());
        }
    }

    void broken() {
        if (close(Status.UNAVAILABLE.withDescription("the connection broke")) && connected) {
            connection.requests.afterAll(callee::cancel);
        }
    }

    private void abandon(Status why) {
        if (close(why) && connected) {
            connection.requests.send(0, callee::cancel);
        }
    }

    private boolean close(Status status) {
        if (closed) {
            return false;
        }
        closed = true;
        connection.calls.remove(this);
        connection.dialler.loop.execute(() -> client.onClose(status, new Metadata()));
        return true;
    }

    @Override
    public boolean isReady() {
        return connected && !closed && connection.requests.isReady();
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendMessage(Q message) {
        send(((MessageLite) message).getSerializedSize(), () -> callee.received(() -> callee.server.onMessage(message)));
    }

    @Override
    public void halfClose() {
        send(0, callee::ended);
    }

    private void send(long bytes, Runnable arrival) {
        if (!connected) {
            beforeConnection.add(() -> send(bytes, arrival));
        } else if (!closed) {
            connection.requests.send(bytes, arrival);
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        abandon(Status.CANCELLED);
    }

    private final class Callee extends ServerCall<Q, R> {
        private final Deque<Runnable> unread = new ArrayDeque<>();
        private ServerCall.Listener<Q> server = new ServerCall.Listener<>() {};
        private long demand;
        private boolean ending;
        private boolean cancelled;

        void begin() {
            server = connection.acceptor().orElseThrow().served(method).getServerCallHandler().startCall(this, new Metadata());
        }

        void received(Runnable message) {
            unread.add(message);
            read();
        }

        void ended() {
            ending = true;
            read();
        }

        private void read() {
            for (; demand > 0 && !unread.isEmpty() && !cancelled; demand--) {
                unread.remove().run();
            }
            if (ending && unread.isEmpty() && !cancelled) {
                ending = false;
                server.onHalfClose();
            }
        }

        void cancel() {
            cancelled = true;
            server.onCancel();
        }

        @Override
        public void request(int messages) {
            demand += messages;
            if (!unread.isEmpty()) {
                connection.acceptor().orElseThrow().loop.execute(this::read);
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(R message) {
            connection.responses.send(((MessageLite) message).getSerializedSize(), () -> {
                if (!closed) {
                    client.onMessage(message);
                }
            });
        }

        @Override
        public void close(Status status, Metadata trailers) {
            connection.responses.send(0, () -> SimulatedCall.this.close(status));
        }

        @Override
        public boolean isReady() {
            return connection.responses.isReady();
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }
    }
}
