package io.canvass.kv.node.simulation;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.ServerFault;

/**
 * Slows one node by a random degree, at once or gradually. The clients of the others accept no failure, and it must
 * not keep failing its own while it is ready. If all links are slow alike, the leader must stay.
 */
final class Slowness {
    private static final long T = ClusterRun.ELECTION_TIMEOUT_NANOS;
    private static final long LOOK_NANOS = T / 10;
    private static final long LASTS_NANOS = 20 * T;
    /** A leader notices its slowness in about 40 checks, and one without CPU makes one each time that it runs. */
    private static final int CHECKS_UNTIL_HANDOVER = 60;
    private static final int LEAST_BYTES_PER_SECOND = 64_000;

    enum Part {
        DELAY,
        /** Little bandwidth, and downloads that fill a long queue. */
        QUEUE,
        DELAY_AND_QUEUE,
        DISK,
        CPU,
        ALL_LINKS
    }

    private final NodeCluster cluster;
    private final ClusterRun run;
    private final RandomGenerator random;
    private final Runnable clientChecks;
    private final Part part;
    private final int leader;
    private final long epoch;
    private final List<Integer> victims;
    /** The longest round trip, sync or wait for the CPU. */
    private final long worstNanos;
    private final long rampNanos;
    private final long begunNanos;

    Slowness(NodeCluster cluster, Part part, RandomGenerator random, Runnable clientChecks) {
        this.cluster = cluster;
        this.run = cluster.run;
        this.random = random;
        this.clientChecks = clientChecks;
        this.part = part;
        leader = run.leader().orElseThrow();
        epoch = epochOf(leader);
        worstNanos = random.nextLong(random.nextBoolean() ? 5 * T : 2 * T);
        begunNanos = run.now();
        if (part == Part.ALL_LINKS) {
            victims = IntStream.range(0, run.voters()).boxed().toList();
            // A sudden delay is a silence, which rightly ends a leadership.
            rampNanos = 2 * worstNanos + random.nextLong(1, 5 * T);
        } else {
            victims = List.of(random.nextInt(4) == 0 ? (leader + 1) % run.voters() : leader);
            rampNanos = random.nextInt(4) == 0 ? 1 : random.nextLong(1, 12 * T);
        }
    }

    void play() {
        run.trace("slowness", () -> part + " of " + victims + " grows to " + worstNanos / 1_000_000 + " ms in "
                + rampNanos / 1_000_000 + " ms, and n" + leader + " leads");
        cluster.count("slow " + part);
        if (part != Part.ALL_LINKS || worstNanos > 3 * T / 2) {
            victims.forEach(cluster::declareUnsound);
        }
        victims.forEach(this::slowLinks);
        int victim = victims.getFirst();
        while (run.now() < begunNanos + rampNanos + lastsNanos()
                || cluster.beganFailingAfter(victim, run.now() - LASTS_NANOS)) {
            if (part == Part.DISK) {
                run.everySyncTakes(victim, 1 + degreeNanos());
            } else if (part == Part.CPU) {
                run.strike(victim, ServerFault.PAUSED);
                long waitNanos = degreeNanos();
                pass(waitNanos);
                cluster.starvedNanos[victim] += waitNanos;
                run.repair(victim);
            }
            pass(random.nextLong(LOOK_NANOS / 10, LOOK_NANOS));
            if (part == Part.ALL_LINKS) {
                Checks.require(leads(), "LeaderStays", () -> "all links are alike, but n" + leader + " was replaced");
            } else {
                cluster.observeReadiness(victim);
            }
        }
        if (part != Part.ALL_LINKS && victim == leader && worstNanos > T / 2) {
            Checks.require(!leads(), "SlowLeaderGoes", () -> "n" + leader + " still leads");
        } else if (victim != leader) {
            Checks.require(leads(), "LeaderStays", () -> "a slow follower has replaced n" + leader);
        }
        victims.forEach(run::repair);
    }

    private long lastsNanos() {
        boolean starvedLeader = part == Part.CPU && victims.contains(leader) && leads();
        return Math.max(LASTS_NANOS, starvedLeader ? CHECKS_UNTIL_HANDOVER * (worstNanos + LOOK_NANOS) : 0);
    }

    private void slowLinks(int server) {
        switch (part) {
            case DELAY -> run.delayLinks(server, () -> degreeNanos() / 2);
            case QUEUE -> congest(server, 2);
            case DELAY_AND_QUEUE -> {
                run.delayLinks(server, () -> degreeNanos() / 4);
                congest(server, 4);
            }
            // Both ends add their delay.
            case ALL_LINKS -> run.delayLinks(server, () -> degreeNanos() / 4);
            case DISK, CPU -> {}
        }
    }

    /** As with TCP, the downloads fill the queue, back off to a half, and fill it again. */
    private void congest(int server, int divisor) {
        long cycleNanos = random.nextLong(2 * T, 10 * T);
        run.congestLinks(server, LEAST_BYTES_PER_SECOND << random.nextInt(6), () -> {
            double filled = 0.5 + 0.5 * (run.now() % cycleNanos) / cycleNanos;
            return (long) (filled * degreeNanos() / divisor);
        });
    }

    private long degreeNanos() {
        return (long) (worstNanos * Math.min(1, (double) (run.now() - begunNanos) / rampNanos));
    }

    private boolean leads() {
        return run.leader().orElse(-1) == leader && epochOf(leader) == epoch;
    }

    private long epochOf(int server) {
        return cluster.process(server).orElseThrow().node.replica.leadership().epoch();
    }

    private void pass(long nanos) {
        run.runUntil(() -> false, nanos);
        clientChecks.run();
    }
}
