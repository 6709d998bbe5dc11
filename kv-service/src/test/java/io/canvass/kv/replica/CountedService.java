package io.canvass.kv.replica;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.atomic.AtomicReference;

import io.canvass.kv.lease.CountedLeases;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.tracing.Spans;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.ForwardGrpc;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.WriteRequest;
import io.canvass.proto.kv.v1.WriteResponse;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.simulation.CountedCluster;
import io.canvass.raft.simulation.Machine;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

/** One server of a {@link CountedCluster} with the real store, {@link Replication} and forwarding, in virtual time. */
final class CountedService implements Delays, PeerAccess {
    private static final int MAX_IN_FLIGHT = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    final KvStore store;
    final Replication replication;

    private final CountedCluster cluster;
    private final Map<String, List<BindableService>> ports;

    /** @param ports the services on each server's peer port, by node ID; this server adds its own */
    CountedService(CountedCluster cluster, int server, Map<String, List<BindableService>> ports) {
        this.cluster = cluster;
        this.ports = ports;
        ObservedStore observed = ((CountedMachine) cluster.machine(server)).observed();
        RaftAccess raft = access(cluster.node(server));
        ForwardClient forwards = new ForwardClient(this, raft.status().clusterId(), new ForwardClient.Bounds(MAX_IN_FLIGHT, 1 << 20), this);
        WriteAttempt.Context context = new WriteAttempt.Context("n" + server, raft, forwards, Gates.open(), this, new LeaderChanges(this),
                VersionGate.ofThisRelease(), KeepAlives.NONE, Spans.OFF, observed.fates(), new LeaderPatience(this), _ -> {});
        cluster.reportRoles(server, context.leaders());
        store = observed.store();
        AppliedRevisions revisions = new AppliedRevisions(store::revision, this);
        store.observe(revisions);
        CountedLeases leases = CountedLeases.of(store, raft, this, cluster::nanoTime);
        replication = new ReplicatedStore(context, Map.of(), MAX_IN_FLIGHT, new WriteOutcomes(), Disks.withRoom(), revisions,
                new RenewalAttempts(leases.renewer(), TIMEOUT, this));
        ports.put(context.nodeId(), List.of(forwarding(context), leases.service()));
    }

    CompletableFuture<Result> write(Command.Builder command) {
        return replication.write(command.build(), TIMEOUT);
    }

    CompletableFuture<Void> read() {
        return replication.awaitLinearizable(TIMEOUT);
    }

    CompletableFuture<Boolean> awaitRevision(long revision) {
        return replication.awaitRevision(revision, TIMEOUT);
    }

    private static RaftAccess access(RaftNode<Machine.Answer> node) {
        RaftAccess raft = mock(RaftAccess.class, delegatesTo(node));
        doAnswer(call -> node.propose(call.getArgument(0)).thenApply(CountedMachine::parsed)).when(raft).propose(any());
        doAnswer(call -> node.proposeInEpoch(call.getArgument(0), call.getArgument(1)).thenApply(CountedMachine::parsed))
                .when(raft).proposeInEpoch(any(), anyLong());
        return raft;
    }

    /** Like {@link ForwardService}, but without threads for store reads. */
    private static BindableService forwarding(WriteAttempt.Context context) {
        ServiceGate<RaftAccess> gate = new ServiceGate<>();
        gate.open(context.raft().status().clusterId(), context.raft());
        SpaceGuard space = Disks.withRoom();
        return new ForwardGrpc.ForwardImplBase() {
            @Override
            public StreamObserver<WriteRequest> write(StreamObserver<WriteResponse> responses) {
                return new ForwardSession(gate, (ServerCallStreamObserver<WriteResponse>) responses, MAX_IN_FLIGHT, context.versions(),
                        space, context.keepAlives(), Spans.OFF, ForwardSession.Results.UNLIMITED, new Fences(), Runnable::run, context.delays());
            }
        };
    }

    @Override
    public long nanoTime() {
        return cluster.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        cluster.in(0, task);
    }

    @Override
    public Delayed after(long nanos, Runnable task) {
        AtomicReference<Runnable> due = new AtomicReference<>(task);
        cluster.in(nanos, () -> Objects.requireNonNull(due.get()).run());
        return () -> due.set(() -> {});
    }

    @Override
    public Channel channelTo(String nodeId) {
        return new SimulatedChannel(ports.getOrDefault(nodeId, List.of()), cluster::send);
    }

    @Override
    public Map<String, Long> refusals() {
        return Map.of();
    }
}
