package io.canvass.kv.node.replication;

import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * Makes the checks that all services on the peer port need: that this node has started, and that the caller is in the same
 * cluster. The port opens before the replica exists, so each service gets its handler later. Thread-safe.
 *
 * @param <T> the service's handler
 */
public final class ServiceGate<T> {
    private volatile Optional<Open<T>> open = Optional.empty();

    private record Open<T>(UUID clusterId, ByteString encodedId, T handler) {}

    /** Called once, when the replica is open. */
    public void open(UUID clusterId, T handler) {
        open = Optional.of(new Open<>(clusterId, Uuids.bytes(clusterId), handler));
    }

    /** Returns the handler, or fails the call and returns empty. */
    public Optional<T> admit(ByteString clusterId, StreamObserver<?> responses) {
        return admit(
                clusterId,
                why -> responses.onError(Status.UNAVAILABLE.withDescription(why).asRuntimeException()),
                why -> responses.onError(Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException()));
    }

    /** Returns the handler, or passes a message to one of the callbacks and returns empty. */
    public Optional<T> admit(ByteString clusterId, Consumer<String> ifStarting, Consumer<String> ifOtherCluster) {
        Optional<Open<T>> now = open;
        if (now.isEmpty()) {
            ifStarting.accept("The node is starting");
        } else if (!now.get().encodedId().equals(clusterId)) {
            ifOtherCluster.accept("The node belongs to another cluster, " + now.get().clusterId());
        } else {
            return Optional.of(now.get().handler());
        }
        return Optional.empty();
    }
}
