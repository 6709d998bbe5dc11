package io.canvass.kv.node.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.canvass.kv.node.cluster.control.VoterHealth;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.ServerFault;

/**
 * Pauses nodes while their inputs queue, so that no node listens to a silent peer for a whole election timeout. The leader must
 * stay, and no node may blame another. All nodes count as sound, so the clients accept no failure and no lost lease.
 */
final class Pauses {
    private static final long T = ClusterRun.ELECTION_TIMEOUT_NANOS;
    /** With the longest time between two heartbeats, T / 3, this is still less than T. */
    private static final long MAX_TURN_NANOS = T * 6 / 10;
    private static final long LOOK_NANOS = T / 10;

    private final NodeCluster cluster;
    private final ClusterRun run;
    private final RandomGenerator random;
    private final Runnable clientChecks;
    private final List<Integer> voters;
    private final int leader;
    private final long epoch;
    private List<Integer> paused = List.of();

    private enum Round {
        FOLLOWERS_THEN_LEADER,
        LEADER_THEN_FOLLOWERS,
        ONE_BY_ONE,
        ALL_TOGETHER
    }

    Pauses(NodeCluster cluster, RandomGenerator random, Runnable clientChecks) {
        this.cluster = cluster;
        this.run = cluster.run;
        this.random = random;
        this.clientChecks = clientChecks;
        voters = IntStream.range(0, run.voters()).boxed().toList();
        leader = run.leader().orElseThrow();
        epoch = cluster.process(leader).orElseThrow().node.replica.leadership().epoch();
    }

    void play() {
        List<Round> rounds = new ArrayList<>(List.of(Round.values()));
        rounds.addAll(List.of(Round.FOLLOWERS_THEN_LEADER, Round.ALL_TOGETHER));
        for (Round round : shuffled(rounds)) {
            run.trace("pauses", round::name);
            cluster.count("pause of " + round);
            play(round);
            pauseOnly(List.of(), random.nextLong(T / 2, 2 * T));
        }
        // Some verdicts take effect only after a delay.
        pauseOnly(List.of(), 2 * T);
    }

    private void play(Round round) {
        List<Integer> followers = voters.stream().filter(voter -> voter != leader).toList();
        switch (round) {
            case FOLLOWERS_THEN_LEADER -> inTurn(List.of(followers, List.of(leader)));
            case LEADER_THEN_FOLLOWERS -> inTurn(List.of(List.of(leader), followers));
            case ONE_BY_ONE -> inTurn(shuffled(voters).stream().map(List::of).toList());
            case ALL_TOGETHER -> {
                pauseOnly(shuffled(voters), random.nextLong(2 * T, 12 * T));
                while (paused.size() > 1) {
                    pauseOnly(paused.subList(1, paused.size()), random.nextLong(T / 20));
                }
            }
        }
    }

    private void inTurn(List<List<Integer>> groups) {
        groups.forEach(group -> pauseOnly(group, random.nextLong(T * 4 / 10, MAX_TURN_NANOS)));
    }

    private <E> List<E> shuffled(List<E> elements) {
        List<E> copy = new ArrayList<>(elements);
        Collections.shuffle(copy, random);
        return copy;
    }

    /** The group pauses before the others resume, so their answers wait in its queues. */
    private void pauseOnly(List<Integer> group, long nanos) {
        group.stream().filter(server -> !paused.contains(server)).forEach(server -> run.strike(server, ServerFault.PAUSED));
        paused.stream().filter(server -> !group.contains(server)).forEach(run::repair);
        paused = group;
        for (long left = nanos; left > 0; left -= LOOK_NANOS) {
            run.runUntil(() -> false, Math.min(left, LOOK_NANOS));
            cluster.processes().stream().filter(process -> !paused.contains(process.number())).forEach(this::check);
            clientChecks.run();
        }
    }

    private void check(NodeProcess process) {
        String name = "n" + process.number();
        var known = process.node.replica.leadership();
        Checks.require(known.epoch() == epoch && known.leader().nodeId().equals("n" + leader), "LeaderStays",
                () -> "n" + leader + " led epoch " + epoch + ", but " + name + " now has " + known);
        Optional<String> fault = process.node.replica.impairment().map(Enum::name).or(process.node.health::notReady);
        Checks.require(fault.isEmpty(), "NodesStay", () -> name + " reports: " + fault.orElseThrow());
        var tolerance = VoterHealth.of(process.settings).tolerance(process.node.replica.status(), Map.of());
        var absent = tolerance.voters().stream().flatMap(id -> tolerance.faultOf(id).stream()).toList();
        Checks.require(absent.isEmpty(), "NobodyIsAbsent", () -> name + " reports: " + absent);
    }
}
