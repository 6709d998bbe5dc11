package io.canvass.raft.transport;

import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;

/**
 * Counts HTTP/2 connections that close without making a valid call. This reveals malformed or oversized frames and
 * calls to unknown methods, which gRPC rejects before other code sees them. Thread-safe.
 */
final class CallWatch {
    private final Refusals refusals;
    /** Keyed by remote address, which is unique while the connection is open. */
    private final Set<SocketAddress> withoutCall = ConcurrentHashMap.newKeySet();

    CallWatch(Refusals refusals) {
        this.refusals = refusals;
    }

    /** Called when a connection has sent the HTTP/2 preface. */
    void greeted(SocketAddress caller) {
        withoutCall.add(caller);
    }

    ServerStreamTracer.Factory calls() {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
                return new ServerStreamTracer() {
                    @Override
                    public void serverCallStarted(ServerCallInfo<?, ?> call) {
                        called(call.getAttributes());
                    }
                };
            }
        };
    }

    private void called(Attributes connection) {
        SocketAddress caller = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (caller != null) {
            withoutCall.remove(caller);
        }
    }

    /** Called when a connection closes. */
    void gone(SocketAddress caller) {
        if (withoutCall.remove(caller)) {
            refusals.count(RefusalReason.NO_CALL, String.valueOf(caller), "The connection closed without making a call");
        }
    }
}
