package io.canvass.raft.simulation;

import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A handover for speed is a trial. The delays stand for load that a leader cannot count. */
@Tag("gate")
class SpeedTrialTest {
    private static final long T = RunOptions.TIMEOUT_NANOS;

    private final ProgressScenario cluster = new ProgressScenario(
            RunOptions.calm(5).with(new RunOptions.Cluster(5, 0, 0, Set.of(), false, Set.of(), true)),
            ProgressScenario.PACE, new SplittableRandom(1), false);
    private final Simulation simulation = cluster.simulation;
    private long delayNanos;

    @AfterEach
    void end() {
        simulation.end();
    }

    @ParameterizedTest
    @ValueSource(longs = {T / 50, T / 3})
    void theSuccessorStaysIfTheSlownessFollowsAndARestartDoesNotChangeThat(long nanos) {
        SimulatedReplica successor = follow(nanos);
        cluster.requireCalm(70 * T, List.of());

        successor.crash();
        successor.start();
        simulation.runFor(5 * T);
        SimulatedReplica third = cluster.leader();
        long epoch = third.hardState().epoch();
        simulation.runFor(25 * T);

        assertThat(cluster.leader().hardState().epoch()).isEqualTo(epoch);
    }

    @Test
    void aSuccessorThatBecomesFarSlowerStillGoes() {
        follow(T / 50);
        delayNanos = T / 5;

        cluster.requireHandover(15 * T);
    }

    @Test
    void theTrialIsForgottenAfterAMinuteWithoutSlowness() {
        follow(T / 50);
        delayNanos = 0;
        cluster.requireCalm(62 * T, List.of());
        delayNanos = T / 50;

        cluster.requireHandover(15 * T);
    }

    @Test
    void twoLeadersThatAreSlowForTheirOwnReasonsBothGo() {
        cluster.first.disk().everySyncTakes(T / 10);
        cluster.requireHandover(15 * T).disk().everySyncTakes(T / 10);

        assertThat(cluster.requireHandover(15 * T)).isNotSameAs(cluster.first);
    }

    @Test
    void aSuccessorThatWasFastAtFirstGoesLikeAnyLeader() {
        simulation.links().delay(cluster.first, () -> T / 10);
        SimulatedReplica successor = cluster.requireHandover(15 * T);
        simulation.links().repair();
        cluster.requireCalm(8 * T, List.of());
        simulation.links().delay(successor, () -> T / 10);

        cluster.requireHandover(15 * T);
    }

    private SimulatedReplica follow(long nanos) {
        delayNanos = nanos;
        simulation.replicas().forEach(one -> simulation.links().delay(one, () -> one.leads() ? delayNanos : 0));
        SimulatedReplica successor = cluster.requireHandover(15 * T);
        cluster.requireCalm(15 * T, List.of());
        return successor;
    }
}
