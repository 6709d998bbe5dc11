package io.canvass.raft.transport;

import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;

/**
 * Sets up TLS on accepted connections and remembers the certificate of each open one. A connection is identified by its
 * local and remote addresses. Thread-safe.
 */
final class InboundTls {
    private static final Optional<String> TLS_ONLY = Optional.of("This node requires TLS from its peers (kv.peer.tls)");

    private final PeerSecurity security;
    private final Optional<PeerTls> tls;
    private final Refusals refusals;
    private final ConcurrentMap<Connection, PeerCertificate> certificates = new ConcurrentHashMap<>();

    private record Connection(@Nullable SocketAddress here, @Nullable SocketAddress there) {}

    InboundTls(PeerSecurity security, Refusals refusals) {
        this.security = security;
        this.tls = security instanceof PeerTls on ? Optional.of(on) : Optional.empty();
        this.refusals = refusals;
    }

    /** Whether TLS connections are accepted. */
    boolean isOn() {
        return tls.isPresent();
    }

    /** Why a caller without a certificate is refused now; empty if it is accepted. */
    Optional<String> objectionToPlain() {
        return switch (security) {
            case PeerSecurity.Plain _ -> Optional.empty();
            case GuardedPlain guarded -> guarded.objection().get();
            case PeerTls on -> on.mode() == PeerTls.Mode.REQUIRE ? TLS_ONLY : Optional.empty();
        };
    }

    /** Creates the handler for a TLS connection. Call it on the connection's event loop. */
    SslHandler handler(Channel channel) {
        PeerTls on = tls.orElseThrow();
        SslHandler handler = new SslHandler(on.serverEngine(channel.alloc(), () -> {
            // Close from the head of the pipeline, because gRPC's handler would wait for the open calls.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (first != null) {
                var _ = first.close();
            }
        }));
        // PrefaceGuard's timeout covers the handshake.
        handler.setHandshakeTimeoutMillis(0);
        Connection connection = new Connection(channel.localAddress(), channel.remoteAddress());
        var _ = channel.closeFuture().addListener(_ -> {
            certificates.remove(connection);
            on.closed(handler.engine());
        });
        var _ = handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                on.certificate(handler.engine().getSession()).ifPresent(shown -> certificates.put(connection, shown));
            } else {
                on.failed(done.cause());
                refusals.count(
                        RefusalReason.TLS_HANDSHAKE, String.valueOf(connection.there()), TlsFailures.describe(done.cause()));
            }
        });
        return handler;
    }

    /** The certificate of the call's connection; empty for plaintext. */
    Optional<PeerCertificate> certificate(Attributes call) {
        return Optional.ofNullable(certificates.get(new Connection(
                call.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))));
    }

    /** Why the caller may not act as this node; empty if it may. */
    Optional<String> objection(Attributes call, String nodeId) {
        Optional<PeerCertificate> shown = certificate(call);
        if (shown.isPresent()) {
            return shown.get().speaksFor(nodeId)
                    ? Optional.empty()
                    : Optional.of("The peer claims to be " + nodeId + " but presented " + shown.get());
        }
        return objectionToPlain().map(_ -> "The peer claims to be " + nodeId + " but presented no certificate");
    }
}
