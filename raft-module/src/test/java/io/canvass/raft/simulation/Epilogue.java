package io.canvass.raft.simulation;

import java.util.List;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import org.jspecify.annotations.Nullable;

/**
 * The final phase of a run, after the cluster has recovered. It checks that a false alarm causes no election. It
 * then ends the leader's process or its machine, and measures the failover. It isolates a candidate and checks that its
 * return costs exactly one election. The {@link AimedFaults} run last.
 */
final class Epilogue {
    private static final long T = RunOptions.TIMEOUT_NANOS;
    private static final long BOUND_NANOS = 20 * T;
    private static final long STEP_NANOS = T / 50;

    private final Simulation simulation;
    private final RandomGenerator random;
    private boolean killed;
    private int voters;
    private long writtenNanos;
    private long candidacies;
    private long elections;

    Epilogue(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
    }

    /** Whether only the leader's process ended, and no follower had to keep a lease promise. */
    boolean couldActOnEvidence() {
        return killed && !simulation.options().cluster().leaseReads();
    }

    /** The number of voters when the leader crashed. */
    int voters() {
        return voters;
    }

    /** The time from the leader's crash to the next acknowledged write; 0 if not measured. */
    long writtenNanos() {
        return writtenNanos;
    }

    /** The number of elections won after the isolated candidate returned; 0 if not measured. */
    long elections() {
        return elections;
    }

    /** The number of campaigns after the isolated candidate returned. */
    long candidacies() {
        return candidacies;
    }

    void play() {
        if (steady() == null || spare() < 1 || !simulation.options().cluster().oldPeers().isEmpty()) {
            return;
        }
        falseAlarm();
        leaderDies();
        if (live().size() >= 3) {
            leftOverEpoch();
            simulation.network().mendAll();
            SimulatedReplica leader = steady();
            if (leader != null && spare() >= 1) {
                new AimedFaults(simulation, random, leader).strike();
            }
        }
    }

    /** The number of voters that can fail without losing the majority. */
    private long spare() {
        SimulatedReplica leader = simulation.leader();
        return leader == null ? 0 : live().size() - (long) leader.core().configuration().majority();
    }

    private List<SimulatedReplica> live() {
        SimulatedReplica leader = simulation.leader();
        return leader == null
                ? List.of()
                : simulation.votersOf(leader.core().configuration()).stream()
                        .filter(SimulatedReplica::isUp)
                        .toList();
    }

    /** Returns the leader once all replicas have followed it for a while. */
    private @Nullable SimulatedReplica steady() {
        long until = simulation.now() + BOUND_NANOS;
        if (!simulation.runUntil(this::allFollowOne, until - simulation.now())) {
            throw new InvariantViolation("HealsInTime", "no stable leader in a healthy cluster");
        }
        simulation.runFor(3 * T);
        return simulation.leader();
    }

    private boolean allFollowOne() {
        SimulatedReplica leader = simulation.leader();
        return leader != null
                && live().stream().allMatch(replica -> replica == leader
                        || (replica.core().role() instanceof Role.Follower follower
                                && follower.leader().matches(leader.key())
                                && follower.heardFromLeader()));
    }

    /** Breaks or refuses connections to the leader in a way that leaves a majority without evidence. */
    private void falseAlarm() {
        SimulatedReplica leader = simulation.leader();
        if (leader == null) {
            return;
        }
        long epoch = leader.core().hardState().epoch();
        List<SimulatedReplica> followers = live().stream().filter(replica -> replica != leader).toList();
        switch (random.nextInt(3)) {
            case 0 -> FalseAlarms.allConnectionsReset(simulation);
            case 1 -> FalseAlarms.someAddressesRefuse(simulation, leader, T, random);
            default -> FalseAlarms.firewallRejects(simulation, followers.get(random.nextInt(followers.size())), leader, T);
        }
        simulation.runFor(2 * T);
        if (!leader.leads() || leader.core().hardState().epoch() != epoch) {
            throw new InvariantViolation("FalseAlarmsAreHarmless", "broken connections deposed " + leader.key());
        }
    }

    private void leaderDies() {
        SimulatedReplica dead = simulation.leader();
        if (dead == null) {
            throw new InvariantViolation("StableLeadership", "the leader of a healthy cluster lost leadership");
        }
        // Crash the leader at a random point between two heartbeats.
        simulation.runFor(random.nextLong(T));
        voters = dead.core().configuration().voters().size();
        killed = random.nextBoolean();
        if (killed) {
            dead.kill();
        } else {
            dead.crash();
        }
        long died = simulation.now();
        Entry written = null;
        SimulatedReplica through = null;
        while (written == null || !simulation.clients().isAcknowledged(written.index())) {
            if (simulation.now() > died + BOUND_NANOS) {
                throw new InvariantViolation("HealsInTime", "no leader after the death of " + dead.key().nodeId());
            }
            SimulatedReplica leader = simulation.leader();
            if (leader != null) {
                if (written == null || leader != through || !leader.memory().contains(written)) {
                    through = leader;
                    written = simulation.clients().writeThrough(leader);
                }
            }
            simulation.runFor(STEP_NANOS);
        }
        writtenNanos = simulation.now() - died;
        dead.start();
    }

    private void leftOverEpoch() {
        SimulatedReplica leader = steady();
        SimulatedReplica gone = leader == null ? null : cutOffWhileCandidate(leader);
        if (leader == null || gone == null) {
            return;
        }
        long epoch = leader.core().hardState().epoch();
        simulation.runFor(4 * T);
        if (!leader.leads() || leader.core().hardState().epoch() != epoch) {
            throw new InvariantViolation("StableLeadership", "an isolated server deposed " + leader.key());
        }
        long ledBefore = simulation.tally().of(Tally.Count.LEADER);
        long campaignsBefore = campaigns();
        simulation.network().mendAll();
        simulation.runFor(T);
        steady();
        simulation.runFor(3 * T);
        elections = simulation.tally().of(Tally.Count.LEADER) - ledBefore;
        candidacies = campaigns() - campaignsBefore;
        // Split votes are allowed. But each election needs its own campaign, and the last leader must be stable.
        if (elections < 1 || elections > candidacies || (candidacies == 1 && elections != 1)
                || candidacies > simulation.options().servers()) {
            throw new InvariantViolation("LeftOverEpochCostsOneElection", "the epoch of " + gone.key().nodeId() + " cost "
                    + candidacies + " campaigns and " + elections + " elections");
        }
    }

    private long campaigns() {
        return simulation.tally().of(Tally.Count.CANDIDATE_BY_ROUND);
    }

    /** Makes a replica Candidate with a transfer request, and cuts all its links at that moment. */
    private @Nullable SimulatedReplica cutOffWhileCandidate(SimulatedReplica leader) {
        List<SimulatedReplica> others = live().stream().filter(replica -> replica != leader).toList();
        SimulatedReplica gone = others.get(random.nextInt(others.size()));
        if (spare() < 1) {
            return null;
        }
        simulation.network().isolate(gone.number());
        ReplicaKey to = gone.key();
        Message order = new Message.TransferRequest(
                RunOptions.CLUSTER, to, leader.core().hardState().epoch(), leader.disk().log().size());
        simulation.network().hand(leader, new Effect.Send(to, Lane.CONTROL, Long.MAX_VALUE, order, 0));
        simulation.runFor(STEP_NANOS);
        return gone.core().hardState().epoch() > leader.core().hardState().epoch() ? gone : null;
    }
}
