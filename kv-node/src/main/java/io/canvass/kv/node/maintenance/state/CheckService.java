package io.canvass.kv.node.maintenance.state;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.ServiceGate;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.CheckGrpc;
import io.canvass.proto.kv.v1.FetchPart;
import io.canvass.proto.kv.v1.FetchRequest;
import io.canvass.proto.kv.v1.LookRequest;
import io.canvass.proto.kv.v1.LookResponse;
import io.canvass.proto.kv.v1.TellRequest;
import io.canvass.proto.kv.v1.TellResponse;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.transport.PeerCaller;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** Reports this node's state hashes and disk status to the leader, and receives the leader's comparison results (findings). */
final class CheckService extends CheckGrpc.CheckImplBase {
    /** A finding expires unless a leader repeats it within this many check intervals. */
    private static final int REMEMBERED_ROUNDS = 3;

    private final long rememberedNanos;
    private final Host host;
    private final LongSupplier clock;
    private final AtomicBoolean sending = new AtomicBoolean();
    private final AtomicBoolean judging = new AtomicBoolean();
    private final ServiceGate<Attached> gate = new ServiceGate<>();
    private volatile Optional<Mismatch> doubt = Optional.empty();

    private record Attached(LocalState own, Executor executor, StateSender.Source source, Path copies) {}

    private record Mismatch(String finding, long atNanos) {}

    /** @param interval the time between the leader's checks */
    CheckService(Host host, Duration interval, LongSupplier clock) {
        this.clock = clock;
        this.rememberedNanos = interval.toNanos() * REMEMBERED_ROUNDS;
        this.host = host;
    }

    /**
     * Called once, when the replica is open. Requests that arrive earlier are refused.
     *
     * @param executor runs tasks that block on the disk
     * @param copies a directory for temporary copies of the state
     */
    void attach(UUID clusterId, LocalState own, Executor executor, StateSender.Source source, Path copies) {
        gate.open(clusterId, new Attached(own, executor, source, copies));
    }

    /** Returns an alarm if the replicas recently had different state hashes and no hash had a majority. */
    List<Alarm> alarms() {
        return doubt.filter(known -> clock.getAsLong() - known.atNanos() <= rememberedNanos)
                .map(known -> List.of(Alarms.of("STATES_DIFFER", known.finding())))
                .orElse(List.of());
    }

    /** Records that the replicas have different state hashes and no hash has a majority. */
    void recordMismatch(String finding) {
        doubt = Optional.of(new Mismatch(finding, clock.getAsLong()));
    }

    @Override
    public void look(LookRequest request, StreamObserver<LookResponse> responses) {
        Optional<Attached> node = gate.admit(request.getClusterId(), responses);
        if (node.isPresent()) {
            node.get().own().leases()
                    .announced(new LeaseLimit.Budget(request.getSmallestMember(), request.getMaxLeases()));
            responses.onNext(node.get().own().look(request.getIndex()));
            responses.onCompleted();
        }
    }

    @Override
    public void tell(TellRequest request, StreamObserver<TellResponse> responses) {
        Optional<Attached> node = gate.admit(request.getClusterId(), responses);
        if (node.isEmpty()) {
            return;
        }
        Optional<String> objection = PeerCaller.current().objection(request.getFrom());
        if (objection.isPresent()) {
            responses.onError(Status.PERMISSION_DENIED.withDescription(objection.get()).asRuntimeException());
            return;
        }
        if (request.hasMajority()) {
            judge(node.get(), request);
        } else {
            recordMismatch(request.getFinding());
        }
        responses.onNext(TellResponse.getDefaultInstance());
        responses.onCompleted();
    }

    /** Serves one request at a time, because each one copies the state. */
    @Override
    public void fetch(FetchRequest request, StreamObserver<FetchPart> responses) {
        Optional<Attached> node = gate.admit(request.getClusterId(), responses);
        if (node.isEmpty()) {
            return;
        }
        if (!sending.compareAndSet(false, true)) {
            responses.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("The state is being sent to another node")
                    .asRuntimeException());
            return;
        }
        StateSender sender = new StateSender(
                host,
                node.get().source(),
                node.get().copies(),
                request.getLeastIndex(),
                (ServerCallStreamObserver<FetchPart>) responses);
        host.execute(() -> {
            try {
                sender.run();
            } finally {
                sending.set(false);
            }
        });
    }

    /** Drops the finding if another finding is still being handled. The leader will send it again. */
    private void judge(Attached node, TellRequest request) {
        if (judging.compareAndSet(false, true)) {
            node.executor().execute(() -> {
                try {
                    node.own().applyFinding(request);
                } finally {
                    judging.set(false);
                }
            });
        }
    }
}
