package io.canvass.kv.node.cluster.membership;

import java.util.function.Consumer;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.proto.raft.v1.Hello;
import io.canvass.proto.raft.v1.PeerGrpc;
import io.canvass.raft.bootstrap.Greeting;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.transport.PeerCaller;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/** Serves the peer protocol before this node has a replica. It reports each handshake and closes the stream. */
final class EarlyHandshakes extends PeerGrpc.PeerImplBase {
    private final Consumer<Greeting> heard;

    /** @param heard called on transport threads; must not block */
    EarlyHandshakes(Consumer<Greeting> heard) {
        this.heard = heard;
    }

    @Override
    public StreamObserver<Frame> exchange(StreamObserver<Frame> responses) {
        PeerCaller caller = PeerCaller.current();
        return new StreamObserver<>() {
            private boolean ended;

            @Override
            public void onNext(Frame frame) {
                if (!ended && frame.hasHello()) {
                    hear(frame.getHello(), caller);
                }
                end();
            }

            @Override
            public void onError(Throwable failure) {
                ended = true;
            }

            @Override
            public void onCompleted() {
                end();
            }

            private void end() {
                if (!ended) {
                    ended = true;
                    responses.onError(Status.UNAVAILABLE
                            .withDescription("This node has no data yet, and belongs to no cluster")
                            .asRuntimeException());
                }
            }
        };
    }

    private void hear(Hello hello, PeerCaller caller) {
        try {
            ReplicaKey from = key(hello.getFrom());
            if (caller.objection(from.nodeId()).isEmpty()) {
                heard.accept(new Greeting(NodeInfoCodec.uuid(hello.getClusterId(), "cluster id"), from, key(hello.getTo())));
            }
        } catch (IllegalArgumentException _) {
            // Ignore a malformed handshake.
        }
    }

    private static ReplicaKey key(io.canvass.proto.raft.v1.ReplicaKey wire) {
        return new ReplicaKey(
                NodeInfoCodec.nodeId(wire.getNodeId()),
                wire.getDirectoryId().isEmpty() ? ReplicaKey.UNASSIGNED : NodeInfoCodec.uuid(wire.getDirectoryId(), "directory id"));
    }
}
