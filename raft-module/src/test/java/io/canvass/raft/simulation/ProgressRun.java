package io.canvass.raft.simulation;

import java.util.List;
import java.util.SplittableRandom;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.HandoverSettings;
import io.canvass.raft.runtime.Election;

import static io.canvass.raft.simulation.ProgressScenario.require;

/**
 * One seeded run that checks progress: leadership must move if that helps, and must stay otherwise. It has a single fault or
 * situation, because overlapping faults allow no time limits. All checks of safety run too.
 */
final class ProgressRun {
    private enum Situation {
        ALL_DISKS_SLOW,
        ONE_LONG_COMMAND,
        ALL_DISKS_FULL,
        BUSY_LEADER,
        MOVING_HICCUPS,
        SLOW_HANDOVERS_OFF,
        SLOWNESS_FOLLOWS_THE_LEADER,
        ORDER_LOST,
        TRANSFER_WITHOUT_A_TARGET,
        PREFERRED_VOTER,
        PREFERRED_VOTER_IS_FAULTY,
        PREFERRED_VOTER_FAILS_AS_LEADER,
        BUSY_LEADER_APPLIES_SLOWLY,
        FOLLOWER_FALLS_BEHIND,
        RAISED_DISK_STALL_LIMIT,
        OPERATOR_OVERRULES_PRIORITY,
        SLOWEST_OF_SLOW_DISKS_LEADS,
        PAUSES_IN_TURN,
        ALL_PAUSE_TOGETHER,
        ALL_PAUSE_ALL_THE_TIME
    }

    /** This many consecutive seeds cover each fault on a leader and on a follower, and each situation. */
    static final int KINDS = 2 * PartialFault.values().length + Situation.values().length;

    private static final long T = RunOptions.TIMEOUT_NANOS;
    private static final HandoverSettings PREFERRED = new HandoverSettings(1, true);

    private final SplittableRandom random;
    private final ProgressScenario cluster;
    private final Simulation simulation;
    private final SimulatedReplica leader;
    private final SimulatedReplica follower;

    private ProgressRun(long seed, boolean traced) {
        random = new SplittableRandom(seed);
        cluster = new ProgressScenario(random.split(), traced);
        simulation = cluster.simulation;
        leader = cluster.first;
        follower = cluster.others(leader).get(random.nextInt(simulation.options().voters() - 1));
    }

    /** @throws AssertionError with the end of the trace, and with the violation as its cause */
    static void run(long seed) {
        try {
            new ProgressRun(seed, false).play(seed);
        } catch (InvariantViolation violation) {
            ProgressRun traced = new ProgressRun(seed, true);
            try {
                traced.play(seed);
            } catch (InvariantViolation _) {
                // The trace now ends at the violation.
            }
            List<String> lines = traced.simulation.trace().lines().stream().filter(line -> line.contains("! ") || line.contains(" of epoch ")).toList();
            throw new AssertionError("The progress run of seed " + seed + " failed:\n" + String.join("\n", lines), violation);
        }
    }

    private void play(long seed) {
        int kind = Math.floorMod(seed, KINDS);
        List<PartialFault> faults = PartialFault.ALL;
        try {
            if (kind < faults.size()) {
                onLeader(faults.get(kind));
            } else if (kind < 2 * faults.size()) {
                onFollower(faults.get(kind - faults.size()));
            } else {
                play(List.of(Situation.values()).get(kind - 2 * faults.size()));
            }
            simulation.clients().requireKept();
        } finally {
            simulation.end();
        }
    }

    private void play(Situation situation) {
        leader.trace("! " + situation);
        switch (situation) {
            case ALL_DISKS_SLOW -> {
                long syncNanos = T / 10 + random.nextLong(7 * T);
                simulation.replicas().forEach(replica -> replica.disk().everySyncTakes(syncNanos + random.nextLong(syncNanos / 10)));
                cluster.requireCalm(20 * T, simulation.replicas());
            }
            case SLOWEST_OF_SLOW_DISKS_LEADS -> {
                long syncNanos = T / 20 + random.nextLong(T / 5);
                simulation.replicas().forEach(replica -> replica.disk().everySyncTakes(replica == leader ? 2 * syncNanos : syncNanos));
                cluster.requireCalm(20 * T, simulation.replicas());
            }
            case ONE_LONG_COMMAND -> {
                simulation.replicas().forEach(replica -> replica.applyNothingUntil(simulation.now() + 6 * T + random.nextLong(2 * T)));
                cluster.requireCalm(12 * T, simulation.replicas());
            }
            case ALL_DISKS_FULL -> {
                cluster.others(leader).forEach(replica -> strike(PartialFault.NO_SPACE, replica));
                cluster.requireCalm(T, List.of(leader));
                strike(PartialFault.NO_SPACE, leader);
                cluster.requireCalm(4 * T, List.of());
            }
            case BUSY_LEADER -> busyLeader();
            case PAUSES_IN_TURN -> new Pauses(cluster, random).inTurn();
            case ALL_PAUSE_TOGETHER -> new Pauses(cluster, random).together();
            case ALL_PAUSE_ALL_THE_TIME -> new Pauses(cluster, random).allTheTime();
            case MOVING_HICCUPS -> movingHiccups();
            case SLOW_HANDOVERS_OFF -> {
                leader.raft().use(new HandoverSettings(0, false));
                strike(PartialFault.SLOW_SYNCS, leader);
                cluster.requireCalm(15 * T, simulation.replicas());
            }
            case SLOWNESS_FOLLOWS_THE_LEADER -> slownessFollowsTheLeader();
            case ORDER_LOST -> {
                simulation.network().detain(envelope -> envelope.message() instanceof Message.TransferRequest);
                strike(PartialFault.STATE_HANGS, leader);
                cluster.requireHandover(7 * T);
            }
            case TRANSFER_WITHOUT_A_TARGET -> {
                strike(PartialFault.STATE_HANGS, follower);
                cluster.requireCalm(5 * T, cluster.others(follower));
                simulation.clients().handOver(leader, ReplicaKey.NONE, T);
                require(cluster.requireHandover(T) != follower, "HandoversDoNoHarm", "an impaired voter took over");
            }
            case PREFERRED_VOTER -> preferredVoter();
            case PREFERRED_VOTER_IS_FAULTY -> {
                follower.raft().use(PREFERRED);
                onFollower(PartialFault.draw(random));
            }
            case PREFERRED_VOTER_FAILS_AS_LEADER -> preferredVoterFailsAsLeader();
            case BUSY_LEADER_APPLIES_SLOWLY -> busyLeaderAppliesSlowly();
            case FOLLOWER_FALLS_BEHIND -> followerFallsBehind();
            case RAISED_DISK_STALL_LIMIT -> raisedDiskStallLimit();
            case OPERATOR_OVERRULES_PRIORITY -> operatorOverrulesPriority();
        }
    }

    private void onLeader(PartialFault fault) {
        strike(fault, leader);
        cluster.requireHandover(fault.timeouts * T);
        cluster.requireCalm(4 * T, cluster.others(leader));
        cluster.requireService(cluster.others(leader));
        cluster.requireReported(fault.cause);
    }

    private void onFollower(PartialFault fault) {
        strike(fault, follower);
        cluster.requireCalm(14 * T, cluster.others(follower));
        cluster.requireService(cluster.others(follower));
        require(follower.raft().impairment().isEmpty() == (fault.cause == Election.Cause.LEADER_SLOW), "HealthIsTrue",
                "a follower with " + fault + " reports " + follower.raft().impairment());
    }

    /** It is busy most of the time, and then all the time. At last it is less busy, but its links are slow. */
    private void busyLeader() {
        leader.application().useAWholeCore();
        strike(PartialFault.STARVED, leader);
        cluster.requireCalm(16 * T, simulation.replicas());
        long turnNanos = T / 50 + random.nextLong(T / 10);
        leader.application().takeTurnsOf(turnNanos);
        simulation.links().delay(leader, () -> turnNanos);
        cluster.requireCalm(16 * T, simulation.replicas());
        leader.application().takeTurnsOf(T / 1000);
        cluster.requireHandover(15 * T);
    }

    private void movingHiccups() {
        for (int hiccup = 0; hiccup < 15; hiccup++) {
            SimulatedReplica victim = simulation.replica(hiccup % simulation.options().voters());
            List<PartialFault> faults = List.of(PartialFault.LOG_HANGS, PartialFault.STATE_HANGS, PartialFault.SLOW_SYNCS, PartialFault.SLOW_LINKS);
            strike(faults.get(random.nextInt(faults.size())), victim);
            cluster.requireCalm(2 * T, simulation.replicas());
            victim.mend();
            simulation.links().repair();
        }
    }

    /** The leader is slow, and is slow again when it leads the next time. Its second handover must wait longer. */
    private void slownessFollowsTheLeader() {
        simulation.links().delay(leader, () -> leader.leads() ? T / 50 : 0);
        SimulatedReplica second = cluster.requireHandover(15 * T);
        simulation.runFor(2 * T);
        simulation.clients().handOver(second, leader.key(), T);
        cluster.requireHandover(T);
        second.crash();
        second.start();
        cluster.requireCalm(19 * T, List.of(leader));
        cluster.requireHandover(3 * T);
    }

    private void preferredVoter() {
        follower.raft().use(PREFERRED);
        cluster.requireCalm(9 * T, simulation.replicas());
        require(cluster.requireHandover(3 * T) == follower, "LeadershipFollowsPriority", "another voter took over");
        cluster.requireCalm(12 * T, simulation.replicas());
        cluster.requireReported(Election.Cause.HIGHER_PRIORITY);
        follower.crash();
        simulation.runFor(4 * T);
        cluster.requireService(cluster.others(follower));
    }

    private void preferredVoterFailsAsLeader() {
        leader.raft().use(PREFERRED);
        simulation.links().silence(link -> link.dialler() == leader && link.lane() == Lane.DATA);
        cluster.requireHandover(6 * T);
        cluster.requireCalm(15 * T, cluster.others(leader));
    }

    private void busyLeaderAppliesSlowly() {
        leader.application().useAWholeCore();
        leader.application().applyOneEntryIn(T / 5);
        cluster.requireHandover(15 * T);
    }

    private void followerFallsBehind() {
        follower.application().applyOneEntryIn(2 * T);
        cluster.requireCalm(16 * T, cluster.others(follower));
        require(follower.raft().impairment().isPresent(), "HealthIsTrue", "a follower that is far behind reports nothing");
    }

    private void raisedDiskStallLimit() {
        simulation.diskStallLimit(8 * T);
        follower.crash();
        follower.start();
        simulation.runFor(2 * T);
        simulation.clients().handOver(leader, follower.key(), T);
        cluster.requireHandover(T);
        strike(PartialFault.LOG_HANGS, follower);
        cluster.requireCalm(7 * T, simulation.replicas());
        cluster.requireHandover(3 * T);
    }

    private void operatorOverrulesPriority() {
        leader.raft().use(PREFERRED);
        simulation.clients().handOver(leader, follower.key(), T);
        cluster.requireHandover(T);
        cluster.requireCalm(15 * T, simulation.replicas());
        leader.crash();
        leader.start();
        leader.raft().use(PREFERRED);
        require(cluster.requireHandover(13 * T) == leader, "LeadershipFollowsPriority", "another voter took over");
    }

    private void strike(PartialFault fault, SimulatedReplica victim) {
        victim.trace("! " + fault);
        fault.strike(simulation, victim, random);
    }
}
