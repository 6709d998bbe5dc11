package io.canvass.kv.node.health;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.WriteOutcomes;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.runtime.RoundOutcome;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.health.contributor.Status;

/** Raft metrics, read from memory at scrape time. */
final class RaftMeters implements MeterBinder {
    private static final List<String> ROLES = List.of(
            "STARTING", "UNATTACHED", "VOTED", "PROSPECTIVE", "CANDIDATE", "LEADER", "FOLLOWER", "RESIGNED", "REMOVED");

    private static final String OTHER_ALARM = "other";
    private static final List<String> ALARMS = List.of("corrupt", "states_differ", "disk_low", "not_serving",
            "backup_failed", "started_empty", "link_broken", "leader_slow", OTHER_ALARM);

    private final RaftAccess raft;
    private final NodeHealth node;
    private final PeerAccess peers;
    private final WriteOutcomes writes;
    private final StorageSizes sizes;

    RaftMeters(RaftAccess raft, NodeHealth node, PeerAccess peers, WriteOutcomes writes, StorageSizes sizes) {
        this.raft = raft;
        this.node = node;
        this.peers = peers;
        this.writes = writes;
        this.sizes = sizes;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bindReplica(registry);
        bindRoles(registry);
        bindVerdicts(registry);
        bindElections(registry);
        bindWrites(registry);
        sizes.bytes().keySet().forEach(store -> Gauge.builder("kv.storage.bytes", sizes, s -> s.bytes().getOrDefault(store, 0L))
                .tag("store", store)
                .baseUnit("bytes")
                .description("Approximate size on disk of the store that the label names")
                .register(registry));
        peers.refusals().keySet().forEach(reason -> FunctionCounter.builder(
                        "kv.peer.refusals", peers, p -> p.refusals().getOrDefault(reason, 0L))
                .tag("reason", reason)
                .description("Connections and calls rejected at the peer port")
                .register(registry));
    }

    private void bindReplica(MeterRegistry registry) {
        gauge(registry, "kv.raft.last.index", "Last index of the log", r -> r.status().log().lastIndex());
        gauge(registry, "kv.raft.applied.index", "Last log index applied on this node", r -> r.status().log().appliedIndex());
        gauge(registry, "kv.raft.snapshot.index", "Index up to which the log is compacted", r -> r.status().log().snapshotIndex());
        gauge(registry, "kv.raft.voters", "Voters in the current configuration", r -> r.status().quorum().voters());
        gauge(registry, "kv.raft.observers", "Observers in the current configuration", r -> r.status().quorum().observers());
        gauge(registry, "kv.raft.voters.needed", "Voters needed for a majority", r -> r.status().quorum().needed());
        gauge(registry, "kv.raft.voter", "1 if this node is a voter", r -> r.status().voter() ? 1 : 0);
        gauge(registry, "kv.raft.halted", "1 if the replica has halted", r -> r.status().halted().isPresent() ? 1 : 0);
        gauge(registry, "kv.raft.damaged", "1 if this node's data is damaged", r -> r.status().damaged() ? 1 : 0);
        millis(registry, "kv.raft.loop.age", "Time since the last iteration of the consensus loop", RaftStatus::loopAgeMillis);
        millis(registry, "kv.raft.write.stalled", "How long the oldest write has waited for the disk", RaftStatus::stalledWriteMillis);
        Gauge.builder("kv.node.ready", node, n -> n.readiness().getStatus().equals(Status.UP) ? 1 : 0)
                .description("1 while this node is ready")
                .register(registry);
        for (String kind : ALARMS) {
            Gauge.builder("kv.alarms", node, n -> n.alarms().stream().filter(alarm -> kindOf(alarm).equals(kind)).count())
                    .tag("kind", kind)
                    .description("Active alarms")
                    .register(registry);
        }
        gauge(registry, "kv.raft.epoch", "Epoch (Raft term)", r -> r.status().epoch());
        gauge(registry, "kv.raft.commit.index", "Last log index known to be committed", r -> r.status().log().commitIndex());
        gauge(registry, "kv.raft.apply.lag", "Entries committed but not yet applied on this node", r -> RaftReport.applyLag(r.status().log()));
        gauge(registry, "kv.raft.voters.reachable", "Voters heard from within an election timeout, including this node",
                r -> r.status().quorum().reachable());
        Gauge.builder("kv.raft.leader.known", node, n -> n.nodeStatus().hasFreshLeader() ? 1 : 0)
                .description("1 if this node heard from the leader (or, as leader, from a quorum) within an election timeout")
                .register(registry);
        TimeGauge.builder("kv.raft.leader.contact", raft, TimeUnit.MILLISECONDS, RaftMeters::contactMillis)
                .description("Time since this node heard from the leader (or, as leader, from a quorum); NaN if it never has")
                .register(registry);
        FunctionCounter.builder("kv.raft.refused.messages", raft, r -> r.status().refusedMessages())
                .description("Rejected messages that a correct peer of this cluster never sends")
                .register(registry);
    }

    private static double contactMillis(RaftAccess raft) {
        long millis = raft.status().leaderContactAgeMillis();
        return millis < 0 ? Double.NaN : millis;
    }

    private void bindVerdicts(MeterRegistry registry) {
        for (Outage.Kind kind : Outage.Kind.values()) {
            Gauge.builder("kv.node.outage", node, n -> n.outage().filter(outage -> outage.kind() == kind).isPresent() ? 1 : 0)
                    .tag("reason", lower(kind.name()))
                    .description("1 for the reason why this node is not ready")
                    .register(registry);
        }
        gauge(registry, "kv.raft.failure.tolerance", "How many more voters may fail. Only the leader also knows their lag",
                r -> node.tolerance(r.status()).failures());
    }

    private void bindRoles(MeterRegistry registry) {
        for (String role : ROLES) {
            Gauge.builder("kv.raft.role", node, n -> RaftReport.role(n.nodeStatus()).equals(role) ? 1 : 0)
                    .tag("role", lower(role))
                    .description("1 for the replica's current role")
                    .register(registry);
        }
    }

    private void bindElections(MeterRegistry registry) {
        for (RoundSummary.Phase phase : RoundSummary.Phase.values()) {
            for (RoundSummary.Ending ending : RoundSummary.Ending.values()) {
                RoundOutcome round = new RoundOutcome(phase, ending);
                FunctionCounter.builder("kv.raft.elections", raft, r -> r.rounds().getOrDefault(round, 0L))
                        .tag("phase", phase == RoundSummary.Phase.PRE_VOTE ? "prevote" : "vote")
                        .tag("outcome", lower(ending.name()))
                        .description("Completed pre-vote and vote rounds")
                        .register(registry);
            }
        }
    }

    private void bindWrites(MeterRegistry registry) {
        for (var outcome : WriteOutcomes.counters().entrySet()) {
            FunctionCounter.builder("kv.raft.proposals", writes, outcome.getValue())
                    .tag("outcome", lower(outcome.getKey()))
                    .description("Completed writes on this node, including forwarded writes")
                    .register(registry);
        }
    }

    private void millis(MeterRegistry registry, String name, String description, ToLongFunction<RaftStatus> value) {
        TimeGauge.builder(name, raft, TimeUnit.MILLISECONDS, r -> value.applyAsLong(r.status()))
                .description(description)
                .register(registry);
    }

    /** Maps an alarm code to the {@code kind} tag. Codes that have a runbook get their own value. */
    private static String kindOf(Alarm alarm) {
        String word = lower(alarm.getCode());
        return ALARMS.contains(word) ? word : OTHER_ALARM;
    }

    private void gauge(MeterRegistry registry, String name, String description, ToDoubleFunction<RaftAccess> value) {
        Gauge.builder(name, raft, value).description(description).register(registry);
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
