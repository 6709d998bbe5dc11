package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.canvass.kv.node.replication.PeerCall;
import io.canvass.kv.node.replication.PeerReply;
import io.canvass.proto.kv.v1.DiscoverRequest;
import io.canvass.proto.kv.v1.JoinReply;
import io.canvass.proto.kv.v1.JoinRequest;
import io.canvass.proto.kv.v1.MembersGrpc;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.transport.GrowingLimit;
import io.canvass.raft.transport.NodeChannels;
import io.canvass.raft.transport.PeerSecurity;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A client for the membership service. It connects by address, so it works for non-members and before the transport is
 * open. Connections are cached until {@link #keepOnly} or a failure. Thread-safe; futures complete on gRPC's threads.
 */
final class MemberCalls implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(1);
    /** Longer than the first call's timeout, so that a slow handshake can finish in time for the next call. */
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(3);

    private static final int MAX_ANSWER_BYTES = 1 << 20;
    private static final Duration IDLE = Duration.ofSeconds(30);

    private final ConcurrentHashMap<String, Dialled> channels = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, GrowingLimit> limits = new ConcurrentHashMap<>();
    private final Host host;
    private final PeerSecurity security;
    private final Function<String, ManagedChannel> dialer;
    private volatile boolean closed;

    private record Dialled(ManagedChannel channel, long sinceNanos) {}

    MemberCalls(Host host, PeerSecurity security) {
        this(host, security, address -> dial(address, security));
    }

    MemberCalls(Host host, PeerSecurity security, Function<String, ManagedChannel> dialer) {
        this.host = host;
        this.security = security;
        this.dialer = dialer;
    }

    /** Returns the description of the node at this address. A failure has a message for operators. */
    CompletableFuture<NodeInfo> discover(String address, Optional<NodeInfo> self) {
        DiscoverRequest.Builder request = DiscoverRequest.newBuilder();
        self.ifPresent(info -> request.setFrom(NodeInfoCodec.encode(info)));
        Shown shown = new Shown();
        return call(address, MembersGrpc.getDiscoverMethod(), request.build(), shown)
                .thenApply(reply -> certified(NodeInfoCodec.decode(reply.getStanding()), shown));
    }

    /** Rejects a description whose node ID is not in the peer's certificate. */
    private NodeInfo certified(NodeInfo info, Shown shown) {
        if (!security.speaksFor(shown.attributes, info.nodeId())) {
            throw new IllegalStateException(
                    "the peer claims to be " + info.nodeId() + ", but its certificate does not name that node");
        }
        return info;
    }

    /** Captures a call's connection attributes when its response headers arrive. */
    private static final class Shown implements ClientInterceptor {
        private volatile Attributes attributes = Attributes.EMPTY;

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onHeaders(Metadata answered) {
                                    attributes = getAttributes();
                                    super.onHeaders(answered);
                                }
                            },
                            headers);
                }
            };
        }
    }

    /** Queries a node without sending this node's description. */
    CompletableFuture<NodeInfo> discover(String address) {
        return discover(address, Optional.empty());
    }

    CompletableFuture<JoinReply> join(String address, JoinRequest request) {
        return call(address, MembersGrpc.getJoinMethod(), request);
    }

    /** Closes the connections to all other addresses. */
    void keepOnly(Collection<String> addresses) {
        limits.keySet().retainAll(addresses);
        channels.forEach((address, dialled) -> {
            if (!addresses.contains(address)) {
                drop(address, dialled);
            }
        });
    }

    /** Calls in progress may finish. */
    private void drop(String address, Dialled dialled) {
        if (channels.remove(address, dialled)) {
            dialled.channel().shutdown();
        }
    }

    private <Q, T> CompletableFuture<T> call(
            String address, MethodDescriptor<Q, T> method, Q request, ClientInterceptor... interceptors) {
        Supplier<Channel> channel = () -> ClientInterceptors.intercept(channelTo(address), interceptors);
        GrowingLimit limit = limits.computeIfAbsent(address, _ -> new GrowingLimit(TIMEOUT, host::nanoTime));
        long limitNanos = limit.nanos();
        return PeerCall.start(channel, method, request, Duration.ofNanos(limitNanos)).reply().thenApply(reply -> switch (reply) {
            case PeerReply.Answered<T> answered -> answered.response();
            case PeerReply.Failed<T> failed -> {
                if (failed.status().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                    limit.ranOut(limitNanos);
                }
                // gRPC would wait without a limit on a connection that the other end no longer has.
                Dialled dialled = channels.get(address);
                if (dialled != null && host.nanoTime() - dialled.sinceNanos() > CONNECT_LIMIT.toNanos()) {
                    drop(address, dialled);
                }
                RuntimeException cause = failed.status().asRuntimeException();
                security.failed(cause);
                throw new IllegalStateException(reason(cause), cause);
            }
        });
    }

    private Channel channelTo(String address) {
        ManagedChannel channel = channels.computeIfAbsent(address, _ -> new Dialled(dialer.apply(address), host.nanoTime()))
                .channel();
        if (closed) {
            channel.shutdownNow();
        }
        // The node may have just started, and gRPC's backoff can reach two minutes.
        channel.resetConnectBackoff();
        return channel;
    }

    static ManagedChannel dial(String address, PeerSecurity security) {
        return NodeChannels.direct(address, security.towardsAnyNode(), TIMEOUT)
                // gRPC would repeat a refused connection at once, until the deadline. The callers repeat their calls.
                .disableRetry()
                .maxInboundMessageSize(MAX_ANSWER_BYTES)
                .idleTimeout(IDLE.toSeconds(), TimeUnit.SECONDS)
                .build();
    }

    /** Describes a failure as a phrase, using the innermost cause that has a message. */
    static String reason(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "it does not answer within " + TIMEOUT.toMillis() + " ms";
        }
        String reason = "";
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage();
            reason = message == null || message.isBlank() ? reason : message;
        }
        return reason.isEmpty() ? failure.toString() : reason;
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(dialled -> dialled.channel().shutdownNow());
    }
}
