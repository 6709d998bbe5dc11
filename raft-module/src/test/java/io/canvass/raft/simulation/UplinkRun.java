package io.canvass.raft.simulation;

import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.CoreStatus;
import io.canvass.raft.runtime.Election;

import static io.canvass.raft.simulation.ProgressScenario.require;

/** One seeded run on a random {@link Topology}, whose uplinks have a queue and loss. Safety is checked too. */
final class UplinkRun {
    enum Load {
        LIGHT,
        /** Writes at a fixed rate that every healthy link carries. */
        STEADY,
        /** Clients that each wait for their answer, and fill the link. */
        WRITES,
        SNAPSHOT,
        BACKUP,
        DOWNLOAD,
        /** Writes that fill the link, a snapshot, and a backup or download. */
        ALL
    }

    /** What makes the leader much worse than another voter. */
    enum Defect {
        NONE,
        DELAYED,
        CONGESTED,
        /** Where no majority is outside the leader's region, these two strike only its host. */
        REGION_DELAYED,
        REGION_CONGESTED,
        LOSSY,
        SLOW_DISK,
        STARVED
    }

    /** This many consecutive seeds cover each defect under each load. */
    static final int KINDS = Load.values().length * Defect.values().length;

    private static final long T = RunOptions.TIMEOUT_NANOS;
    private static final long MBIT = 125_000;
    private static final int KEPT_ENTRIES = 100;
    /** Several copies of a snapshot are in memory. */
    private static final long MOST_STATE_BYTES = 40 << 20;
    /** Filling a faster link would take the simulator too long. */
    private static final long MOST_FILLED_BYTES_PER_SECOND = 30 * MBIT;

    private final SplittableRandom random;
    private final Load load;
    private final boolean sendsSnapshot;
    private final Defect defect;
    private final Uplink.Shape shape;
    private final Topology topology;
    private final long delayNanos;
    private final ProgressScenario cluster;
    private final Simulation simulation;
    private final SimulatedReplica leader;
    private final SimulatedReplica joiner;

    private UplinkRun(long seed, int appendBytes) {
        random = new SplittableRandom(seed);
        load = Load.values()[Math.floorMod(seed, Load.values().length)];
        sendsSnapshot = load == Load.SNAPSHOT || load == Load.ALL;
        defect = Defect.values()[Math.floorMod(seed, KINDS) / Load.values().length];
        // A queue and a retransmission that add up to an election timeout are a silence, which ends a leadership.
        boolean lossy = random.nextInt(3) == 0;
        shape = new Uplink.Shape(
                between(8 * MBIT, random.nextInt(3) == 0 ? 1000 * MBIT : MOST_FILLED_BYTES_PER_SECOND),
                between(T / 30, lossy ? T / 5 : 4 * T / 5),
                lossy ? random.nextDouble(0.01) : 0);
        RunOptions options = RunOptions.calm(3)
                .with(new RunOptions.Cluster(
                        random.nextBoolean() ? 5 : 3, 1 + random.nextInt(2), 0, Set.of(), false, Set.of(), true))
                .with(new RunOptions.Bounds(64 << 20, appendBytes, 64 << 20, 1000, KEPT_ENTRIES));
        cluster = new ProgressScenario(options, ProgressScenario.PACE.withSteadyLoad(), random.split(), false);
        simulation = cluster.simulation;
        leader = cluster.first;
        joiner = simulation.replicas().getLast();
        Topology drawn = Topology.draw(random, options, leader.number(), shape);
        // No voter is much better than the leader if all need the uplink that its load fills.
        topology = defect == Defect.NONE || drawn.canDoWithoutRegionOf(leader.number()) ? drawn : drawn.unshared();
        delayNanos = between(T / 20 + 4 * topology.longestRoundTripNanos(), 5 * T / 2);
    }

    static void run(long seed) {
        run(new UplinkRun(seed, 1 << 20), seed, UplinkRun::play);
    }

    /** Gives a follower the defect, and crashes the leader if the table of links says that it may fail. */
    static void runWithACrash(long seed) {
        run(new UplinkRun(seed, 1 << 20), seed, UplinkRun::playWithACrash);
    }

    /** A member cannot keep up with the writes, or is away. The state is small. */
    static void runWithASlowMember(long seed) {
        run(new UplinkRun(seed, 32 << 10), seed, UplinkRun::playWithASlowMember);
    }

    private static void run(UplinkRun run, long seed, Consumer<UplinkRun> play) {
        try {
            play.accept(run);
        } catch (InvariantViolation violation) {
            throw new AssertionError("The uplink run of seed " + seed + " failed: " + violation.getMessage() + " ("
                    + run + ")", violation);
        } finally {
            run.simulation.end();
        }
    }

    private void play() {
        beginTheLoad();
        if (defect == Defect.NONE) {
            requireThatTheLeaderStays();
            return;
        }
        cluster.requireCalm(between(T, 15 * T), List.of());
        List<SimulatedReplica> victims = strike(leader);
        simulation.runUntil(() -> simulation.leader() != null && simulation.leader() != leader, allowedNanos());
        require(cluster.leader() != leader, "LeadershipFollowsProgress", "the worse host still leads");
        require(!victims.contains(cluster.leader()), "SuccessorIsBetter", "a neighbour has taken over");
    }

    /**
     * The times that docs/design/progress.md states. A delay needs up to 5 T to grow. Under load, a pause may just have
     * found the link good, and the next must wait for what is in flight. A delay of only some packets can escape one.
     */
    private long allowedNanos() {
        boolean light = load == Load.LIGHT || load == Load.STEADY;
        return switch (defect) {
            case NONE, SLOW_DISK -> 20 * T;
            case DELAYED, REGION_DELAYED -> light ? 20 * T : 60 * T;
            // Even steady writes fill its share. Followers hear a resigned leader until its old heartbeats have passed.
            case CONGESTED, REGION_CONGESTED -> load == Load.LIGHT ? 60 * T : 120 * T;
            case LOSSY, STARVED -> load == Load.LIGHT ? 20 * T : 240 * T;
        };
    }

    private void playWithACrash() {
        beginTheLoad();
        List<SimulatedReplica> others = cluster.others(leader).subList(0, simulation.options().voters() - 1);
        others.stream().limit(others.size() / 2).forEach(host -> strike(List.of(host)));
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

    /** The leader's disk has space for the writes of a minute. A snapshot would take the member a few seconds. */
    private void playWithASlowMember() {
        int perSecond = 25;
        int bytes = 4000;
        SimulatedReplica member = random.nextBoolean() ? joiner : cluster.others(leader).getFirst();
        long carried = between(perSecond * bytes / 3, 3 * perSecond * bytes / 4);
        simulation.stateBytes(carried * between(2, 6));
        topology.build(simulation);
        simulation.links().downlink(member, new Uplink.Shape(carried, T / 30, 0));
        writeSteadily(command(bytes), T / perSecond);
        int awayFrom = random.nextInt(3) == 0 ? random.nextInt(60) : -1;
        for (int second = 0; second < 120; second++) {
            if (second == awayFrom) {
                member.crash();
            }
            cluster.requireCalm(T, List.of());
            CoreStatus status = leader.core().status();
            long entries = status.end().index() - status.logBase();
            require(entries < 60L * perSecond, "DiskStaysFree", "the leader keeps " + entries + " entries");
        }
    }

    private void beginTheLoad() {
        simulation.links().carryLargeProbes();
        if (sendsSnapshot) {
            leaveTheJoinerBehind();
        }
        topology.build(simulation);
        if (sendsSnapshot) {
            joiner.start();
        }
        long filled = Math.min(shape.bytesPerSecond(), MOST_FILLED_BYTES_PER_SECOND);
        int servers = simulation.options().servers();
        if (load == Load.STEADY) {
            writeSteadily(command(between(1000, filled / 60 / servers)), T / 20);
        }
        if (load == Load.WRITES || load == Load.ALL) {
            // All writes that wait take the link up to two election timeouts.
            int writers = 2 + random.nextInt(15);
            Bytes command = command(filled * between(T / 4, 2 * T) / T / (servers + 1) / writers);
            for (int writer = 0; writer < writers; writer++) {
                cluster.write(command, simulation.now() + 250 * T);
            }
        }
        if (load == Load.BACKUP || load == Load.DOWNLOAD || load == Load.ALL) {
            // It would fill an idle link for 15 to 40 election timeouts.
            long bytes = shape.bytesPerSecond() * between(15 * T, 40 * T) / T;
            Uplink uplink = simulation.links().wayOut(leader);
            if (load == Load.BACKUP || (load == Load.ALL && random.nextBoolean())) {
                leader.application().backUp(bytes, uplink, leader.raft());
            } else {
                leader.application().serveDownload(bytes, uplink, leader.raft());
            }
        }
    }

    private static Bytes command(long bytes) {
        return Registers.KIND.write("large", "x".repeat((int) Math.min(1 << 19, bytes)));
    }

    private void leaveTheJoinerBehind() {
        joiner.crash();
        for (int write = 0; write < 3 * KEPT_ENTRIES; write++) {
            simulation.clients().propose(leader, 1);
            simulation.runFor(T / 100);
        }
        cluster.requireCalm(2 * T, List.of());
        simulation.stateBytes(Math.min(MOST_STATE_BYTES, 20 * shape.bytesPerSecond()));
    }

    private void writeSteadily(Bytes command, long everyNanos) {
        SimulatedReplica to = simulation.leader();
        if (to != null) {
            to.ask(node -> {
                var _ = node.propose(command);
            });
        }
        simulation.agenda().in(everyNanos, () -> writeSteadily(command, everyNanos));
    }

    private void requireThatTheLeaderStays() {
        cluster.requireCalm(50 * T, List.of());
        long end = simulation.now() + 200 * T;
        while ((sendsSnapshot && simulation.tally().of(Tally.Count.SNAPSHOT_INSTALLED) == 0)
                || leader.application().hasTransfer()) {
            require(simulation.now() < end, "TransfersEnd", "a snapshot, backup or download does not end");
            cluster.requireCalm(T, List.of());
        }
    }

    /** Returns the hosts that have the defect. */
    private List<SimulatedReplica> strike(SimulatedReplica host) {
        boolean region = (defect == Defect.REGION_DELAYED || defect == Defect.REGION_CONGESTED)
                && topology.canDoWithoutRegionOf(host.number());
        List<SimulatedReplica> victims = region ? topology.neighbours(simulation, host) : List.of(host);
        strike(victims);
        return victims;
    }

    private void strike(List<SimulatedReplica> victims) {
        Links links = simulation.links();
        switch (defect) {
            case CONGESTED, REGION_CONGESTED -> {
                // With a larger share, the simulator would be slow.
                long rate = Math.min(shape.bytesPerSecond(), MOST_FILLED_BYTES_PER_SECOND);
                long queueNanos = between(T / 5 + 4 * topology.longestRoundTripNanos(), 4 * T / 5);
                Uplink uplink = links.uplink(victims, shape);
                if (load == Load.LIGHT && random.nextBoolean()) {
                    // A link that is only narrow counts if it cannot even carry the heartbeats.
                    uplink.reshape(new Uplink.Shape(between(2000, 6000), queueNanos, shape.loss()));
                } else {
                    uplink.reshape(new Uplink.Shape(rate, queueNanos, shape.loss()));
                    uplink.congest((int) between(40, 100));
                }
            }
            case DELAYED, REGION_DELAYED -> {
                long begun = simulation.now();
                links.distance((one, other) -> victims.contains(one) == victims.contains(other)
                        ? 0
                        : Math.min(delayNanos / 2, (simulation.now() - begun) / 4));
            }
            case LOSSY -> links.uplink(victims, shape).reshape(
                    new Uplink.Shape(shape.bytesPerSecond(), shape.queueNanos(), random.nextDouble(0.3, 0.5)));
            case SLOW_DISK -> victims.getFirst().disk().everySyncTakes(Math.min(2 * T, 2 * delayNanos));
            // Waits for the CPU alone are not much worse than the way to another region.
            case STARVED -> {
                PartialFault.STARVED.strike(simulation, victims.getFirst(), random);
                if (topology.longestRoundTripNanos() > 0) {
                    victims.getFirst().application().applyOneEntryIn(T / 50 + 3 * topology.longestRoundTripNanos());
                }
            }
            case NONE -> {}
        }
    }

    /** Each order of magnitude is equally likely. */
    private long between(long least, long most) {
        return (long) (least * Math.pow((double) most / least, random.nextDouble()));
    }

    @Override
    public String toString() {
        return "load " + load + ", defect " + defect + ", delay " + delayNanos / 1_000_000 + " ms, n" + leader.number()
                + " led, " + topology + ", at " + simulation.now() / T + " T, after "
                + (leader.isUp() ? leader.raft().elections().stream().map(Election::cause).toList() : "its crash");
    }
}
