package io.canvass.kv.replica;

import java.util.Map;

import io.grpc.Channel;

/** The service's view of the peer transport. Thread-safe and non-blocking. */
public interface PeerAccess {
    /**
     * Returns the channel to a peer, which may be disconnected.
     *
     * @throws IllegalArgumentException if the peer is unknown
     */
    Channel channelTo(String nodeId);

    /** The total number of refusals on the peer port, by reason. */
    Map<String, Long> refusals();

    /** See {@link io.canvass.raft.transport.Transport#duplicates}. */
    default Map<String, String> duplicates() {
        return Map.of();
    }

    /** See {@link io.canvass.raft.transport.Transport#forgetDuplicates}. */
    default void forgetDuplicates() {}
}
