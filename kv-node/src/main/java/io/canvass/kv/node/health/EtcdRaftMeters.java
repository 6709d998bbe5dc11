package io.canvass.kv.node.health;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.kv.node.config.EtcdPortIsSet;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.runtime.RaftListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.springframework.context.annotation.Conditional;
import org.springframework.stereotype.Component;

/** The part of {@link EtcdMetrics} that counts the replica's events, and so must exist before the replica. Thread-safe. */
@Component
@Conditional(EtcdPortIsSet.class)
final class EtcdRaftMeters implements RaftListener {
    /** Not Spring's registry, whose metrics need the right {@code monitor}. */
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private final Counter leaders = Counter.builder("etcd.server.leader.changes.seen")
            .description("Epochs in which this node has known a leader")
            .register(registry);
    private final Timer syncs = histogram("etcd.disk.wal.fsync.duration", "Duration of synced writes to the log").register(registry);
    private final Timer applies =
            histogram("etcd.disk.backend.commit.duration", "Time to apply one batch of entries to the state").register(registry);
    private final AtomicLong ledEpoch = new AtomicLong(-1);
    private final Map<String, Peer> peers = new ConcurrentHashMap<>();

    private record Peer(Timer roundTrips, Counter failures) {}

    /** Has the buckets of etcd's disk metrics: 1 ms to 8 s. */
    static Timer.Builder histogram(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(IntStream.range(0, 14).mapToObj(power -> Duration.ofMillis(1L << power)).toArray(Duration[]::new));
    }

    PrometheusMeterRegistry registry() {
        return registry;
    }

    @Override
    public void roleChanged(RoleName role, long epoch, ReplicaKey leader) {
        if (leader.isKnown() && ledEpoch.getAndSet(epoch) != epoch) {
            leaders.increment();
        }
    }

    @Override
    public void synced(long nanos, int writes) {
        syncs.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void applied(long nanos, int entries) {
        applies.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void probeSent(String voter) {
        Peer _ = peers.computeIfAbsent(voter, this::register);
    }

    @Override
    public void probeDropped(String voter) {
        peers.computeIfAbsent(voter, this::register).failures().increment();
    }

    @Override
    public void probeAnswered(String voter, long nanos) {
        Optional.ofNullable(peers.get(voter)).ifPresent(peer -> peer.roundTrips().record(nanos, TimeUnit.NANOSECONDS));
    }

    @Override
    public void membersChanged(Configuration configuration) {
        Set<String> voters = configuration.voters().stream().map(voter -> voter.key().nodeId()).collect(Collectors.toSet());
        peers.forEach((id, peer) -> {
            if (!voters.contains(id)) {
                peers.remove(id);
                registry.remove(peer.roundTrips());
                registry.remove(peer.failures());
            }
        });
    }

    private Peer register(String voter) {
        return new Peer(
                histogram("etcd.network.peer.round.trip.time", "Round trips of probes to this voter").tag("To", voter).register(registry),
                Counter.builder("etcd.network.peer.sent.failures")
                        .description("Probes that could not be sent to this voter")
                        .tag("To", voter)
                        .register(registry));
    }
}
