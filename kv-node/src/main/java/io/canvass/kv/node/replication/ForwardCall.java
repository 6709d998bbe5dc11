package io.canvass.kv.node.replication;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.WriteResponse;

/** One write that is being forwarded to the leader. */
final class ForwardCall {
    private final ForwardStream stream;
    private final long id;
    private final ByteString command;
    private final long epoch;
    private final long deadlineNanos;
    private final String requestId;
    private final String traceparent;
    private final CompletableFuture<PeerReply<WriteResponse>> result = new CompletableFuture<>();
    private final AtomicBoolean claimed = new AtomicBoolean();

    ForwardCall(ForwardStream stream, long id, ByteString command, long epoch, long deadlineNanos, String requestId, String traceparent) {
        this.stream = stream;
        this.id = id;
        this.command = command;
        this.epoch = epoch;
        this.deadlineNanos = deadlineNanos;
        this.requestId = requestId;
        this.traceparent = traceparent;
    }

    long id() {
        return id;
    }

    ByteString command() {
        return command;
    }

    /** The only epoch in which a tagged command may be appended. */
    long epoch() {
        return epoch;
    }

    /** Measured on the clock of {@link Delays}. */
    long deadlineNanos() {
        return deadlineNanos;
    }

    /** The client's request ID; empty for an internal write. */
    String requestId() {
        return requestId;
    }

    /** The forwarding span; empty if the request is not traced. */
    String traceparent() {
        return traceparent;
    }

    /** Never fails. It is completed on whichever thread ends the call. */
    CompletableFuture<PeerReply<WriteResponse>> result() {
        return result;
    }

    /** Abandons the call and ignores any later response. Returns true if the request was definitely never sent. */
    boolean withdraw() {
        boolean unsent = claim();
        stream.forget(this);
        return unsent;
    }

    /** Decides between sending and withdrawing: only the first caller gets true. */
    boolean claim() {
        return claimed.compareAndSet(false, true);
    }

    void end(PeerReply<WriteResponse> how) {
        result.complete(how);
    }
}
