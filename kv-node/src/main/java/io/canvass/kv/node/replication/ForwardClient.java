package io.canvass.kv.node.replication;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.raft.core.Bytes;

/** Forwards writes to the leader over one stream per peer. Thread-safe. */
final class ForwardClient implements AutoCloseable {
    private final PeerAccess peers;
    private final ByteString clusterId;
    private final Bounds bounds;
    private final Delays delays;
    private final ConcurrentHashMap<String, ForwardStream> streams = new ConcurrentHashMap<>();

    /**
     * The limits per peer.
     *
     * @param maxInFlight maximum number of requests, including those not yet sent
     * @param maxInFlightBytes maximum total size of their commands
     */
    record Bounds(int maxInFlight, long maxInFlightBytes) {}

    ForwardClient(PeerAccess peers, UUID clusterId, Bounds bounds, Delays delays) {
        this.peers = peers;
        this.clusterId = Uuids.bytes(clusterId);
        this.bounds = bounds;
        this.delays = delays;
    }

    /**
     * Forwards a command with the calling thread's request ID.
     *
     * @param deadlineNanos on the clock of {@link Delays}; the caller must withdraw the call at that time
     */
    ForwardCall send(String leaderId, Bytes command, long deadlineNanos) {
        return send(leaderId, UnsafeByteOperations.unsafeWrap(command.array()), 0, deadlineNanos, "");
    }

    /**
     * @param epoch the only epoch in which the command may be appended; ignored unless it has a tag
     * @param traceparent the forwarding span; empty if the request is not traced
     */
    ForwardCall send(String leaderId, ByteString command, long epoch, long deadlineNanos, String traceparent) {
        return streamTo(leaderId).send(command, epoch, deadlineNanos, traceparent);
    }

    /** Opens the stream to a peer ahead of the first write, unless it is open. */
    void open(String peer) {
        streamTo(peer).open();
    }

    /** Ends the requests that are queued for a replaced leader as not sent. */
    void recallUnsent(String formerLeader) {
        Optional.ofNullable(streams.get(formerLeader)).ifPresent(ForwardStream::recallUnsent);
    }

    /** Ends the requests that a replaced leader has not answered as lost. */
    void abandonSent(String formerLeader) {
        Optional.ofNullable(streams.get(formerLeader)).ifPresent(ForwardStream::abandonSent);
    }

    private ForwardStream streamTo(String peer) {
        return streams.computeIfAbsent(peer, id -> new ForwardStream(id, peers, clusterId, bounds, delays));
    }

    /** The number of requests sent to this peer and not yet answered. */
    int sentTo(String leaderId) {
        return Optional.ofNullable(streams.get(leaderId)).map(ForwardStream::sent).orElse(0);
    }

    /** Whether there is a stream to this peer that is not known to be broken. */
    boolean isDialled(String leaderId) {
        return Optional.ofNullable(streams.get(leaderId)).map(ForwardStream::isDialled).orElse(false);
    }

    @Override
    public void close() {
        streams.values().forEach(ForwardStream::close);
    }
}
