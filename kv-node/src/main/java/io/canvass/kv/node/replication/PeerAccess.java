package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.Map;

import io.grpc.Channel;
import io.grpc.MethodDescriptor;

/** The service's view of the peer transport. Thread-safe and non-blocking. */
public interface PeerAccess {
    /**
     * Returns the channel to a peer, which may be disconnected.
     *
     * @throws IllegalArgumentException if the peer is unknown
     */
    Channel channelTo(String nodeId);

    /** Sends a request to a peer. A request to an unknown peer ends as not sent. */
    default <Q, T> PeerCall<T> ask(String nodeId, MethodDescriptor<Q, T> method, Q request, Duration timeout) {
        return PeerCall.start(() -> channelTo(nodeId), method, request, timeout);
    }

    /** The total number of refusals on the peer port, by reason. */
    Map<String, Long> refusals();

    /** See {@link io.canvass.raft.transport.Transport#duplicates}. */
    default Map<String, String> duplicates() {
        return Map.of();
    }

    /** See {@link io.canvass.raft.transport.Transport#forgetDuplicates}. */
    default void forgetDuplicates() {}
}
