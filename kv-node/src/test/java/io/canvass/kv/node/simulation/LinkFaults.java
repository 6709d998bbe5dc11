package io.canvass.kv.node.simulation;

import java.util.Arrays;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.ServerFault;

/** Breaks random sets of links between the voters, and checks who leads and serves once they stop changing. */
final class LinkFaults {
    private static final long T = ClusterRun.ELECTION_TIMEOUT_NANOS;

    private final NodeCluster cluster;
    private final ClusterRun run;
    private final RandomGenerator random;
    private final Runnable clientChecks;
    private final int firstLeader;
    private final long firstEpoch;
    /** Whether one voter cannot dial another. */
    private final boolean[][] broken;
    /** The voters that have never lost their link with the first leader, including itself. */
    private final BitSet loyal = new BitSet();

    LinkFaults(NodeCluster cluster, RandomGenerator random, Runnable clientChecks) {
        this.cluster = cluster;
        this.run = cluster.run;
        this.random = random;
        this.clientChecks = clientChecks;
        firstLeader = run.leader().orElseThrow();
        firstEpoch = replica(firstLeader).leadership().epoch();
        broken = new boolean[run.voters()][run.voters()];
        loyal.set(0, run.voters());
    }

    void play() {
        breakOtherLinks();
        // One change fails no request on a node that keeps a way to a leader that stays.
        voters().filter(voter -> !mustStay() || !reaches(voter, firstLeader)).forEach(cluster::declareUnsound);
        for (int changes = Math.max(0, random.nextInt(-2, 4)); changes > 0; changes--) {
            voters().forEach(cluster::declareUnsound);
            pass(random.nextLong(6 * T));
            if (random.nextInt(3) == 0) {
                restart(random.nextInt(run.voters()));
            }
            breakOtherLinks();
        }
        pass(15 * T);
        checkSettled();
        pass(11 * T);
        checkSettled();
        run.repair(0);
        for (int seconds = 0; hasDetours(); seconds++) {
            Checks.require(seconds < 30, "DetoursEnd", () -> "a detour outlasts the repair of its link");
            pass(T);
        }
        checkLeaderStays();
    }

    private void restart(int voter) {
        loyal.clear(voter);
        run.strike(voter, ServerFault.KILLED);
        pass(random.nextLong(3 * T));
        run.repair(voter);
    }

    private void breakOtherLinks() {
        run.repair(0);
        Stream.of(broken).forEach(row -> Arrays.fill(row, false));
        double share = random.nextDouble(0.2, 0.7);
        int hub = random.nextBoolean() ? random.nextInt(run.voters()) : -1;
        voters().forEach(one -> voters().filter(other -> one < other && one != hub && other != hub)
                .filter(_ -> random.nextDouble() < (hub < 0 ? share : share + 0.5))
                .forEach(other -> breakLink(one, other)));
        voters().filter(voter -> !isDirect(voter, firstLeader)).forEach(loyal::clear);
        run.trace("links", () -> "are broken: " + Arrays.deepToString(broken));
    }

    private void breakLink(int one, int other) {
        int kind = random.nextInt(6);
        broken[one][other] = kind != 0;
        broken[other][one] = kind != 1;
        if (kind > 2) {
            run.cut(one, other);
            return;
        }
        if (broken[one][other]) {
            run.reject(one, other);
        }
        if (broken[other][one]) {
            run.reject(other, one);
        }
    }

    private void checkSettled() {
        checkLeaderStays();
        boolean electable = voters().anyMatch(one -> isMajority(voters().filter(to -> isDirect(one, to)).count()));
        Checks.require(run.leader().isPresent() || !electable, "MajorityElects",
                () -> "there is no leader, although a voter reaches a majority");
        if (hasDetours()) {
            cluster.count("settled with a detour");
        }
        if (electable) {
            voters().filter(voter -> reaches(voter, run.leader().orElseThrow())).forEach(voter -> {
                Checks.require(cluster.isReady(voter), "DetoursServe", () -> "n" + voter + " is not ready");
                if (!cluster.isSound(voter)) {
                    cluster.declareSound(voter);
                }
            });
        }
    }

    private void checkLeaderStays() {
        Checks.require(!mustStay() || (replica(firstLeader).leadership().here()
                        && replica(firstLeader).leadership().epoch() == firstEpoch),
                "LeaderStays", () -> "n" + firstLeader + " was replaced, although it kept a direct majority");
    }

    private boolean mustStay() {
        return loyal.get(firstLeader) && isMajority(loyal.cardinality());
    }

    private boolean isMajority(long count) {
        return count > run.voters() / 2;
    }

    private boolean isDirect(int one, int other) {
        return !broken[one][other] && !broken[other][one];
    }

    private boolean reaches(int one, int other) {
        return voters().anyMatch(relay -> isDirect(one, relay) && isDirect(relay, other));
    }

    private boolean hasDetours() {
        return voters().anyMatch(voter -> !replica(voter).relays().isEmpty());
    }

    private RaftAccess replica(int voter) {
        return cluster.process(voter).orElseThrow().node.replica;
    }

    private IntStream voters() {
        return IntStream.range(0, run.voters());
    }

    private void pass(long nanos) {
        for (long left = nanos; left > 0; left -= T / 10) {
            run.runUntil(() -> false, Math.min(left, T / 10));
            clientChecks.run();
        }
    }
}
