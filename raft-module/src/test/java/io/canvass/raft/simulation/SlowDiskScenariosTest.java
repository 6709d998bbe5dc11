package io.canvass.raft.simulation;

import java.util.Objects;

import io.canvass.raft.core.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Every log read takes up to 2T of virtual time. So does every sync, unless a test says otherwise. */
@Tag("gate")
class SlowDiskScenariosTest {
    private static final long T = RunOptions.TIMEOUT_NANOS;
    /** On a majority of the voters, a write must wait for the previous sync and then for its own sync. */
    private static final long CONFIRMED_WITHIN_NANOS = 2 * 2 * T + T / 10;

    private static Scenario ofThreeWithSlowDisks(RunOptions.Bounds bounds) {
        return ofThree(2 * T, bounds);
    }

    private static Scenario ofThree(long slowestSyncNanos, RunOptions.Bounds bounds) {
        RunOptions calm = RunOptions.calm(3);
        return new Scenario(new RunOptions(
                calm.cluster(),
                new RunOptions.Pace(T / 10, 0, slowestSyncNanos, 2 * T, 0, T / 4, 0),
                bounds,
                calm.weather(),
                calm.harm(),
                calm.faultyNanos()));
    }

    @Test
    void theLeaderStaysAndWritesAreConfirmedAsTheDisksAllow() {
        Scenario script = ofThreeWithSlowDisks(RunOptions.Bounds.PLENTY);
        SimulatedReplica leader = script.steadyLeader();
        long epoch = script.highestEpoch();

        for (int write = 1; write <= 100; write++) {
            Entry written = Objects.requireNonNull(script.simulation.clients().writeThrough(leader));
            assertThat(script.simulation.runUntil(
                            () -> script.simulation.clients().isAcknowledged(written.index()), CONFIRMED_WITHIN_NANOS))
                    .as("write %s", write)
                    .isTrue();
            script.simulation.runFor(T / 7);
        }

        assertThat(script.highestEpoch()).isEqualTo(epoch);
    }

    /** The entries are read from the leader's disk in small batches. */
    @Test
    void aFollowerThatIsBehindCatchesUp() {
        RunOptions.Bounds small = new RunOptions.Bounds(400, 150, 1 << 20, 1000, RunOptions.KEEPS_ALL);
        Scenario script = ofThreeWithSlowDisks(small);
        SimulatedReplica leader = script.steadyLeader();
        SimulatedReplica behind = script.others(leader).getFirst();
        long epoch = script.highestEpoch();
        script.isolate(behind);
        for (int write = 1; write <= 60; write++) {
            script.simulation.clients().writeThrough(leader);
            script.simulation.runFor(T / 4);
        }

        script.network.mendAll();

        assertThat(script.simulation.runUntil(() -> behind.memory().equals(leader.memory()), 200 * T)).isTrue();
        assertThat(script.highestEpoch()).isEqualTo(epoch);
        assertThat(script.leader()).isSameAs(leader);
    }

    /** A restarted leader reads uncommitted entries from disk. The next leader lacks them and truncates them. */
    @Test
    void replicaSurvivesTruncationOfTheEntriesItIsReading() {
        Scenario script = ofThree(T / 1000, RunOptions.Bounds.PLENTY);
        SimulatedReplica longest = script.steadyLeader();
        SimulatedReplica follower = script.others(longest).getFirst();
        SimulatedReplica third = script.others(longest).getLast();
        script.isolate(longest);
        script.simulation.clients().propose(longest, 5);
        script.simulation.runFor(T / 10);
        script.simulation.replicas().forEach(SimulatedReplica::crash);
        script.network.mendAll();
        script.isolate(third);
        script.simulation.replicas().forEach(SimulatedReplica::start);
        long reads = script.count(Tally.Count.LOG_READS);
        assertThat(script.simulation.runUntil(() -> longest.leads() && script.count(Tally.Count.LOG_READS) > reads, 20 * T))
                .isTrue();

        script.network.mendAll();
        longest.resign();

        assertThat(script.simulation.runUntil(() -> follower.leads() || third.leads(), T)).isTrue();
        script.simulation.runFor(5 * T);
        assertThat(script.allFollowOne()).isTrue();
        assertThat(longest.memory()).isEqualTo(script.leader().memory());
    }
}
