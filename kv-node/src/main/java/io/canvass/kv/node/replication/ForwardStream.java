package io.canvass.kv.node.replication;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.proto.kv.v1.ForwardGrpc;
import io.canvass.proto.kv.v1.WriteRequest;
import io.canvass.proto.kv.v1.WriteResponse;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writes being forwarded to one peer. A request is queued here until gRPC's stream is ready. If the stream breaks,
 * queued requests were definitely not sent and can be retried, while all others may have been applied.
 *
 * <p>Small requests pass large ones, but only with as many bytes as the first large one has. So each kind gets half of
 * a full link.
 *
 * <p>Thread-safe without a lock. Requests share the stream with the peer port's thread, which also sends heartbeats. A virtual
 * thread that waits for a lock can keep those behind it waiting for seconds on an overloaded node.
 */
final class ForwardStream {
    /** If the peer is silent for this long, queued requests go back to their senders. The leader may have changed. */
    static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int SMALL_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ForwardStream.class);

    private final String peer;
    private final PeerAccess peers;
    private final ByteString clusterId;
    private final ForwardClient.Bounds bounds;
    private final Delays delays;

    private final Map<Long, ForwardCall> sent = new ConcurrentSkipListMap<>();
    private final AtomicLong bytesInFlight = new AtomicLong();
    private final AtomicLong lastId = new AtomicLong();
    private volatile long answeredNanos;

    /** Runs a task at once, or leaves it to the thread that is running one. Each request in flight adds at most a few. */
    private final Executor serial = new SynchronizationContext((_, bug) -> LOG.error("Forwarding a write failed", bug));
    // Only its tasks change the fields below.
    private final ArrayDeque<Waiting> small = new ArrayDeque<>();
    /** Also has the small writes that follow a large one of the same request, so that a batch stays in order. */
    private final ArrayDeque<Waiting> large = new ArrayDeque<>();
    private long passedBytes;
    private boolean sweeping;
    private volatile Optional<Connection> current = Optional.empty();

    private record Waiting(ForwardCall call, long sinceNanos) {}

    ForwardStream(
            String peer, PeerAccess peers, ByteString clusterId, ForwardClient.Bounds bounds, Delays delays) {
        this.peer = peer;
        this.peers = peers;
        this.clusterId = clusterId;
        this.bounds = bounds;
        this.delays = delays;
        this.answeredNanos = delays.nanoTime();
    }

    ForwardCall send(ByteString command, long epoch, long deadlineNanos, String traceparent) {
        ForwardCall call = new ForwardCall(this, lastId.incrementAndGet(), command, epoch, deadlineNanos, RequestScope.current(), traceparent);
        serial.execute(() -> admit(call).ifPresentOrElse(call::end, this::pump));
        return call;
    }

    /** Frees the place of a withdrawn call. */
    void forget(ForwardCall call) {
        serial.execute(() -> {
            if (sent.remove(call.id()) != null
                    || small.removeIf(item -> item.call() == call)
                    || large.removeIf(item -> item.call() == call)) {
                release(call);
            }
        });
    }

    void open() {
        serial.execute(() -> {
            try {
                if (current.isEmpty()) {
                    dial();
                }
            } catch (IllegalArgumentException _) {
                // The peer has just left the cluster.
            }
        });
    }

    void recallUnsent() {
        serial.execute(() -> endWaiting(0, peer + " is no longer the leader"));
    }

    void abandonSent() {
        serial.execute(() -> loseSent(peer + " was replaced as leader and has not answered"));
    }

    int sent() {
        return sent.size();
    }

    boolean isDialled() {
        return current.isPresent();
    }

    void close() {
        serial.execute(() -> current.ifPresent(Connection::cancel));
    }

    private Optional<PeerReply<WriteResponse>> admit(ForwardCall call) {
        if (queued() + sent.size() >= bounds.maxInFlight()) {
            return Optional.of(overloaded(bounds.maxInFlight() + " writes", "kv.forward.max-in-flight"));
        }
        if (bytesInFlight.get() > 0 && bytesInFlight.get() + call.command().size() > bounds.maxInFlightBytes()) {
            return Optional.of(overloaded(bytesInFlight + " bytes of writes", "kv.forward.max-in-flight-size"));
        }
        if (current.isEmpty()) {
            try {
                dial();
            } catch (RuntimeException e) {
                return Optional.of(new PeerReply.NotSent<>(peer + " cannot be reached: " + Failures.messageOf(e)));
            }
        }
        bytesInFlight.addAndGet(call.command().size());
        (mayPass(call) ? small : large).add(new Waiting(call, delays.nanoTime()));
        return Optional.empty();
    }

    private boolean mayPass(ForwardCall call) {
        String request = call.requestId();
        return call.command().size() <= SMALL_BYTES
                && (large.isEmpty() || request.isEmpty()
                        || large.stream().noneMatch(item -> item.call().requestId().equals(request)));
    }

    private int queued() {
        return small.size() + large.size();
    }

    private ForwardCall next() {
        if (small.isEmpty() || (!large.isEmpty() && passedBytes >= large.element().call().command().size())) {
            passedBytes = 0;
            return large.remove().call();
        }
        ForwardCall call = small.remove().call();
        passedBytes = large.isEmpty() ? 0 : passedBytes + call.command().size();
        return call;
    }

    private PeerReply<WriteResponse> overloaded(String what, String limit) {
        String why = what + " are in flight to " + peer + " (" + limit + "); this one was not sent";
        return new PeerReply.NotSent<>(Status.RESOURCE_EXHAUSTED.withDescription(why), limit);
    }

    private void dial() {
        Connection connection = new Connection();
        ForwardGrpc.newStub(peers.channelTo(peer)).write(connection);
        current = Optional.of(connection);
    }

    /** Sends queued requests while gRPC's buffer has space. */
    private void pump() {
        while (queued() > 0 && current.isPresent() && current.get().isReady()) {
            ForwardCall call = next();
            if (call.claim()) {
                // Mark it as sent first: even if sending throws, the request may have gone out.
                sent.put(call.id(), call);
                current.get().send(request(call));
            } else {
                release(call);
            }
        }
        if (queued() > 0 && !sweeping) {
            sweeping = true;
            delays.after(MAX_WAIT_NANOS, () -> serial.execute(this::sweep));
        }
    }

    /**
     * Returns queued requests if the leader seems paused or unreachable. While it is only busy, they keep their places.
     * Each retry would start at the end of the queue, and might never reach its front.
     */
    private void sweep() {
        sweeping = false;
        if (delays.nanoTime() - answeredNanos >= MAX_WAIT_NANOS) {
            endWaiting(MAX_WAIT_NANOS, peer + " is not accepting requests");
        }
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

    private void broken(Connection connection, String why) {
        serial.execute(() -> {
            if (current.equals(Optional.of(connection))) {
                current = Optional.empty();
                loseSent(why);
                endWaiting(0, why);
            }
        });
    }

    private void loseSent(String why) {
        sent.keySet().forEach(id -> endSent(id, new PeerReply.Lost<>(why)));
    }

    private void endSent(long id, PeerReply<WriteResponse> how) {
        ForwardCall call = sent.remove(id);
        if (call != null) {
            release(call);
            call.end(how);
        }
    }

    private void endWaiting(long leastAgeNanos, String why) {
        long now = delays.nanoTime();
        for (ArrayDeque<Waiting> waiting : List.of(small, large)) {
            while (!waiting.isEmpty() && now - waiting.element().sinceNanos() >= leastAgeNanos) {
                ForwardCall call = waiting.remove().call();
                release(call);
                call.end(new PeerReply.NotSent<>(why));
            }
        }
    }

    private void release(ForwardCall call) {
        bytesInFlight.addAndGet(-call.command().size());
    }

    /** One gRPC stream. Sends are serial tasks, because gRPC's observers are not thread-safe. They never block. */
    private final class Connection implements ClientResponseObserver<WriteRequest, WriteResponse> {
        private @Nullable ClientCallStreamObserver<WriteRequest> requests;

        @Override
        public void beforeStart(ClientCallStreamObserver<WriteRequest> stream) {
            requests = stream;
            stream.setOnReadyHandler(() -> serial.execute(ForwardStream.this::pump));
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
            answeredNanos = delays.nanoTime();
            endSent(response.getId(), new PeerReply.Answered<>(response));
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
