package io.canvass.raft.simulation;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Pauses in which no node is silent for a whole election timeout while another one listens. The leader must therefore stay, and
 * no node may count as impaired. The input of a paused node queues, and its timers may run before it reads that input.
 */
final class Pauses {
    private static final long T = RunOptions.TIMEOUT_NANOS;

    private final ProgressScenario cluster;
    private final Simulation simulation;
    private final RandomGenerator random;

    Pauses(ProgressScenario cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.simulation = cluster.simulation;
        this.random = random;
    }

    /** The followers pause, and then the leader does while their answers arrive. */
    void inTurn() {
        List<SimulatedReplica> leader = List.of(cluster.first);
        List<SimulatedReplica> followers = cluster.others(cluster.first);
        for (int round = 0; round < 4; round++) {
            pause(followers, random.nextLong(T / 2, 8 * T / 10));
            simulation.runUntil(() -> followers.getFirst().isRunning(), T);
            pause(leader, random.nextLong(T / 2, 6 * T / 10));
            cluster.requireCalm(T + random.nextLong(T), simulation.replicas());
        }
    }

    /** The host of all nodes freezes, also beyond the limits for stalled disks. The nodes resume one after another. */
    void together() {
        for (int round = 0; round < 3; round++) {
            simulation.clients().propose(cluster.first, 1);
            simulation.runFor(random.nextLong(T / 300));
            long nanos = random.nextLong(T, 40 * T);
            simulation.replicas().forEach(replica -> pause(List.of(replica), nanos + random.nextLong(T / 2)));
            cluster.requireCalm(nanos + 2 * T, simulation.replicas());
        }
    }

    /** Each node runs only for a moment at a time, as on a host that is far too small. */
    void allTheTime() {
        long endNanos = simulation.now() + 15 * T;
        simulation.replicas().forEach(replica -> {
            replica.application().useAWholeCore();
            stutter(replica, endNanos);
        });
        cluster.requireCalm(18 * T, simulation.replicas());
    }

    private void stutter(SimulatedReplica replica, long endNanos) {
        if (simulation.now() < endNanos) {
            long nanos = random.nextLong(8 * T / 10);
            pause(List.of(replica), nanos);
            simulation.agenda().in(nanos + T / 15, () -> stutter(replica, endNanos));
        }
    }

    private void pause(List<SimulatedReplica> replicas, long nanos) {
        for (SimulatedReplica replica : replicas) {
            SimulatedProcess process = replica.running().process();
            replica.pause();
            process.stopReading();
            simulation.agenda().in(nanos, replica::resume);
            simulation.agenda().in(random.nextBoolean() ? nanos : nanos + random.nextLong(T / 20), process::readAgain);
        }
    }
}
