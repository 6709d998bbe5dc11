package io.canvass.kv.node.health;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.canvass.raft.runtime.Election;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.runtime.SnapshotEnding;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import org.jspecify.annotations.Nullable;

/** Records the replica's timings and events, once per batch rather than once per entry. */
final class ReplicaMeters implements RaftListener {
    private final Timer fsync;
    private final DistributionSummary batch;
    private final Timer append;
    private final Timer commit;
    private final Timer apply;
    private final DistributionSummary applied;
    private final Timer readIndex;
    private final Timer leaderless;
    private final Timer failover;
    private final Counter messages;
    private final Map<Election.Cause, Counter> elections = new EnumMap<>(Election.Cause.class);
    private final Map<SnapshotEnding, Counter> sent;
    private final Map<SnapshotEnding, Counter> taken;

    ReplicaMeters(MeterRegistry registry) {
        fsync = Buckets.timer(registry, "kv.raft.append.fsync", "Duration of synced writes to the Raft store");
        append = Buckets.timer(
                registry, "kv.raft.append", "Time from queuing the oldest write of a batch until it is durable");
        commit = Buckets.timer(
                registry, "kv.raft.commit", "Time from appending proposals until they are committed, on the leader");
        apply = Buckets.timer(registry, "kv.raft.apply", "Time to apply one batch of entries to the state machine");
        readIndex = Buckets.timer(
                registry, "kv.raft.read.index", "Time to obtain the read index for linearizable reads");
        leaderless = Buckets.timer(registry, "kv.raft.leaderless", "Duration of periods without a known leader,"
                + " recorded when each ends");
        failover = Buckets.timer(registry, "kv.raft.failover", "Time from the last contact with a leader, or from its"
                + " resignation, until this node knew a new one");
        batch = summary(registry, "kv.raft.append.batch", "Number of writes to the Raft store that were combined into"
                + " one synced disk write");
        applied = summary(registry, "kv.raft.apply.batch", "Entries applied in one batch");
        for (Election.Cause cause : Election.Cause.values()) {
            elections.put(
                    cause,
                    Counter.builder("kv.raft.leader.changes")
                            .tag("cause", lower(cause))
                            .description("Completed elections seen by this node, by cause")
                            .register(registry));
        }
        messages = Counter.builder("kv.raft.messages.sent")
                .description("Raft requests and responses for peers, without the parts of snapshots")
                .register(registry);
        sent = snapshots(registry, "sent");
        taken = snapshots(registry, "taken");
    }

    private static DistributionSummary summary(MeterRegistry registry, String name, String description) {
        return DistributionSummary.builder(name).description(description).register(registry);
    }

    private static Map<SnapshotEnding, Counter> snapshots(MeterRegistry registry, String direction) {
        Map<SnapshotEnding, Counter> counters = new EnumMap<>(SnapshotEnding.class);
        for (SnapshotEnding ending : SnapshotEnding.values()) {
            counters.put(
                    ending,
                    Counter.builder("kv.raft.snapshots")
                            .tag("direction", direction)
                            .tag("outcome", lower(ending))
                            .description("Finished snapshot transfers to and from peers")
                            .register(registry));
        }
        return counters;
    }

    private static String lower(Enum<?> name) {
        return name.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void messageSent() {
        messages.increment();
    }

    @Override
    public void synced(long nanos, int writes) {
        fsync.record(nanos, TimeUnit.NANOSECONDS);
        batch.record(writes);
    }

    @Override
    public void appended(long nanos) {
        append.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void committed(long nanos) {
        commit.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void applied(long nanos, int entries) {
        apply.record(nanos, TimeUnit.NANOSECONDS);
        applied.record(entries);
    }

    @Override
    public void readConfirmed(long nanos) {
        readIndex.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void electionEnded(Election election) {
        leaderless.record(election.tookMillis(), TimeUnit.MILLISECONDS);
        election.failoverMillis().ifPresent(millis -> failover.record(millis, TimeUnit.MILLISECONDS));
        increment(elections.get(election.cause()));
    }

    @Override
    public void snapshotSent(SnapshotEnding how) {
        increment(sent.get(how));
    }

    @Override
    public void snapshotTaken(SnapshotEnding how) {
        increment(taken.get(how));
    }

    private static void increment(@Nullable Counter counter) {
        if (counter != null) {
            counter.increment();
        }
    }
}
