package io.canvass.raft.transport;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.raft.core.Message;
import io.canvass.raft.transport.Handshake.HelloVerdict;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * An incoming stream. After the handshake, it receives the peer's requests and sends the responses. gRPC calls it on
 * one thread at a time, and other threads call {@link #send} and {@link #close}.
 */
final class InboundStream extends ServerCall.Listener<Frame> implements PeerStream {
    private final ServerCall<Frame, Frame> call;
    private final InboundStreams streams;
    private final AtomicReference<@Nullable Greeting> greeting = new AtomicReference<>();

    // Used only on gRPC's thread.
    private @Nullable Future<?> greetingDeadline;

    // Set after the handshake. Used only on gRPC's thread.
    private @Nullable Deliveries deliveries;
    private boolean acted;

    // Guards the fields "call" (which is not thread-safe) and "closed". Never held while blocking.
    private final Object sending = new Object();
    private boolean closed;

    InboundStream(ServerCall<Frame, Frame> call, InboundStreams streams) {
        this.call = call;
        this.streams = streams;
    }

    void begin(Future<?> deadline) {
        greetingDeadline = deadline;
        call.setOnReadyThreshold(StreamBounds.RESPONSE_QUEUE_BYTES);
        call.sendHeaders(streams.handshake().headers());
        call.request(1);
    }

    @Override
    public void onMessage(Frame frame) {
        if (isClosed()) {
            return;
        }
        Deliveries open = deliveries;
        if (open == null) {
            greet(frame);
        } else if (!refuseIfTooOld(Objects.requireNonNull(greeting.get()))) {
            take(frame, open);
        }
    }

    private void cancelDeadline() {
        Objects.requireNonNull(greetingDeadline).cancel(false);
    }

    private void greet(Frame frame) {
        cancelDeadline();
        switch (streams.handshake().judge(frame)) {
            case HelloVerdict.Accepted(Greeting accepted, long session) -> greet(accepted, session);
            case HelloVerdict.Refused(RefusalReason reason, String why) ->
                refuseGreeting(reason, why, Math.max(0, frame.getHello().getSession()), 0);
        }
    }

    /** With TLS, the sender must be a node that the connection's certificate names. */
    private void greet(Greeting accepted, long session) {
        Optional<String> foreign =
                streams.tls().objection(call.getAttributes(), accepted.from().nodeId());
        if (foreign.isPresent()) {
            refuseGreeting(RefusalReason.FOREIGN_CERTIFICATE, foreign.get(), session, 0);
            return;
        }
        if (refuseIfTooOld(accepted)) {
            return;
        }
        switch (streams.table().greeted(this, accepted)) {
            case Welcome.Accepted<PeerStream>(Optional<PeerStream> replaced, var _) -> {
                greeting.set(accepted);
                deliveries = new Deliveries(
                        streams.listener(), accepted.from(), accepted.lane(), () -> call.request(1));
                trySend(streams.handshake().ack(session));
                replaced.ifPresent(PeerStream::replaced);
                call.request(1);
            }
            case Welcome.Refused<PeerStream> refused -> {
                streams.duplicates().refused(accepted.from(), accepted.incarnation(), who(), refused);
                refuseGreeting(refused.reason(), refused.why(), session, refused.rival());
            }
        }
    }

    /** Sends no HelloAck, because a peer that old would report only its code, and not the reason in the status. */
    private boolean refuseIfTooOld(Greeting peer) {
        Optional<String> tooOld = streams.handshake().tooOldToReceiveFrom(peer.from(), peer.maxVersion());
        tooOld.ifPresent(why -> refuse(RefusalReason.UNSUPPORTED_VERSION, why));
        return tooOld.isPresent();
    }

    private void refuseGreeting(RefusalReason reason, String why, long session, long rival) {
        trySend(streams.handshake().ack(session, reason.onTheWire(), rival));
        refuse(reason, why);
    }

    private void take(Frame frame, Deliveries open) {
        if (frame.hasHello()) {
            refuse(RefusalReason.HELLO_REPEATED, "Received a second handshake on the same stream");
            return;
        }
        if (frame.hasHelloAck()) {
            refuse(RefusalReason.WRONG_DIRECTION, "Unexpected handshake response on an incoming stream");
            return;
        }
        if (!frame.getProbe().getPadding().isEmpty()) {
            // Its vitals may be older than those on the control lane.
            signal(frame);
            call.request(1);
            return;
        }
        if (frame.hasProbe()) {
            streams.listener()
                    .probed(open.from(), ProbeCodec.decode(frame.getProbe()))
                    .ifPresent(own -> signal(ProbeCodec.encode(frame.getProbe().getSentAtNanos(), own)));
            call.request(1);
            return;
        }
        if (frame.hasIdentityCheck()) {
            IdentityChecks.take(frame.getIdentityCheck(), this, streams.table());
            call.request(1);
            return;
        }
        try {
            switch (MessageDecoder.decode(frame)) {
                case Message.Request request -> {
                    if (open.carries(request)) {
                        noteAction(request);
                        streams.table()
                                .requestArrived(this, frame.getCorrelation())
                                .ifPresent(correlation -> open.deliver(frame, correlation, request));
                    } else {
                        refuse(RefusalReason.WRONG_LANE, frame.getBodyCase() + " messages are not allowed on this lane");
                    }
                }
                case Message.Response response ->
                    refuse(RefusalReason.WRONG_DIRECTION, "Unexpected response on an incoming"
                            + " stream: " + frame.getBodyCase());
            }
        } catch (MalformedFrameException e) {
            refuse(RefusalReason.MALFORMED_FRAME, e.getMessage() + ", in " + frame.getBodyCase());
        }
    }

    /** Pre-votes and reads change no data directory. Any other request comes from a candidate or a leader. */
    private void noteAction(Message.Request request) {
        boolean harmless = request instanceof Message.ReadIndexRequest
                || (request instanceof Message.VoteRequest vote && vote.preVote());
        if (!acted && !harmless) {
            acted = true;
            streams.table().acted(this);
        }
    }

    /** Closes the stream if no Hello has arrived. May be called from any thread. */
    void expireGreeting() {
        if (greeting.get() == null && !isClosed()) {
            refuse(RefusalReason.HELLO_OVERDUE, "Timed out waiting for the handshake");
        }
    }

    @Override
    public void send(long number, Message message) {
        if (!trySend(MessageEncoder.encode(number, message))) {
            streams.drops().count(DropReason.QUEUE_FULL);
        }
    }

    @Override
    public void signal(Frame frame) {
        var _ = trySend(frame);
    }

    @Override
    public void withdraw() {
        signal(IdentityChecks.withdrawal());
        close(Status.ABORTED.withDescription("This process is withdrawing from the cluster: its data directory was copied"));
    }

    @Override
    public void replaced() {
        close(Status.ABORTED.withDescription("Replaced by a newer stream from the same peer and lane"));
    }

    private boolean trySend(Frame frame) {
        synchronized (sending) {
            if (closed || !call.isReady()) {
                return false;
            }
            call.sendMessage(frame);
            return true;
        }
    }

    private void refuse(RefusalReason reason, String why) {
        streams.refusals().count(reason, who(), why);
        close(status(reason).withDescription(why));
    }

    private static Status status(RefusalReason reason) {
        return switch (reason) {
            case MALFORMED_FRAME -> Status.INVALID_ARGUMENT;
            case HELLO_OVERDUE -> Status.DEADLINE_EXCEEDED;
            case FOREIGN_CERTIFICATE -> Status.PERMISSION_DENIED;
            case DIRECTORY_IN_USE -> Status.UNAVAILABLE;
            case DIRECTORY_COPIED,
                    WITHDRAWN,
                    INCONSISTENT_CLUSTER_ID,
                    INVALID_VOTER_KEY,
                    INVALID_SENDER,
                    UNSUPPORTED_VERSION,
                    HELLO_MISSING,
                    HELLO_REPEATED,
                    HELLO_ACK_INVALID,
                    WRONG_DIRECTION,
                    WRONG_LANE,
                    REFUSED_BY_PEER,
                    UNEXPECTED_RESPONSE,
                    OVERSIZED_MESSAGE,
                    TLS_HANDSHAKE,
                    PLAIN_CONNECTION,
                    TLS_CONNECTION,
                    NOT_HTTP2,
                    NO_CALL,
                    SILENT_CONNECTION,
                    TOO_MANY_CONNECTIONS,
                    TOO_MANY_STREAMS -> Status.FAILED_PRECONDITION;
        };
    }

    /** The remote address and, after a successful handshake, the replica. */
    private String who() {
        Greeting accepted = greeting.get();
        String address = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        return accepted == null ? address : accepted.from() + " at " + address;
    }

    /** May be called from any thread. Only the first call has an effect. */
    void close(Status status) {
        synchronized (sending) {
            if (closed) {
                return;
            }
            closed = true;
            call.close(status, new Metadata());
        }
    }

    private boolean isClosed() {
        synchronized (sending) {
            return closed;
        }
    }

    @Override
    public void onHalfClose() {
        close(Status.OK);
    }

    @Override
    public void onCancel() {
        synchronized (sending) {
            closed = true;
        }
        cancelDeadline();
        streams.ended(this);
    }

    @Override
    public void onComplete() {
        cancelDeadline();
        streams.ended(this);
    }
}
