package io.canvass.raft.simulation;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.HandoverSettings;
import io.canvass.raft.progress.Impairment;
import io.canvass.raft.runtime.Election;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Links that lose only large packets. All heartbeats, small probes and the load's small entries pass. */
@ParameterizedClass
@ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
@Tag("full")
class LargePacketsTest {
    private static final long T = RunOptions.TIMEOUT_NANOS;

    private final ProgressScenario cluster;
    private final Simulation simulation;
    private final SimulatedReplica leader;
    private final SimulatedReplica follower;

    LargePacketsTest(long seed) {
        cluster = new ProgressScenario(new SplittableRandom(seed), false);
        simulation = cluster.simulation;
        leader = cluster.first;
        follower = cluster.others(leader).getFirst();
        simulation.links().carryLargeProbes();
        cluster.requireCalm(seed * T, simulation.replicas());
    }

    @AfterEach
    void end() {
        simulation.end();
    }

    @Test
    void aLeaderHandsOverAndDoesNotReturnForItsPriority() {
        loseLargePacketsOf(leader);
        cluster.requireHandover(10 * T);
        leader.raft().use(new HandoverSettings(1, true));

        cluster.requireCalm(T, cluster.others(leader));
        assertThat(leader.raft().impairment()).contains(Impairment.CUT_OFF);
        cluster.requireReported(Election.Cause.LEADER_UNREACHABLE);
        // A restart makes it forget that it has failed as the leader.
        leader.crash();
        leader.start();
        leader.raft().use(new HandoverSettings(1, true));
        cluster.requireCalm(25 * T, cluster.others(leader));
        cluster.requireService(cluster.others(leader));
    }

    @Test
    void oneStuckWriteBringsTheHandoverForward() {
        loseLargePacketsOf(leader);
        follower.application().cutOff();
        cluster.requireHandover(6 * T);
    }

    @Test
    void aFollowerIsNoSuccessorOfAStuckLeader() {
        follower.raft().use(new HandoverSettings(1, true));
        loseLargePacketsOf(follower);
        cluster.requireCalm(9 * T, cluster.others(follower));
        leader.application().hangReads();
        assertThat(cluster.requireHandover(5 * T)).isNotSameAs(follower);
    }

    @Test
    void aFollowerIsNoTargetOfATransferUntilItsLinksAreRepaired() {
        loseLargePacketsOf(follower);
        cluster.requireCalm(9 * T, cluster.others(follower));
        simulation.clients().handOver(leader, ReplicaKey.NONE, T);
        assertThat(cluster.requireHandover(T)).isNotSameAs(follower);

        simulation.links().repair();
        simulation.runFor(T);
        cluster.requireCalm(6 * T, simulation.replicas());
    }

    @Test
    void theLeaderStaysIfAllLinksLoseThem() {
        loseLargePackets(_ -> true);
        cluster.requireCalm(25 * T, List.of());
        cluster.requireService(simulation.replicas());
    }

    @Test
    void aSilentFollowerReturnsWithoutAComplaint() {
        simulation.links().silence(link -> link.dialler() == follower || link.acceptor() == follower);
        cluster.requireCalm(12 * T, cluster.others(follower));
        simulation.links().repair();
        cluster.requireCalm(6 * T, cluster.others(follower));
        assertThat(follower.raft().impairment()).isEmpty();
    }

    private void loseLargePacketsOf(SimulatedReplica victim) {
        loseLargePackets(link -> link.dialler() == victim || link.acceptor() == victim);
    }

    private void loseLargePackets(Predicate<Links.Connection> where) {
        simulation.links().silence(where.and(link -> link.lane() == Lane.SNAPSHOT));
    }
}
