package io.canvass.raft.simulation;

import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

import io.canvass.raft.core.Bytes;

import static io.canvass.raft.simulation.ProgressScenario.require;

/** One seeded run on hosts whose uplinks have a bandwidth, a queue and loss. All checks of safety run too. */
final class UplinkRun {
    enum Load {
        SNAPSHOT,
        WRITES,
        BOTH,
        LIGHT
    }

    /** What makes the leader's host much worse than the others. */
    enum Defect {
        NONE,
        NARROW,
        CONGESTED,
        DELAYED,
        LOSSY,
        SLOW_DISK
    }

    /** This many consecutive seeds cover each defect under each load. */
    static final int KINDS = Load.values().length * Defect.values().length;

    private static final long T = RunOptions.TIMEOUT_NANOS;
    private static final long MBIT = 125_000;
    private static final int KEPT_ENTRIES = 100;
    /** Several copies of a snapshot are in memory. */
    private static final long MOST_STATE_BYTES = 40 << 20;

    private final SplittableRandom random;
    private final Load load;
    private final boolean sendsSnapshot;
    private final Defect defect;
    private final Uplink.Shape shape;
    private final long delayNanos;
    private final ProgressScenario cluster;
    private final Simulation simulation;
    private final SimulatedReplica leader;
    private final SimulatedReplica joiner;

    private UplinkRun(long seed) {
        random = new SplittableRandom(seed);
        load = Load.values()[Math.floorMod(seed, Load.values().length)];
        sendsSnapshot = load == Load.SNAPSHOT || load == Load.BOTH;
        defect = Defect.values()[Math.floorMod(seed, KINDS) / Load.values().length];
        // A queue and a retransmission that add up to an election timeout are a silence, which ends a leadership.
        boolean lossy = random.nextInt(3) == 0;
        shape = new Uplink.Shape(
                between(8 * MBIT, (load == Load.WRITES || load == Load.LIGHT ? 100 : 25) * MBIT),
                between(T / 30, lossy ? T / 5 : 4 * T / 5),
                lossy ? random.nextDouble(0.01) : 0);
        delayNanos = between(T / 20, T);
        RunOptions options = RunOptions.calm(3)
                .with(new RunOptions.Cluster(random.nextInt(4) == 0 ? 5 : 3, 1, 0, Set.of(), false, Set.of(), true))
                .with(new RunOptions.Bounds(64 << 20, 1 << 20, 64 << 20, 1000, KEPT_ENTRIES));
        cluster = new ProgressScenario(options, ProgressScenario.PACE.withSteadyLoad(), random.split(), false);
        simulation = cluster.simulation;
        leader = cluster.first;
        joiner = simulation.replicas().getLast();
    }

    static void run(long seed) {
        run(seed, run -> run.play(0));
    }

    /** The leader also uploads a backup, which would fill an idle link for 15 to 30 election timeouts. */
    static void runWithABackup(long seed) {
        run(seed, run -> run.play(run.between(15 * T, 30 * T)));
    }

    /** Gives a follower the defect, and crashes the leader if the table of links says that it may fail. */
    static void runWithACrash(long seed) {
        run(seed, UplinkRun::playWithACrash);
    }

    private static void run(long seed, Consumer<UplinkRun> play) {
        UplinkRun run = new UplinkRun(seed);
        try {
            play.accept(run);
        } catch (InvariantViolation violation) {
            throw new AssertionError("The uplink run of seed " + seed + " failed: " + violation.getMessage() + " ("
                    + run + ")", violation);
        } finally {
            run.simulation.end();
        }
    }

    private void play(long backupNanos) {
        beginTheLoad();
        if (backupNanos > 0) {
            long bytes = shape.bytesPerSecond() * backupNanos / T;
            leader.application().backUp(bytes, simulation.links().uplink(leader, shape));
        }
        if (defect == Defect.NONE) {
            cluster.requireCalm(backupNanos, List.of());
            requireThatTheLeaderStays();
        } else {
            cluster.requireCalm(between(T, 3 * T), List.of());
            strike(leader);
            // The followers' probes wait for their echoes, so they show at most half of what a link carries.
            simulation.runUntil(
                    () -> simulation.leader() != null && simulation.leader() != leader, 30 * T + 5 * backupNanos);
            require(cluster.leader() != leader, "LeadershipFollowsProgress", "the worse host still leads");
        }
    }

    private void playWithACrash() {
        beginTheLoad();
        List<SimulatedReplica> others = cluster.others(leader).subList(0, simulation.options().voters() - 1);
        others.stream().limit(others.size() / 2).forEach(this::strike);
        simulation.runFor(between(12 * T, 16 * T));
        var links = leader.raft().links().without(leader.key().nodeId());
        boolean mayFail = others.stream().anyMatch(voter -> links.hasDirectMajority(voter.key().nodeId()));
        require(mayFail || defect != Defect.NONE, "ToleranceIsTrue", "the load alone has lowered the tolerance");
        if (mayFail) {
            leader.crash();
            require(simulation.runUntil(() -> simulation.leader() != null, 20 * T), "ToleranceIsTrue",
                    "the others elect no leader");
        }
    }

    private void beginTheLoad() {
        simulation.links().carryLargeProbes();
        if (sendsSnapshot) {
            leaveTheJoinerBehind();
        }
        simulation.replicas().forEach(replica -> simulation.links().uplink(replica, shape));
        if (sendsSnapshot) {
            joiner.start();
        }
        long writesEnd = simulation.now() + 45 * T;
        if (load == Load.WRITES || load == Load.BOTH) {
            // All writes that wait take the link up to two election timeouts.
            int writers = 2 + random.nextInt(15);
            // A delay is not much worse if the writes fill the link regardless, because they wait as long anywhere.
            long nanos = defect == Defect.DELAYED ? delayNanos / 4 : between(T / 2, 2 * T);
            long bytes = shape.bytesPerSecond() * nanos / T / simulation.options().voters();
            Bytes command = Registers.KIND.write("large", "x".repeat((int) Math.min(1 << 19, bytes / writers)));
            for (int writer = 0; writer < writers; writer++) {
                write(command, writesEnd);
            }
        }
    }

    private void leaveTheJoinerBehind() {
        joiner.crash();
        for (int write = 0; write < 3 * KEPT_ENTRIES; write++) {
            simulation.clients().propose(leader, 1);
            simulation.runFor(T / 100);
        }
        cluster.requireCalm(12 * T, List.of());
        simulation.stateBytes(MOST_STATE_BYTES);
    }

    /** A client that waits for each answer, and finds the leader at once. */
    private void write(Bytes command, long endNanos) {
        SimulatedReplica to = simulation.leader();
        Runnable again = () -> simulation.agenda().in(T / 100, () -> write(command, endNanos));
        if (simulation.now() < endNanos && to == null) {
            again.run();
        } else if (simulation.now() < endNanos && to != null) {
            to.ask(node -> {
                var _ = node.propose(command).whenComplete((_, _) -> again.run());
            });
        }
    }

    private void requireThatTheLeaderStays() {
        cluster.requireCalm(45 * T, List.of());
        if (sendsSnapshot) {
            long end = simulation.now() + 2 * MOST_STATE_BYTES * T / shape.bytesPerSecond();
            while (simulation.tally().of(Tally.Count.SNAPSHOT_INSTALLED) == 0) {
                require(simulation.now() < end, "SnapshotsEnd", "the snapshot is not installed");
                cluster.requireCalm(T, List.of());
            }
        }
    }

    private void strike(SimulatedReplica victim) {
        Uplink uplink = simulation.links().uplink(victim, shape);
        switch (defect) {
            // A narrow link harms only if the load fills it.
            case NARROW -> uplink.reshape(new Uplink.Shape(
                    load == Load.LIGHT ? between(2000, 6000) : shape.bytesPerSecond() / between(12, 30),
                    between(T / 5, 4 * T / 5), shape.loss()));
            case CONGESTED -> {
                uplink.reshape(new Uplink.Shape(shape.bytesPerSecond(), between(T / 5, 4 * T / 5), shape.loss()));
                uplink.congest((int) between(40, 100));
            }
            case DELAYED -> {
                long begun = simulation.now();
                simulation.links().delay(victim, () -> Math.min(delayNanos, (simulation.now() - begun) / 4));
            }
            case LOSSY -> uplink.reshape(
                    new Uplink.Shape(shape.bytesPerSecond(), shape.queueNanos(), random.nextDouble(0.3, 0.5)));
            case SLOW_DISK -> victim.disk().everySyncTakes(between(T / 10, 2 * T));
            case NONE -> {}
        }
    }

    /** Each order of magnitude is equally likely. */
    private long between(long least, long most) {
        return (long) (least * Math.pow((double) most / least, random.nextDouble()));
    }

    @Override
    public String toString() {
        return "load " + load + ", defect " + defect + ", " + simulation.options().voters() + " voters, " + shape
                + ", at " + simulation.now() / T + " T";
    }
}
