package io.canvass.raft.progress;

import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import io.canvass.raft.core.CoreStatus;
import io.canvass.raft.core.RoleName;

/**
 * Turns a replica's measurements into its {@link Vitals}. A stall counts from the time at which another voter got further,
 * because one long command, or storage that all share, stalls every replica alike. Not thread-safe.
 */
public final class SelfCheck {
    /**
     * What the runtime measures outside the core.
     *
     * @param writeStalledNanos how long the log write in progress has taken
     * @param syncNanos the duration of a log write that ended since the last check, or 0
     * @param applyNanos the duration of an applied batch that ended since the last check, or 0
     * @param unansweredNanos how long the application's calls to the leader have been unanswered
     * @param readStalledNanos how long the application's reads of the state have been stalled
     * @param cpuNanos the CPU time of the process since its start
     * @param declared see {@link Impairment#DECLARED}
     * @param holdsWrites whether the commits wait for a {@link Pause}
     */
    public record Measurements(
            long appliedIndex,
            long writeStalledNanos,
            long syncNanos,
            long applyNanos,
            long unansweredNanos,
            long readStalledNanos,
            OptionalLong cpuNanos,
            boolean declared,
            boolean holdsWrites) {}

    private final Timing timing;
    private final long starts;
    private final PeerVitals peers;
    private final BooleanSupplier replaceable;
    private final Samples syncs;
    private final Samples batches;
    private final Samples cpu;
    private final Samples appliedByOthers;
    private final Stall applying = new Stall();
    private final Stall logTrails = new Stall();
    private final Stall stateTrails = new Stall();
    private final Stall committing = new Stall();
    private final Stall following = new Stall();
    /** It never falls, so that a short stall of the others does not make this replica look current. */
    private long highestAppliedByOthers;

    private long waitedNanos;
    private boolean behind;

    /** @param replaceable see {@link HandoverPolicy#isReplaceable} */
    public SelfCheck(Timing timing, long starts, PeerVitals peers, BooleanSupplier replaceable) {
        this.timing = timing;
        this.starts = starts;
        this.peers = peers;
        this.replaceable = replaceable;
        this.syncs = new Samples(timing.windowNanos());
        this.batches = new Samples(timing.windowNanos());
        this.cpu = new Samples(timing.windowNanos());
        this.appliedByOthers = new Samples(timing.behindNanos());
    }

    /**
     * Call this once per {@link Timing#intervalNanos}.
     *
     * @param now the time in which the replica could listen, as {@link PeerVitals} gets it
     * @param realNanos the real time, for the CPU use
     */
    public Vitals check(CoreStatus core, Measurements measured, Voters voters, int priority, long now, long realNanos) {
        long applicable = Math.min(core.commitIndex(), core.durableIndex());
        Vitals.Stage log = new Vitals.Stage(core.durableIndex(), measured.writeStalledNanos(), latency(syncs, measured.syncNanos(), now));
        Vitals.Stage state = new Vitals.Stage(
                measured.appliedIndex(),
                applying.observe(measured.appliedIndex(), applicable, now),
                latency(batches, measured.applyNanos(), now));
        long unanswered = unansweredNanos(core, measured, now);
        boolean commits = core.role() == RoleName.LEADER && !measured.holdsWrites() && couldStore(core, voters);
        long uncommitted = committing.observe(replicated(core), commits ? core.end().index() : 0, now);
        Optional<Impairment> impairment =
                impairment(core, log, state, unanswered, uncommitted, voters, now).or(() -> ofApplication(measured));
        return new Vitals(starts, core.hardState().epoch(), priority, log, state, peers.roundTrips(now), unanswered,
                cpuPermille(measured, realNanos), impairment, Optional.empty(), peers.observerRoundTrips(now));
    }

    /** How long any voter's calls to the leader, or this leader's entries, had been stuck at the last check. */
    public long waitedNanos() {
        return waitedNanos;
    }

    private Optional<Impairment> impairment(CoreStatus core, Vitals.Stage log, Vitals.Stage state, long unanswered,
            long uncommitted, Voters voters, long now) {
        boolean leads = core.role() == RoleName.LEADER;
        long logTrailed = logTrails.observe(log.index(), furthest(voters, Vitals::log), now);
        long furthestApplied = furthest(voters, Vitals::state);
        long stateTrailed = stateTrails.observe(state.index(), furthestApplied, now);
        highestAppliedByOthers = Math.max(highestAppliedByOthers, furthestApplied);
        appliedByOthers.add(highestAppliedByOthers, now);
        behind = !leads && state.index() < appliedByOthers.olderThan(allowedLagNanos(now), now);
        long complaints = voters.count(voter -> voter.unansweredNanos() >= timing.stuckNanos());
        waitedNanos = voters.reports().values().stream()
                .mapToLong(Vitals::unansweredNanos)
                .reduce(Math.max(unanswered, uncommitted), Math::max);
        if (isStuck(log, logTrailed, timing.logStuckNanos())) {
            return Optional.of(Impairment.LOG_STALLED);
        } else if (isStuck(state, stateTrailed, timing.stuckNanos())) {
            return Optional.of(Impairment.APPLY_STALLED);
        } else if (uncommitted >= timing.stuckNanos()) {
            return Optional.of(Impairment.COMMIT_STALLED);
        } else if (leads && (voters.size() - complaints < voters.majority() || leavesOutAVoter(voters))) {
            return Optional.of(Impairment.UNREACHABLE);
        } else if (unanswered >= timing.cutOffNanos()) {
            return Optional.of(Impairment.CUT_OFF);
        } else if (!leads && voters.size() - peers.answeringOnlySmall(now).size() < voters.majority()) {
            // The fault is its own, so it must not be made the leader.
            return Optional.of(Impairment.CUT_OFF);
        } else if (behind) {
            return Optional.of(Impairment.BEHIND);
        }
        return Optional.empty();
    }

    /**
     * Whether this replica has a majority only through detours, while a voter at the end of one cannot call it. That
     * voter may take no detours itself, and without any, a leader with a direct majority would be elected. If the
     * others have no such successor, this replica must keep serving.
     */
    private boolean leavesOutAVoter(Voters voters) {
        return voters.reports().entrySet().stream()
                        .filter(voter -> peers.isDetoured(voter.getKey()))
                        .anyMatch(voter -> voter.getValue().unansweredNanos() >= timing.stuckNanos())
                && replaceable.getAsBoolean();
    }

    /**
     * A read waits for a round trip and for the lag, and the reports of the others are up to two checks old. A replica
     * that is behind must come close again, because the lag of a slow disk falls with each sync.
     */
    private long allowedLagNanos(long now) {
        long roundTripNanos = peers.roundTrips(now).values().stream().mapToLong(Latency::medianNanos).min().orElse(0);
        long leftNanos = timing.behindNanos() - roundTripNanos - 2 * timing.intervalNanos();
        return behind ? timing.stuckNanos() : Math.max(timing.stuckNanos(), leftNanos);
    }

    private Optional<Impairment> ofApplication(Measurements measured) {
        if (measured.readStalledNanos() >= timing.stuckNanos()) {
            return Optional.of(Impairment.APPLY_STALLED);
        }
        return measured.declared() ? Optional.of(Impairment.DECLARED) : Optional.empty();
    }

    private boolean isStuck(Vitals.Stage stage, long trailedNanos, long limitNanos) {
        return Math.min(stage.stalledNanos(), trailedNanos) >= limitNanos
                || stage.stalledNanos() >= Math.max(limitNanos, timing.stuckAloneNanos());
    }

    /** A voter that is stalled itself does not count. It may be ahead only because its batch began at another entry. */
    private long furthest(Voters voters, Function<Vitals, Vitals.Stage> stage) {
        return voters.reports().values().stream()
                .map(stage)
                .filter(other -> other.stalledNanos() < timing.timeoutNanos())
                .mapToLong(Vitals.Stage::index)
                .max()
                .orElse(0);
    }

    /** Whether the leader has a majority with the voters that wait neither for their disks nor for a snapshot. */
    private boolean couldStore(CoreStatus core, Voters voters) {
        long ready = voters.count(voter -> voter.log().stalledNanos() < timing.timeoutNanos() && voter.log().index() >= core.logBase());
        return ready + 1 >= voters.majority();
    }

    /** The index that enough followers have for a majority. Unlike the commit index, it advances while one of them catches up. */
    private static long replicated(CoreStatus core) {
        int needed = core.configuration().majority() - 1;
        return needed <= 0 ? core.end().index() : core.peers().stream()
                .filter(peer -> core.configuration().isVoter(peer.key()))
                .map(peer -> Math.max(0, peer.matchIndex()))
                .sorted(Comparator.reverseOrder())
                .skip(needed - 1L)
                .findFirst()
                .orElse(0L);
    }

    /** Counts only the time in which this replica has followed its current leader. */
    private long unansweredNanos(CoreStatus core, Measurements measured, long now) {
        boolean follows = core.role() == RoleName.FOLLOWER && core.leader().isKnown();
        long followed = following.observe(core.hardState().epoch(), follows ? Long.MAX_VALUE : 0, now);
        return Math.min(followed, Math.max(measured.unansweredNanos(), peers.unansweredNanos(core.leader(), now)));
    }

    private static Latency latency(Samples samples, long nanos, long now) {
        if (nanos > 0) {
            samples.add(nanos, now);
        }
        return samples.latency(now);
    }

    private long cpuPermille(Measurements measured, long now) {
        if (measured.cpuNanos().isEmpty()) {
            return Vitals.UNKNOWN_CPU;
        }
        cpu.add(measured.cpuNanos().getAsLong(), now);
        return Math.max(0, cpu.growthPermille(now));
    }
}
