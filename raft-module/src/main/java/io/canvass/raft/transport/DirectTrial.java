package io.canvass.raft.transport;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.raft.core.ReplicaKey;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Tries the direct way to a peer on a connection of its own. It opens a stream and ends it before the handshake, which
 * every release answers. A handshake would replace the stream that is in use. Only {@link #poll} and
 * {@link #outcome} are thread-safe; the rest runs on the dial loop.
 */
final class DirectTrial {
    private static final String UNANSWERED = "No answer";

    private final PeerContext context;
    private final Supplier<ReplicaKey> peer;
    private final Supplier<ManagedChannel> dial;
    private final AtomicBoolean hasAnswer = new AtomicBoolean();
    private @Nullable ManagedChannel channel;
    private boolean waiting;
    private volatile String outcome = UNANSWERED;

    DirectTrial(PeerContext context, Supplier<ReplicaKey> peer, Supplier<ManagedChannel> dial) {
        this.context = context;
        this.peer = peer;
        this.dial = dial;
    }

    /** Asks again, and returns whether an answer has arrived since the last call. */
    boolean poll() {
        boolean answered = hasAnswer.getAndSet(false);
        context.loop().execute(this::ask);
        return answered;
    }

    /** How the last trial has ended, for the operator. */
    String outcome() {
        return outcome;
    }

    /** Closes the connection until the next {@link #poll}. */
    void rest() {
        outcome = UNANSWERED;
        hasAnswer.set(false);
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }

    private void ask() {
        if (waiting) {
            return;
        }
        waiting = true;
        channel = channel == null ? dial.get() : channel;
        long limitNanos = GrowingLimit.longestNanos(context.config().connectTimeout());
        ClientCall<Frame, Frame> call = channel.newCall(
                FrameMarshaller.EXCHANGE, CallOptions.DEFAULT.withDeadlineAfter(limitNanos, TimeUnit.NANOSECONDS));
        call.start(new ClientCall.Listener<>() {
            private Optional<String> objection = Optional.empty();

            @Override
            public void onHeaders(Metadata headers) {
                objection = Handshake.objection(headers, peer.get());
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                Optional<String> failure = status.isOk() ? objection : Optional.of(DialledStream.describe(status));
                context.loop().execute(() -> ended(failure));
            }
        }, new Metadata());
        call.halfClose();
    }

    private void ended(Optional<String> failure) {
        if (failure.isEmpty() && channel != null) {
            outcome = "It has answered its last trial";
            hasAnswer.set(true);
            waiting = false;
        } else {
            // gRPC's own backoff can reach minutes.
            String why = channel == null ? UNANSWERED : failure.orElseThrow();
            rest();
            outcome = why;
            var _ = context.loop().schedule(() -> waiting = false, DialBackoff.MAX_NANOS / 2);
        }
    }
}
