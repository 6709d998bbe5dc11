package io.canvass.raft.simulation;

import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.raft.simulation.Scenario.T;
import static org.assertj.core.api.Assertions.assertThat;

/** A leader that is gone is replaced at once, and one that only seems to be gone is not. */
class FailoverScenariosTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, 7})
    void eachKilledLeaderIsReplacedInOneQuickElection(int voters) {
        Scenario cluster = Scenario.ofVoters(voters);
        for (int i = 0; i < voters; i++) {
            SimulatedReplica leader = cluster.steadyLeader();
            long epoch = cluster.epoch(leader);
            leader.kill();
            assertReplaced(cluster, leader, epoch, T / 5);
            leader.start();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, 7})
    void eachSilentLeaderIsReplacedInOneElectionSoonAfterTheTimeout(int voters) {
        Scenario cluster = Scenario.ofVoters(voters);
        for (int i = 0; i < voters; i++) {
            SimulatedReplica leader = cluster.steadyLeader();
            long epoch = cluster.epoch(leader);
            leader.pause();
            assertReplaced(cluster, leader, epoch, T + T / 5);
            leader.resume();
        }
    }

    @Test
    void aLeaderThatRestartsBeforeAnyConnectionIsRefusedIsNotWaitedFor() {
        for (Network.Weather weather : new Network.Weather[] {Network.Weather.CALM, Network.Weather.settled(T / 100)}) {
            Scenario cluster = new Scenario(RunOptions.calm(3).with(weather));
            SimulatedReplica leader = cluster.steadyLeader();
            long epoch = cluster.epoch(leader);
            // Without streams, a heartbeat could arrive after the greeting, and undo it.
            cluster.simulation.runFor(T / 20);
            leader.kill();
            leader.start();
            assertReplaced(cluster, leader, epoch, T / 5);
        }
    }

    @Test
    void aFollowerThatIsRejectedForAMinuteDisturbsNobody() {
        Scenario cluster = Scenario.ofVoters(3);
        SimulatedReplica leader = cluster.steadyLeader();
        assertUndisturbed(cluster, () -> {
            FalseAlarms.firewallRejects(cluster.simulation, cluster.others(leader).getFirst(), leader, 60 * T);
            cluster.simulation.runFor(60 * T);
        });
        assertThat(cluster.count(Tally.Count.EVIDENCE_UNDONE_BY_CONTACT)).isPositive();
    }

    @Test
    void resetsAreNoEvidence() {
        Scenario cluster = new Scenario(RunOptions.calm(5).with(Network.Weather.settled(T / 100)));
        cluster.steadyLeader();
        assertUndisturbed(cluster, () -> {
            for (int i = 0; i < 20; i++) {
                FalseAlarms.allConnectionsReset(cluster.simulation);
                cluster.simulation.runFor(T / 3);
            }
        });
        assertThat(cluster.count(Tally.Count.EVIDENCE_ACCEPTED)).isZero();
    }

    @Test
    void aRefusalAtOnlySomeAddressesIsNoEvidence() {
        Scenario cluster = Scenario.ofVoters(3);
        SimulatedReplica leader = cluster.steadyLeaderOtherThan(cluster.simulation.replica(0));
        SplittableRandom random = new SplittableRandom(1);
        assertUndisturbed(cluster, () -> {
            for (int i = 0; i < 10; i++) {
                assertThat(FalseAlarms.someAddressesRefuse(cluster.simulation, leader, T, random)).isTrue();
                cluster.simulation.runFor(2 * T);
            }
        });
        assertThat(cluster.count(Tally.Count.EVIDENCE_ACCEPTED)).isZero();
    }

    private static void assertReplaced(Scenario cluster, SimulatedReplica former, long epoch, long withinNanos) {
        assertThat(cluster.simulation.runUntil(() -> cluster.others(former).stream().anyMatch(SimulatedReplica::leads), withinNanos))
                .as("a successor of %s", former.key())
                .isTrue();
        assertThat(cluster.highestEpoch()).isEqualTo(epoch + 1);
    }

    private static void assertUndisturbed(Scenario cluster, Runnable fault) {
        SimulatedReplica leader = cluster.leader();
        long epoch = cluster.highestEpoch();
        fault.run();
        assertThat(cluster.steadyLeader()).isSameAs(leader);
        assertThat(cluster.highestEpoch()).isEqualTo(epoch);
    }
}
