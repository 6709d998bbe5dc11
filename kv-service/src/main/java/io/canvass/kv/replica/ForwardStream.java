package io.canvass.kv.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.canvass.kv.logging.RequestScope;
import io.canvass.proto.kv.v1.ForwardGrpc;
import io.canvass.proto.kv.v1.WriteRequest;
import io.canvass.proto.kv.v1.WriteResponse;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;

/**
 * The writes being forwarded to one peer. A request is queued here until gRPC's stream is ready. If the stream breaks,
 * queued requests were definitely not sent and can be retried, while all others may have been applied.
 */
final class ForwardStream {
    /** A request that is queued for longer is returned to its sender, because the leader may have changed. */
    static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final String peer;
    private final PeerAccess peers;
    private final ByteString clusterId;
    private final ForwardClient.Bounds bounds;
    private final Delays delays;

    private final ImpatientLock lock = new ImpatientLock();
    // The fields below are guarded by the lock.
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Map<Long, ForwardCall> sent = new LinkedHashMap<>();
    private long bytesInFlight;
    private long lastId;
    private boolean sweeping;
    private Optional<Connection> current = Optional.empty();

    private record Waiting(ForwardCall call, long sinceNanos) {}

    private record Ending(ForwardCall call, PeerReply<WriteResponse> how) {}

    ForwardStream(
            String peer, PeerAccess peers, ByteString clusterId, ForwardClient.Bounds bounds, Delays delays) {
        this.peer = peer;
        this.peers = peers;
        this.clusterId = clusterId;
        this.bounds = bounds;
        this.delays = delays;
    }

    ForwardCall send(ByteString command, long epoch, long deadlineNanos, String traceparent) {
        String requestId = RequestScope.current();
        ForwardCall call;
        Optional<PeerReply<WriteResponse>> refused;
        lock.lock();
        try {
            call = new ForwardCall(this, ++lastId, command, epoch, deadlineNanos, requestId, traceparent);
            refused = admit(call);
        } finally {
            lock.unlock();
        }
        refused.ifPresentOrElse(call::end, this::pump);
        return call;
    }

    /** See {@link ForwardCall#withdraw}. */
    boolean withdraw(ForwardCall call) {
        lock.lock();
        try {
            if (waiting.removeIf(item -> item.call() == call)) {
                release(call);
                return true;
            }
            if (sent.remove(call.id()) != null) {
                release(call);
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    void open() {
        lock.lock();
        try {
            if (current.isEmpty()) {
                dial();
            }
        } catch (IllegalArgumentException _) {
            // The peer has just left the cluster.
        } finally {
            lock.unlock();
        }
    }

    void recallUnsent() {
        List<Ending> endings = new ArrayList<>();
        lock.lock();
        try {
            takeWaiting(peer + " is no longer the leader", endings);
        } finally {
            lock.unlock();
        }
        end(endings);
    }

    void abandonSent() {
        List<Ending> endings = new ArrayList<>();
        lock.lock();
        try {
            takeSent(peer + " was replaced as leader and has not answered", endings);
        } finally {
            lock.unlock();
        }
        end(endings);
    }

    int sent() {
        lock.lock();
        try {
            return sent.size();
        } finally {
            lock.unlock();
        }
    }

    boolean isDialled() {
        lock.lock();
        try {
            return current.isPresent();
        } finally {
            lock.unlock();
        }
    }

    void close() {
        Optional<Connection> open;
        lock.lock();
        try {
            open = current;
        } finally {
            lock.unlock();
        }
        open.ifPresent(Connection::cancel);
    }

    private Optional<PeerReply<WriteResponse>> admit(ForwardCall call) {
        if (waiting.size() + sent.size() >= bounds.maxInFlight()) {
            return Optional.of(overloaded(bounds.maxInFlight() + " writes are in flight to " + peer
                    + " (kv.forward.max-in-flight); this one was not sent"));
        }
        if (bytesInFlight > 0 && bytesInFlight + call.command().size() > bounds.maxInFlightBytes()) {
            return Optional.of(overloaded(bytesInFlight + " bytes of writes are in flight to " + peer
                    + " (kv.forward.max-in-flight-size); this one was not sent"));
        }
        if (current.isEmpty()) {
            try {
                dial();
            } catch (RuntimeException e) {
                return Optional.of(new PeerReply.NotSent<>(peer + " cannot be reached: " + Failures.messageOf(e)));
            }
        }
        bytesInFlight += call.command().size();
        waiting.add(new Waiting(call, delays.nanoTime()));
        return Optional.empty();
    }

    private static PeerReply<WriteResponse> overloaded(String why) {
        return new PeerReply.NotSent<>(Status.RESOURCE_EXHAUSTED.withDescription(why));
    }

    private void dial() {
        Connection connection = new Connection();
        // Set this first: the call may fail or become ready immediately, on this thread.
        current = Optional.of(connection);
        try {
            ForwardGrpc.newStub(peers.channelTo(peer)).write(connection);
        } catch (RuntimeException e) {
            current = Optional.empty();
            throw e;
        }
    }

    /** Sends queued requests while gRPC's buffer has space. */
    private void pump() {
        lock.lock();
        try {
            while (!waiting.isEmpty() && current.isPresent() && current.get().isReady()) {
                ForwardCall call = waiting.remove().call();
                // Mark it as sent first: even if sending throws, the request may have gone out.
                sent.put(call.id(), call);
                current.get().send(request(call));
            }
            if (!waiting.isEmpty() && !sweeping) {
                sweeping = true;
                delays.after(MAX_WAIT_NANOS, this::sweep);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns requests that were queued for too long, for example because the leader is paused or unreachable. */
    private void sweep() {
        List<Ending> endings = new ArrayList<>();
        lock.lock();
        try {
            sweeping = false;
            long now = delays.nanoTime();
            while (!waiting.isEmpty() && now - waiting.element().sinceNanos() >= MAX_WAIT_NANOS) {
                ForwardCall call = waiting.remove().call();
                release(call);
                endings.add(new Ending(call, new PeerReply.NotSent<>(peer + " is not accepting requests")));
            }
        } finally {
            lock.unlock();
        }
        end(endings);
        pump();
    }

    private WriteRequest request(ForwardCall call) {
        long left = TimeUnit.NANOSECONDS.toMillis(call.deadlineNanos() - delays.nanoTime());
        return WriteRequest.newBuilder()
                .setId(call.id())
                .setClusterId(clusterId)
                .setCommand(call.command())
                .setEpoch(call.epoch())
                .setTimeoutMillis(Math.clamp(left, 1, Integer.MAX_VALUE))
                .setRequestId(call.requestId())
                .setTraceparent(call.traceparent())
                .build();
    }

    private void answered(WriteResponse response) {
        Optional<ForwardCall> call;
        lock.lock();
        try {
            call = Optional.ofNullable(sent.remove(response.getId()));
            call.ifPresent(this::release);
        } finally {
            lock.unlock();
        }
        call.ifPresent(it -> it.end(new PeerReply.Answered<>(response)));
    }

    private void broken(Connection connection, String why) {
        List<Ending> endings = new ArrayList<>();
        lock.lock();
        try {
            if (current.isEmpty() || current.get() != connection) {
                return;
            }
            current = Optional.empty();
            takeSent(why, endings);
            takeWaiting(why, endings);
        } finally {
            lock.unlock();
        }
        end(endings);
    }

    private void takeSent(String why, List<Ending> endings) {
        for (ForwardCall call : sent.values()) {
            release(call);
            endings.add(new Ending(call, new PeerReply.Lost<>(why)));
        }
        sent.clear();
    }

    private void takeWaiting(String why, List<Ending> endings) {
        for (Waiting item : waiting) {
            release(item.call());
            endings.add(new Ending(item.call(), new PeerReply.NotSent<>(why)));
        }
        waiting.clear();
    }

    private void release(ForwardCall call) {
        bytesInFlight -= call.command().size();
    }

    private static void end(List<Ending> endings) {
        endings.forEach(ending -> ending.call().end(ending.how()));
    }

    /** One gRPC stream. Sends hold the lock, because gRPC's observers are not thread-safe. They never block. */
    private final class Connection implements ClientResponseObserver<WriteRequest, WriteResponse> {
        private @Nullable ClientCallStreamObserver<WriteRequest> requests;

        @Override
        public void beforeStart(ClientCallStreamObserver<WriteRequest> stream) {
            requests = stream;
            stream.setOnReadyHandler(ForwardStream.this::pump);
        }

        boolean isReady() {
            return requests != null && requests.isReady();
        }

        void send(WriteRequest request) {
            if (requests != null) {
                try {
                    requests.onNext(request);
                } catch (IllegalStateException _) {
                    // The call has ended. onError will report this request as lost.
                }
            }
        }

        void cancel() {
            if (requests != null) {
                requests.cancel("This node is stopping", null);
            }
        }

        @Override
        public void onNext(WriteResponse response) {
            answered(response);
        }

        @Override
        public void onError(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            String detail = status.getDescription() == null ? "" : " (" + status.getDescription() + ")";
            broken(this, "The stream to " + peer + " broke: " + status.getCode() + detail);
        }

        @Override
        public void onCompleted() {
            broken(this, peer + " closed the stream");
        }
    }
}
