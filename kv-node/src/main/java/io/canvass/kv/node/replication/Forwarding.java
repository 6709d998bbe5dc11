package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.ResultSizes;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftListener;

/** The parts that bring this node's writes to the leader, and take those of other nodes while it leads. */
public final class Forwarding implements AutoCloseable {
    private final KvProperties settings;
    private final NodeGate gate;
    private final SpaceGuard space;
    private final LoggedRenewals loggedRenewals;
    private final Spans spans;
    private final ThreadDelays delays;
    private final LeaderChanges leaders;
    private final ForwardService service;
    private Optional<ForwardClient> client = Optional.empty();

    /** The reads and writes of a running replica. */
    public final class Started {
        private final WriteAttempt.Context context;
        private final ForwardProgress progress;

        private Started(WriteAttempt.Context context, ForwardProgress progress) {
            this.context = context;
            this.progress = progress;
        }

        public Replication replication(
                Map<String, String> httpUrls, KvStore store, WriteOutcomes outcomes, UnloggedRenewals unlogged) {
            AppliedRevisions revisions = new AppliedRevisions(store::revision, delays);
            store.observe(revisions);
            Duration patience = settings.raft().electionTimeout().dividedBy(5);
            return new ReplicatedStore(context, httpUrls, settings.request().maxInFlight(), outcomes, space, revisions,
                    new RenewalAttempts(unlogged, patience, delays));
        }

        public BackgroundWrites background() {
            return command -> new WriteAttempt(context, command, settings.request().timeout().toNanos()).start();
        }

        public NodeVitals vitals(Supplier<OptionalLong> cpuNanos, BooleanSupplier sendsBackup) {
            return new NodeVitals(space, progress, service, cpuNanos, sendsBackup);
        }
    }

    public Forwarding(
            Host host, KvProperties settings, NodeGate gate, SpaceGuard space, LoggedRenewals loggedRenewals, Spans spans) {
        this.settings = settings;
        this.gate = gate;
        this.space = space;
        this.loggedRenewals = loggedRenewals;
        this.spans = spans;
        delays = new ThreadDelays(host);
        leaders = new LeaderChanges(delays);
        int maxInFlight = settings.forward().maxInFlight();
        service = new ForwardService(host, maxInFlight, space, loggedRenewals, spans, delays);
    }

    /** The gRPC service for the peer port. */
    public ForwardService service() {
        return service;
    }

    /** The listener to register with the replica. */
    public RaftListener listener() {
        return leaders;
    }

    /**
     * Called once, when the replica is open.
     *
     * @param ticks runs {@link ForwardProgress} and {@link FenceSender}
     */
    public Started start(
            RaftAccess raft, PeerAccess peers, ObservedStore machine, Capacity capacity, ResultMemory results, GuardedScheduler ticks) {
        KvStore store = machine.store();
        service.limitResults(new ResultSizes(store.queries())::of, results);
        service.attach(raft);

        long maxBytes = Math.min(settings.forward().maxInFlightSize().toBytes(), capacity.logBytes());
        ForwardClient forwards = new ForwardClient(peers, raft.status().clusterId(),
                new ForwardClient.Bounds(settings.forward().maxInFlight(), maxBytes), delays);
        client = Optional.of(forwards);
        ForwardMonitor monitor = new ForwardMonitor(raft, forwards, delays, settings.raft().electionTimeout());
        leaders.observe(monitor);
        delays.every(ForwardMonitor.INTERVAL.toNanos(), monitor);
        ForwardProgress progress = new ForwardProgress(raft, peers);
        WriteAttempt.Context context = new WriteAttempt.Context(
                raft.status().self().nodeId(), raft, forwards, gate, delays, leaders, loggedRenewals, spans,
                machine.fates(), new LeaderPatience(delays), progress::heard);
        FenceSender fences = new FenceSender(context);
        ticks.every(ForwardProgress.TICK, () -> {
            progress.tick(raft.listeningNanos());
            fences.run();
        });
        return new Started(context, progress);
    }

    @Override
    public void close() {
        client.ifPresent(ForwardClient::close);
        delays.close();
        service.close();
    }
}
