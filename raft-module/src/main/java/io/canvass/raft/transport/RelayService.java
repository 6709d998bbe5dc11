package io.canvass.raft.transport;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.canvass.proto.raft.v1.RelayGrpc;
import io.canvass.proto.raft.v1.TunnelFrame;
import io.canvass.raft.core.ReplicaKey;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/**
 * Passes one member's connections on to another. It dials only an address at which that member has answered this
 * replica directly, so a detour has one hop. Thread-safe.
 */
final class RelayService extends RelayGrpc.RelayImplBase {
    /** Enough for the hub of seven members. The relay's own peers keep most of its connections. */
    static final int MAX_TUNNELS = ConnectionGate.MAX_CONNECTIONS / 4;

    private final PeerContext context;
    private final Dialler members;
    private final Set<Tunnel> tunnels = ConcurrentHashMap.newKeySet();

    RelayService(PeerContext context, Dialler members) {
        this.context = context;
        this.members = members;
    }

    @Override
    public StreamObserver<TunnelFrame> tunnel(StreamObserver<TunnelFrame> responses) {
        return new Tunnel((ServerCallStreamObserver<TunnelFrame>) responses, PeerCaller.current());
    }

    /** Call this after each change of the members. */
    synchronized void closeTunnelsOfFormerMembers() {
        tunnels.stream()
                .filter(tunnel -> members.linkTo(tunnel.from).isEmpty() || members.linkTo(tunnel.to).isEmpty())
                .forEach(tunnel -> tunnel.end.close());
    }

    private final class Tunnel implements StreamObserver<TunnelFrame> {
        private final ServerCallStreamObserver<TunnelFrame> responses;
        private final PeerCaller caller;
        private final EventLoop loop = context.eventLoops().workers().next();
        private final TunnelEnd end = new TunnelEnd(loop, this::send);
        private ReplicaKey from = ReplicaKey.NONE;
        private ReplicaKey to = ReplicaKey.NONE;
        private boolean begun;
        private volatile boolean ended;

        Tunnel(ServerCallStreamObserver<TunnelFrame> responses, PeerCaller caller) {
            this.responses = responses;
            this.caller = caller;
            responses.setOnReadyThreshold(2 * TunnelEnd.WINDOW_BYTES);
            // With a handler, gRPC ignores what is sent after a cancellation.
            responses.setOnCancelHandler(() -> {
                ended = true;
                end.close();
            });
        }

        @Override
        public void onNext(TunnelFrame frame) {
            if (begun) {
                end.received(frame);
                return;
            }
            begun = true;
            try {
                synchronized (RelayService.this) {
                    open(frame.getOpen());
                }
            } catch (MalformedFrameException e) {
                refuse(RefusalReason.MALFORMED_FRAME, Status.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
            }
        }

        private void open(TunnelFrame.Open open) throws MalformedFrameException {
            from = WireValues.key(open.getFrom(), "from");
            to = ReplicaKey.ofNode(open.getTo());
            Optional<PeerLink> target = members.linkTo(to).filter(_ -> !to.matches(from));
            Optional<InetSocketAddress> address = target.flatMap(PeerLink::directAddress);
            Optional<String> foreign = caller.objection(from.nodeId());
            if (!WireValues.uuid(open.getClusterId(), "The cluster id").equals(context.config().clusterId())) {
                refuse(RefusalReason.INCONSISTENT_CLUSTER_ID, Status.PERMISSION_DENIED, "This is another cluster");
            } else if (members.linkTo(from).isEmpty() || from.directoryId().equals(ReplicaKey.UNASSIGNED)) {
                refuse(RefusalReason.INVALID_SENDER, Status.PERMISSION_DENIED, "The caller is not a member");
            } else if (foreign.isPresent()) {
                refuse(RefusalReason.FOREIGN_CERTIFICATE, Status.PERMISSION_DENIED, foreign.get());
            } else if (target.isEmpty()) {
                refuse(RefusalReason.INVALID_VOTER_KEY, Status.NOT_FOUND, "The target is not a third member");
            } else if (tunnels.size() >= MAX_TUNNELS) {
                refuse(RefusalReason.TOO_MANY_STREAMS, Status.UNAVAILABLE,
                        "Too many tunnels; the limit is " + MAX_TUNNELS);
            } else if (address.isEmpty()) {
                finish(Status.UNAVAILABLE.withDescription("The relay has no direct connection to the target"));
            } else {
                tunnels.add(this);
                var _ = context.channels().connect(address.get(), loop, end).channel().closeFuture().addListener(_ -> {
                    tunnels.remove(this);
                    finish(Status.UNAVAILABLE.withDescription("The relay's connection to the target has ended"));
                });
            }
        }

        private void send(TunnelFrame frame) {
            if (!ended && responses.isReady()) {
                responses.onNext(frame);
            } else {
                // Only a caller that gives credit without reading gets here while it is connected.
                finish(Status.UNAVAILABLE.withDescription("The caller does not read its tunnel"));
                end.close();
            }
        }

        private void refuse(RefusalReason reason, Status status, String why) {
            context.refusals().count(reason, "the caller of a tunnel", why);
            finish(status.withDescription(why));
        }

        private void finish(Status status) {
            if (!ended) {
                ended = true;
                responses.onError(status.asException());
            }
        }

        @Override
        public void onError(Throwable failure) {
            end.close();
        }

        @Override
        public void onCompleted() {
            if (!begun) {
                finish(Status.INVALID_ARGUMENT.withDescription("The tunnel was not opened"));
            }
            end.close();
        }
    }
}
