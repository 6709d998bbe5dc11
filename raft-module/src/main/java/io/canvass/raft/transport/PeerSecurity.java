package io.canvass.raft.transport;

import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;

/** How connections between nodes are secured. Thread-safe. */
public sealed interface PeerSecurity permits PeerSecurity.Plain, PeerTls {
    /** No encryption or authentication: any caller that reaches the port is trusted. */
    static PeerSecurity plain() {
        return new Plain();
    }

    /** Credentials for a channel that must reach this specific node. */
    ChannelCredentials towards(String nodeId);

    /** Credentials for a channel to an unknown node. Verify the identity that it claims with {@link #speaksFor}. */
    ChannelCredentials towardsAnyNode();

    /** @param call the attributes of an answered call on a channel that uses these credentials */
    boolean speaksFor(Attributes call, String nodeId);

    /** Reports why a call with these credentials failed, so that later connections can offer more algorithms. */
    default void failed(Throwable failure) {}

    /** Without TLS. */
    record Plain() implements PeerSecurity {
        @Override
        public ChannelCredentials towards(String nodeId) {
            return InsecureChannelCredentials.create();
        }

        @Override
        public ChannelCredentials towardsAnyNode() {
            return InsecureChannelCredentials.create();
        }

        @Override
        public boolean speaksFor(Attributes call, String nodeId) {
            return true;
        }
    }
}
