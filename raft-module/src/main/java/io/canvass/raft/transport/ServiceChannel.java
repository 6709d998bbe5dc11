package io.canvass.raft.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * A channel to one member's additional services. It detects gRPC's "panic mode", in which every call fails after an
 * internal error until the channel is replaced. Thread-safe.
 */
final class ServiceChannel implements ClientInterceptor {
    /** How often per connect timeout to call {@link #peerIsReachable} or {@link #peerIsUnreachable}. */
    static final int CHECKS_PER_TIMEOUT = 4;

    /** The prefix of the status description in panic mode. */
    private static final String PANIC = "Panic!";

    private final ManagedChannel channel;
    private final Channel watched;
    private final GrowingLimit limit;
    private volatile boolean broken;
    /** The number of checks in a row that found the channel without a connection. Only the dial loop uses it. */
    private int unconnected;

    ServiceChannel(ManagedChannel channel, GrowingLimit limit) {
        this.limit = limit;
        this.channel = channel;
        watched = ClientInterceptors.intercept(channel, this);
    }

    Channel channel() {
        return watched;
    }

    /** Whether the channel must be replaced. */
    boolean isBroken() {
        return broken;
    }

    /** Resolves the name and reconnects immediately, skipping the backoff. */
    void reconnect() {
        channel.resetConnectBackoff();
    }

    /**
     * Starts afresh if the channel has failed to connect to a reachable peer within its time limit. gRPC waits
     * for the server's first frame without a limit, and its backoff can reach minutes. Waiting calls move to the new
     * connection.
     *
     * @param intervalNanos the time between two checks
     */
    void peerIsReachable(long intervalNanos) {
        ConnectivityState state = channel.getState(false);
        // After one failure, gRPC reports TRANSIENT_FAILURE throughout all further attempts.
        boolean connecting = state == ConnectivityState.CONNECTING || state == ConnectivityState.TRANSIENT_FAILURE;
        unconnected = connecting ? unconnected + 1 : 0;
        long limitNanos = limit.nanos();
        if ((unconnected - 1) * intervalNanos >= limitNanos) {
            limit.ranOut(limitNanos);
            unconnected = 0;
            channel.enterIdle();
        }
    }

    void peerIsUnreachable() {
        unconnected = 0;
    }

    /** Refuses new calls, and lets the others finish. */
    void drain() {
        ManagedChannel _ = channel.shutdown();
    }

    void close() {
        ManagedChannel _ = channel.shutdownNow();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new Watch<>(listener), headers);
            }
        };
    }

    private final class Watch<A> extends SimpleForwardingClientCallListener<A> {
        Watch(ClientCall.Listener<A> listener) {
            super(listener);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            String description = status.getDescription();
            if (status.getCode() == Status.Code.INTERNAL && description != null && description.startsWith(PANIC)) {
                broken = true;
            }
            super.onClose(status, trailers);
        }
    }
}
