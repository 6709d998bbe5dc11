package io.canvass.raft.transport;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.proto.raft.v1.PeerGrpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;

/** Accepts incoming streams and holds their shared dependencies. Thread-safe. */
final class InboundStreams {
    /** Maximum number of open streams, including those still in the handshake. */
    static final int MAX_STREAMS = 256;

    private final StreamTable<PeerStream> table;
    private final Handshake handshake;
    private final Transport.Listener listener;
    private final InboundTls tls;
    private final Refusals refusals;
    private final EnumCounters<DropReason> drops;
    private final DuplicateReplicas duplicates;
    private final DialLoop loop;
    private final Deadlines deadlines;
    private final AtomicInteger open = new AtomicInteger();

    InboundStreams(
            StreamTable<PeerStream> table,
            Handshake handshake,
            Transport.Listener listener,
            InboundTls tls,
            Refusals refusals,
            EnumCounters<DropReason> drops,
            DuplicateReplicas duplicates,
            DialLoop loop,
            EventLoops loops,
            Duration connectTimeout) {
        this.table = table;
        this.handshake = handshake;
        this.listener = listener;
        this.tls = tls;
        this.refusals = refusals;
        this.drops = drops;
        this.duplicates = duplicates;
        this.loop = loop;
        this.deadlines = new Deadlines(loops, connectTimeout, () -> open.get() > MAX_STREAMS / 2);
    }

    ServerServiceDefinition service() {
        return ServerServiceDefinition.builder(ServiceDescriptor.newBuilder(PeerGrpc.SERVICE_NAME)
                        .addMethod(FrameMarshaller.EXCHANGE)
                        .build())
                .addMethod(FrameMarshaller.EXCHANGE, (call, headers) -> begin(call))
                .build();
    }

    private ServerCall.Listener<Frame> begin(ServerCall<Frame, Frame> call) {
        if (open.incrementAndGet() > MAX_STREAMS) {
            open.decrementAndGet();
            String why = "Too many peer streams; the limit is " + MAX_STREAMS;
            refusals.count(RefusalReason.TOO_MANY_STREAMS, "a peer", why);
            call.close(Status.UNAVAILABLE.withDescription(why), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        InboundStream stream = new InboundStream(call, this);
        stream.begin(deadlines.start(loop::execute, stream::expireGreeting));
        return stream;
    }

    void ended(InboundStream stream) {
        open.decrementAndGet();
        var _ = table.ended(stream);
    }

    StreamTable<PeerStream> table() {
        return table;
    }

    Handshake handshake() {
        return handshake;
    }

    Transport.Listener listener() {
        return listener;
    }

    InboundTls tls() {
        return tls;
    }

    Refusals refusals() {
        return refusals;
    }

    DuplicateReplicas duplicates() {
        return duplicates;
    }

    EnumCounters<DropReason> drops() {
        return drops;
    }
}
