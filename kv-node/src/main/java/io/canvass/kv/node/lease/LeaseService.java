package io.canvass.kv.node.lease;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.ServiceGate;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseRemaining;
import io.canvass.proto.kv.v1.LeasesGrpc;
import io.canvass.proto.kv.v1.RemainingRequest;
import io.canvass.proto.kv.v1.RemainingResponse;
import io.canvass.proto.kv.v1.RenewRequest;
import io.canvass.proto.kv.v1.RenewResponse;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.ReplicaKey;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** Reports and restarts the remaining time of leases for other nodes while this node is the leader. */
public final class LeaseService extends LeasesGrpc.LeasesImplBase {
    private final LeaseTimes times;
    private final ServiceGate<RaftAccess> gate = new ServiceGate<>();

    LeaseService(LeaseTimes times) {
        this.times = times;
    }

    /** Called once, when the replica is open. Requests that arrive earlier are refused. */
    void attach(UUID cluster, RaftAccess raft) {
        gate.open(cluster, raft);
    }

    @Override
    public StreamObserver<RenewRequest> extendEach(StreamObserver<RenewResponse> responses) {
        return new RenewalStream((ServerCallStreamObserver<RenewResponse>) responses).start();
    }

    /** Answers one renewal. Returns false if it has ended the call with an error instead. */
    private boolean answer(RenewRequest request, StreamObserver<RenewResponse> responses) {
        Optional<RaftAccess> raft = gate.admit(request.getClusterId(), responses);
        if (raft.isEmpty()) {
            return false;
        }
        Command command;
        try {
            command = Commands.parse(Bytes.wrap(request.getCommand().toByteArray()));
        } catch (IllegalArgumentException e) {
            responses.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
            return false;
        }
        if (request.getDoorWaitMillis() > 0) {
            times.hindrances().waitsAtDoor(TimeUnit.MILLISECONDS.toNanos(request.getDoorWaitMillis()));
        }
        RenewResponse.Builder response = LeaseRenewer.onLeader(times, command).toBuilder();
        callerOf(request)
                .flatMap(caller -> raft.get().readIndexFor(caller, request.getEpoch()))
                .ifPresent(read -> response.setReadIndex(read.index()).setCommitIndex(read.commitIndex()));
        responses.onNext(response.build());
        return true;
    }

    private static Optional<ReplicaKey> callerOf(RenewRequest request) {
        return Uuids.of(request.getDirectoryId())
                .filter(_ -> !request.getNodeId().isEmpty())
                .map(directory -> new ReplicaKey(request.getNodeId(), directory));
    }

    @Override
    public void remaining(RemainingRequest request, StreamObserver<RemainingResponse> responses) {
        Optional<RaftAccess> raft = gate.admit(request.getClusterId(), responses);
        if (raft.isEmpty()) {
            return;
        }
        if (request.getLeaseCount() > LeaseDeadlines.MAX_LEASES) {
            responses.onError(Status.INVALID_ARGUMENT
                    .withDescription("A request can name at most " + LeaseDeadlines.MAX_LEASES + " leases")
                    .asRuntimeException());
            return;
        }
        boolean renewing = times.clock().isRenewingAny(request.getLeaseList());
        RemainingResponse known = remaining(request);
        // The caller may have applied a grant or a renewal before this leader.
        CompletableFuture<RemainingResponse> answer =
                (renewing || known.getLeasesCount() < request.getLeaseCount()) && times.clock().leads()
                        ? raft.get().readIndex().thenApply(_ -> remaining(request)).exceptionally(_ -> known)
                        : CompletableFuture.completedFuture(known);
        CompletableFuture<?> _ = answer.thenAccept(response -> {
            responses.onNext(response);
            responses.onCompleted();
        });
    }

    private RemainingResponse remaining(RemainingRequest request) {
        RemainingResponse.Builder response = RemainingResponse.newBuilder();
        for (long lease : request.getLeaseList()) {
            OptionalLong nanos = times.remainingNanos(lease);
            if (nanos.isPresent()) {
                response.addLeases(LeaseRemaining.newBuilder()
                        .setLease(lease)
                        .setMillis(TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong())));
            }
        }
        return response.build();
    }

    /** One caller's stream. It takes the next request only while the caller reads. gRPC calls one method at a time. */
    private final class RenewalStream implements StreamObserver<RenewRequest> {
        private final ServerCallStreamObserver<RenewResponse> responses;
        private boolean mayTakeNext = true;
        private boolean failed;

        RenewalStream(ServerCallStreamObserver<RenewResponse> responses) {
            this.responses = responses;
        }

        RenewalStream start() {
            responses.disableAutoRequest();
            // Without a handler, sending after a cancellation throws.
            responses.setOnCancelHandler(() -> {});
            responses.setOnReadyHandler(this::takeNext);
            takeNext();
            return this;
        }

        private void takeNext() {
            if (mayTakeNext && responses.isReady()) {
                mayTakeNext = false;
                responses.request(1);
            }
        }

        @Override
        public void onNext(RenewRequest request) {
            failed = !answer(request, responses);
            mayTakeNext = !failed;
            takeNext();
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
            if (!failed) {
                responses.onCompleted();
            }
        }
    }
}
