package io.canvass.raft.transport;

import java.util.Optional;
import java.util.function.IntSupplier;

import com.google.protobuf.InvalidProtocolBufferException;
import io.canvass.proto.raft.v1.Frame;
import io.canvass.proto.raft.v1.Hello;
import io.canvass.proto.raft.v1.HelloAck;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.ReplicaKey;
import io.grpc.Metadata;

/** Encodes and validates the handshake (Hello and HelloAck), using the rules of {@link StreamTable}. Stateless. */
final class Handshake {
    /** Names the replica that answers, for a {@link DirectTrial}. */
    private static final Metadata.Key<byte[]> REPLICA =
            Metadata.Key.of("canvass-replica-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private final TransportConfig config;
    private final StreamTable<?> table;
    private final IntSupplier requiredToSend;
    private final IntSupplier requiredToReceive;
    private final boolean relays;

    Handshake(
            TransportConfig config, StreamTable<?> table, IntSupplier requiredToSend, IntSupplier requiredToReceive,
            boolean relays) {
        this.relays = relays;
        this.requiredToSend = requiredToSend;
        this.requiredToReceive = requiredToReceive;
        this.config = config;
        this.table = table;
    }

    /** The result of validating an incoming Hello. */
    sealed interface HelloVerdict {
        record Accepted(Greeting greeting, long session) implements HelloVerdict {}

        record Refused(RefusalReason reason, String why) implements HelloVerdict {}
    }

    /** The result of validating the response to this replica's Hello. */
    sealed interface AckVerdict {
        /** @param seen the peer, including its directory ID */
        record Accepted(Transport.Seen seen, Incarnation incarnation) implements AckVerdict {}

        /** Another process of this replica is or was connected to the peer. */
        record Disputed(long rival) implements AckVerdict {}

        /** This process runs on a copied directory and has to stop. */
        record Copied() implements AckVerdict {}

        /** @param seen the peer that refused this replica, if it identified itself */
        record RefusedByPeer(String why, Optional<Transport.Seen> seen) implements AckVerdict {}

        /** The response is malformed or does not match the Hello. */
        record Invalid(String why) implements AckVerdict {}
    }

    /** @param to the expected peer, whose directory ID may be unassigned */
    Frame hello(ReplicaKey to, Lane lane, long session) {
        Greeting greeting = table.greeting(to, lane);
        return Frame.newBuilder()
                .setHello(Hello.newBuilder()
                        .setClusterId(WireValues.uuid(greeting.clusterId()))
                        .setFrom(WireValues.key(greeting.from()))
                        .setTo(WireValues.key(greeting.to()))
                        .setLane(WireEnums.lane(greeting.lane()))
                        .setSession(session)
                        .setMinVersion(greeting.minVersion())
                        .setMaxVersion(greeting.maxVersion())
                        .setStarts(greeting.incarnation().starts())
                        .setProcess(greeting.incarnation().process())
                        .setRival(greeting.rival()))
                .build();
    }

    /** The response headers of an incoming stream. */
    Metadata headers() {
        Metadata headers = new Metadata();
        headers.put(REPLICA, WireValues.key(config.self()).toByteArray());
        return headers;
    }

    /** Why these {@link #headers} are not those of the expected peer; empty if they are, or name no replica. */
    static Optional<String> objection(Metadata headers, ReplicaKey expected) {
        byte[] named = headers.get(REPLICA);
        try {
            ReplicaKey from = named == null
                    ? expected
                    : WireValues.key(io.canvass.proto.raft.v1.ReplicaKey.parseFrom(named), "from");
            return from.matches(expected) ? Optional.empty() : Optional.of(otherPeer(from, expected));
        } catch (InvalidProtocolBufferException | MalformedFrameException e) {
            return Optional.of(e.getMessage() + ", in the response headers");
        }
    }

    private static String otherPeer(ReplicaKey from, ReplicaKey expected) {
        return "The peer at this address is " + from + ", not " + expected;
    }

    Frame ack(long session) {
        return ack(session, HelloAck.Refusal.NONE, 0);
    }

    /**
     * @param session the session of the Hello, or 0 if it was unreadable
     * @param rival see {@link Welcome.Refused}
     */
    Frame ack(long session, HelloAck.Refusal refusal, long rival) {
        return Frame.newBuilder()
                .setHelloAck(HelloAck.newBuilder()
                        .setRelays(relays)
                        .setRefusal(refusal)
                        .setFrom(WireValues.key(config.self()))
                        .setSession(session)
                        .setMinVersion(TransportConfig.OLDEST_PROTOCOL_VERSION)
                        .setMaxVersion(config.protocolVersion())
                        .setStarts(table.incarnation().starts())
                        .setProcess(table.incarnation().process())
                        .setRival(rival))
                .build();
    }

    Optional<String> tooOldToSendTo(ReplicaKey peer, int maxVersion) {
        return tooOld(peer, maxVersion, requiredToSend.getAsInt());
    }

    Optional<String> tooOldToReceiveFrom(ReplicaKey peer, int maxVersion) {
        return tooOld(peer, maxVersion, requiredToReceive.getAsInt());
    }

    /** Why a peer with this highest version is too old, as a message that suits both nodes; empty if it is not. */
    private static Optional<String> tooOld(ReplicaKey peer, int maxVersion, int required) {
        return maxVersion >= required
                ? Optional.empty()
                : Optional.of(peer.nodeId() + " supports protocol versions up to " + maxVersion
                        + ", but the cluster has agreed on version " + required + ". Upgrade " + peer.nodeId()
                        + ", or remove the cap on its protocol version. If the other nodes are that old too, stop all"
                        + " nodes, and start all on the new release");
    }

    HelloVerdict judge(Frame first) {
        if (!first.hasHello()) {
            return first.getBodyCase() == Frame.BodyCase.BODY_NOT_SET
                    ? new HelloVerdict.Refused(RefusalReason.MALFORMED_FRAME, "The first frame cannot be read")
                    : new HelloVerdict.Refused(
                            RefusalReason.HELLO_MISSING, "The first frame is " + first.getBodyCase() + ", not HELLO");
        }
        try {
            return judge(first.getHello());
        } catch (MalformedFrameException e) {
            return new HelloVerdict.Refused(RefusalReason.MALFORMED_FRAME, e.getMessage() + ", in HELLO");
        }
    }

    private HelloVerdict judge(Hello hello) throws MalformedFrameException {
        Greeting greeting = new Greeting(
                WireValues.uuid(hello.getClusterId(), "The cluster id"),
                WireValues.keyOrNone(hello.getFrom(), "from"),
                WireValues.key(hello.getTo(), "to"),
                WireEnums.lane(hello.getLane()),
                hello.getMinVersion(),
                hello.getMaxVersion(),
                WireValues.incarnation(hello.getStarts(), hello.getProcess()),
                hello.getRival());
        long session = WireValues.natural(hello.getSession(), "session");
        return table.objection(greeting)
                .<HelloVerdict>map(refused -> new HelloVerdict.Refused(refused.reason(), refused.why()))
                .orElseGet(() -> new HelloVerdict.Accepted(greeting, session));
    }

    /** @param to the peer that the Hello was addressed to */
    AckVerdict judge(Frame answer, ReplicaKey to, long session) {
        if (!answer.hasHelloAck()) {
            return new AckVerdict.Invalid("The first answer is " + answer.getBodyCase() + ", not HELLO_ACK");
        }
        HelloAck ack = answer.getHelloAck();
        if (ack.getRefusal() != HelloAck.Refusal.NONE) {
            return switch (ack.getRefusal()) {
                case DIRECTORY_IN_USE -> new AckVerdict.Disputed(ack.getRival());
                case DIRECTORY_COPIED -> new AckVerdict.Copied();
                case NONE,
                        INCONSISTENT_CLUSTER_ID,
                        INVALID_VOTER_KEY,
                        UNSUPPORTED_VERSION,
                        INVALID_REQUEST,
                        FOREIGN_CERTIFICATE,
                        UNRECOGNIZED -> refusedBy(ack, to);
            };
        }
        try {
            ReplicaKey from = WireValues.key(ack.getFrom(), "from");
            if (!from.matches(to) || from.directoryId().equals(ReplicaKey.UNASSIGNED)) {
                return new AckVerdict.Invalid(otherPeer(from, to));
            }
            if (ack.getSession() != session || !table.speaks(ack.getMinVersion(), ack.getMaxVersion())) {
                return new AckVerdict.Invalid("The handshake response has the wrong session or version");
            }
            return new AckVerdict.Accepted(
                    seen(ack, from), WireValues.incarnation(ack.getStarts(), ack.getProcess()));
        } catch (MalformedFrameException e) {
            return new AckVerdict.Invalid(e.getMessage() + ", in HELLO_ACK");
        }
    }

    /** Also detects a node with a new disk, whose refusal contains a different directory ID than expected. */
    private static AckVerdict refusedBy(HelloAck ack, ReplicaKey to) {
        String why = "The peer refused this replica: " + ack.getRefusal();
        if (ack.getRefusal() != HelloAck.Refusal.INVALID_VOTER_KEY) {
            return new AckVerdict.RefusedByPeer(why, Optional.empty());
        }
        try {
            ReplicaKey from = WireValues.key(ack.getFrom(), "from");
            boolean otherDisk = from.nodeId().equals(to.nodeId())
                    && !from.directoryId().equals(ReplicaKey.UNASSIGNED)
                    && !from.matches(to);
            return otherDisk
                    ? new AckVerdict.RefusedByPeer(
                            "The peer has a different data directory: it identifies itself as " + from
                                    + ", but the configuration lists " + to,
                            Optional.of(seen(ack, from)))
                    : new AckVerdict.RefusedByPeer(why, Optional.empty());
        } catch (MalformedFrameException e) {
            return new AckVerdict.RefusedByPeer(why, Optional.empty());
        }
    }

    private static Transport.Seen seen(HelloAck ack, ReplicaKey from) {
        return new Transport.Seen(from, ack.getMinVersion(), ack.getMaxVersion());
    }
}
