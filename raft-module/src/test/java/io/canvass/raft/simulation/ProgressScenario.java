package io.canvass.raft.simulation;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.runtime.Election;

/** A healthy cluster of three or five voters under light load, and the checks of its progress. */
final class ProgressScenario {
    private static final long T = RunOptions.TIMEOUT_NANOS;
    static final RunOptions.Pace PACE =
            new RunOptions.Pace(T / 10, T / 500, T / 500, RunOptions.QUICK_READ_NANOS, T / 1000, T / 4, 5);

    final Simulation simulation;
    final SimulatedReplica first;
    private long epoch;

    ProgressScenario(RandomGenerator random, boolean traced) {
        this(RunOptions.calm(3).with(new RunOptions.Cluster(
                random.nextInt(4) == 0 ? 5 : 3, 0, 0, Set.of(), random.nextInt(4) == 0, Set.of(), true)),
                PACE, random, traced);
    }

    ProgressScenario(RunOptions cluster, RunOptions.Pace pace, RandomGenerator random, boolean traced) {
        RunOptions options = cluster.with(pace).with(Network.Weather.steady(T / 1000));
        simulation = new Simulation(options, random.nextLong(), traced);
        simulation.diskStallLimit(5 * T);
        simulation.startAll();
        simulation.runUntil(() -> simulation.leader() != null, 20 * T);
        load(random);
        simulation.runFor(T + random.nextLong(T));
        first = leader();
        epoch = first.hardState().epoch();
    }

    private void load(RandomGenerator random) {
        SimulatedReplica leader = simulation.leader();
        if (leader != null) {
            simulation.clients().propose(leader, 1);
        }
        simulation.agenda().in(T / 4 + random.nextLong(T / 4), () -> load(random));
    }

    /** A client that waits for each answer, and finds the leader at once. */
    void write(Bytes command, long endNanos) {
        SimulatedReplica to = simulation.leader();
        Runnable again = () -> simulation.agenda().in(T / 10, () -> write(command, endNanos));
        if (simulation.now() < endNanos && to == null) {
            again.run();
        } else if (simulation.now() < endNanos && to != null) {
            to.ask(node -> {
                var _ = node.propose(command).whenComplete((_, _) -> again.run());
            });
        }
    }

    SimulatedReplica leader() {
        require(simulation.leader() != null, "LeadershipFollowsProgress", "there is no leader");
        return Objects.requireNonNull(simulation.leader());
    }

    List<SimulatedReplica> others(SimulatedReplica one) {
        return simulation.replicas().stream().filter(replica -> replica != one).toList();
    }

    /** Requires that another replica leads within this time, and returns it. */
    SimulatedReplica requireHandover(long withinNanos) {
        long elected = simulation.tally().of(Tally.Count.LEADER);
        SimulatedReplica former = leader();
        simulation.runUntil(() -> simulation.tally().of(Tally.Count.LEADER) > elected, withinNanos);
        require(leader() != former, "LeadershipFollowsProgress", former.key().nodeId() + " still leads");
        epoch = leader().hardState().epoch();
        return leader();
    }

    /** Requires that the leader stays for this time, and that none of these replicas calls itself impaired. */
    void requireCalm(long nanos, List<SimulatedReplica> healthy) {
        SimulatedReplica leader = leader();
        for (long end = simulation.now() + nanos; simulation.now() < end; ) {
            simulation.runFor(T / 4);
            require(leader.leads() && leader.hardState().epoch() == epoch, "HandoversDoNoHarm", leader.key().nodeId() + " lost its leadership");
            for (SimulatedReplica replica : healthy) {
                replica.raft().impairment().ifPresent(found -> require(false, "HealthIsTrue", replica.key().nodeId() + " reports " + found));
            }
        }
    }

    /** Requires that a write, and a read on each of these replicas, is about as fast as in a healthy cluster. */
    void requireService(List<SimulatedReplica> healthy) {
        Entry written = simulation.clients().writeThrough(leader());
        List<CompletableFuture<Long>> reads = healthy.stream().map(replica -> replica.raft().readIndex()).toList();
        simulation.settle();
        simulation.runFor(T / 30);
        require(written != null && simulation.clients().isAcknowledged(written.index()), "ServesAgain", "a write is not acknowledged");
        require(reads.stream().allMatch(read -> read.isDone() && !read.isCompletedExceptionally()), "ServesAgain", "a read is not served");
    }

    void requireReported(Election.Cause cause) {
        for (SimulatedReplica replica : simulation.replicas()) {
            List<Election.Cause> causes = replica.raft().elections().stream().map(Election::cause).toList();
            require(causes.contains(cause), "HandoverHasItsReason", replica.key().nodeId() + " lacks " + cause + " among " + causes);
        }
    }

    static void require(boolean holds, String invariant, String otherwise) {
        if (!holds) {
            throw new InvariantViolation(invariant, otherwise);
        }
    }
}
