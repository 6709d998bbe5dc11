package io.canvass.raft.embed;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

import com.google.protobuf.ByteString;
import io.canvass.proto.raft.v1.ProposalsGrpc;
import io.canvass.proto.raft.v1.ProposeRequest;
import io.canvass.proto.raft.v1.ProposeResponse;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftNode;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;

/**
 * Forwards proposals from a follower to the leader, and receives them on the leader. A proposal is never forwarded a
 * second time.
 */
final class Forwarding extends ProposalsGrpc.ProposalsImplBase {
    private final String clusterId;
    private final CompletableFuture<RaftNode<Bytes>> node;

    /** @param node completes when the node has started; its port opens earlier */
    Forwarding(UUID clusterId, CompletableFuture<RaftNode<Bytes>> node) {
        this.clusterId = clusterId.toString();
        this.node = node;
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeResponse> response) {
        var _ = outcome(request).thenAccept(outcome -> {
            response.onNext(outcome);
            response.onCompleted();
        });
    }

    private CompletableFuture<ProposeResponse> outcome(ProposeRequest request) {
        if (!request.getClusterId().equals(clusterId)) {
            return CompletableFuture.completedFuture(notApplied("The receiver belongs to cluster " + clusterId));
        }
        if (request.getCommand().size() > Replica.MAX_COMMAND_BYTES) {
            return CompletableFuture.completedFuture(notApplied("The command is too large"));
        }
        return node.thenCompose(started -> started.propose(Bytes.wrap(request.getCommand().toByteArray())))
                .thenApply(applied -> ProposeResponse.newBuilder().setResult(ByteString.copyFrom(applied.result().array())).build())
                .exceptionally(Forwarding::failed);
    }

    private static ProposeResponse failed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RaftException refusal && refusal.outcome() == RaftException.Outcome.NOT_APPLIED
                ? notApplied(String.valueOf(refusal.getMessage()))
                : ProposeResponse.newBuilder().setUnknown(String.valueOf(cause)).build();
    }

    private static ProposeResponse notApplied(String why) {
        return ProposeResponse.newBuilder().setNotApplied(why).build();
    }

    /**
     * Sends a command to the leader and waits. A failed call counts as not applied only if it never had a connection.
     *
     * @param patienceNanos how much longer to wait for this leader; asked again after each change of leader
     */
    ProposeResponse send(Channel leader, Bytes command, long timeoutNanos, LeaderChanges changes, LongSupplier patienceNanos)
            throws InterruptedException {
        AtomicBoolean connected = new AtomicBoolean();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(noting(connected));
        ProposeRequest request = ProposeRequest.newBuilder()
                .setClusterId(clusterId)
                .setCommand(ByteString.copyFrom(command.array()))
                .build();
        ClientCall<ProposeRequest, ProposeResponse> call = leader.newCall(ProposalsGrpc.getProposeMethod(), options);
        CompletableFuture<ProposeResponse> response = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(call, request, completing(response, connected));
        try {
            awaitOrGiveUp(response, changes, patienceNanos);
        } finally {
            if (!response.isDone()) {
                call.cancel("The leader was replaced, or the caller stopped waiting", null);
            }
        }
        return response.join();
    }

    private static void awaitOrGiveUp(CompletableFuture<?> response, LeaderChanges changes, LongSupplier patienceNanos)
            throws InterruptedException {
        while (!response.isDone()) {
            CompletableFuture<?> change = changes.next();
            long nanos = patienceNanos.getAsLong();
            if (nanos <= 0) {
                return;
            }
            LeaderChanges.await(CompletableFuture.anyOf(response, change), nanos);
        }
    }

    private static StreamObserver<ProposeResponse> completing(CompletableFuture<ProposeResponse> response, AtomicBoolean connected) {
        return new StreamObserver<>() {
            private ProposeResponse answer = ProposeResponse.getDefaultInstance();

            @Override
            public void onNext(ProposeResponse received) {
                answer = received;
            }

            @Override
            public void onError(Throwable failure) {
                Status.Code code = Status.fromThrowable(failure).getCode();
                boolean neverSent = (code == Status.Code.UNAVAILABLE || code == Status.Code.CANCELLED) && !connected.get();
                response.complete(neverSent ? notApplied("The leader cannot be reached") : failed(failure));
            }

            @Override
            public void onCompleted() {
                response.complete(answer);
            }
        };
    }

    private static ClientStreamTracer.Factory noting(AtomicBoolean connected) {
        return new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void streamCreated(Attributes transport, Metadata sent) {
                        connected.set(true);
                    }
                };
            }
        };
    }
}
