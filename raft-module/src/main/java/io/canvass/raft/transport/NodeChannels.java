package io.canvass.raft.transport;

import java.time.Duration;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;

/**
 * Creates gRPC channels to nodes by address. Unlike gRPC's own resolver, it accepts host names with underscores, which
 * containers often have.
 */
public final class NodeChannels {
    private NodeChannels() {}

    /**
     * For callers without a {@link Transport}, such as a node that is discovering its cluster.
     *
     * @param address {@code host:port}, with an IPv6 address in brackets
     * @throws IllegalArgumentException if the address is malformed
     */
    public static NettyChannelBuilder towards(String address, ChannelCredentials credentials) {
        return towards(address, credentials, HostResolver.SYSTEM);
    }

    /** Like {@link #towards(String, ChannelCredentials)}, but bypasses the JVM's HTTP proxy, and exposes no type of Netty. */
    public static ManagedChannelBuilder<?> direct(String address, ChannelCredentials credentials, Duration connectTimeout) {
        return towards(address, credentials)
                .proxyDetector(target -> null)
                .disableServiceConfigLookUp()
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectTimeout.toMillis()));
    }

    static NettyChannelBuilder towards(String address, ChannelCredentials credentials, HostResolver resolver) {
        // The resolver needs no closing, because its threads exit when idle.
        AsyncResolver lookups = new AsyncResolver(resolver, "node-dns");
        PeerAddress peer = PeerAddress.parse(address);
        return towards(peer, credentials, then -> lookups.resolve(peer.host(), then));
    }

    // gRPC's replacement for the deprecated nameResolverFactory is a JVM-wide registry, but this resolver is specific
    // to one address.
    @SuppressWarnings("deprecation")
    static NettyChannelBuilder towards(
            PeerAddress peer, ChannelCredentials credentials, PeerNameResolver.Lookup lookup) {
        QuietLookup quiet = new QuietLookup(lookup);
        return NettyChannelBuilder.forTarget(PeerNameResolver.SCHEME + ":///", credentials)
                .nameResolverFactory(PeerNameResolver.towards(peer, quiet))
                .intercept(quiet);
    }
}
