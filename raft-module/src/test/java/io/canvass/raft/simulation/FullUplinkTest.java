package io.canvass.raft.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.InFlight;
import io.canvass.raft.core.Lane;
import io.canvass.raft.progress.SlowLeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The leader of three voters has much to send. */
@Tag("full")
class FullUplinkTest {
    private static final long T = RunOptions.TIMEOUT_NANOS;
    private static final long MBIT = 125_000;

    private final ProgressScenario cluster = new ProgressScenario(
            RunOptions.calm(3).with(new RunOptions.Bounds(64 << 20, 1 << 20, 16 << 20, 1000, 1000)),
            ProgressScenario.PACE.withSteadyLoad(), new SplittableRandom(1), false);
    private final Simulation simulation = cluster.simulation;
    private final SimulatedReplica leader = cluster.first;

    @AfterEach
    void end() {
        simulation.end();
    }

    /** A read on a follower waits until that follower has what the leader had committed. */
    @ParameterizedTest
    @CsvSource({"20,800,4", "20,800,2", "12,800,3", "40,400,4"})
    void aFollowerWithTheSmallerShareKeepsUp(int mbit, int queueMillis, int shares) {
        List<SimulatedReplica> followers = cluster.others(leader);
        simulation.links().uplink(leader, new Uplink.Shape(mbit * MBIT, queueMillis * T / 1000, 0))
                .favour(new Links.Connection(leader, followers.getFirst(), Lane.DATA), shares);
        write(8, 256 << 10);

        Deque<Long> committed = new ArrayDeque<>();
        for (int second = 0; second < 45; second++) {
            cluster.requireCalm(T, followers);
            committed.addLast(leader.core().status().commitIndex());
            committed.removeIf(index -> index <= followers.getLast().core().status().durableIndex());
            assertThat(committed).as("commits of the last seconds that it lacks at %d", second).hasSizeLessThan(7);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 300})
    void aDelayOfAllLinksHoldsNoWritesBackBeforeThePause(int millis) {
        write(16, 256 << 10);
        simulation.links().delay(leader, () -> millis * T / 2000);

        for (int check = 0; check < 32; check++) {
            simulation.runFor(T / 4);
            assertThat(leader.core().inFlight().limitBytes()).isEqualTo(InFlight.NO_LIMIT);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 30})
    void aDistantLeaderGoesLongBeforeItsDownloadEnds(int mbit) {
        Uplink uplink = simulation.links().uplink(leader, new Uplink.Shape(mbit * MBIT, T / 10, 0));
        leader.application().serveDownload(300L * mbit * MBIT, uplink, leader.raft());
        simulation.links().delay(leader, () -> T / 10);

        assertThat(cluster.requireHandover(25 * T)).isNotSameAs(leader);
    }

    /** Only an election or a test of the others' links could show that they are wider. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aLeaderThatFillsANarrowLinkStaysAndSaysWhy(int mbit) {
        simulation.links().uplink(leader, new Uplink.Shape(mbit * MBIT, T / 2, 0));
        write(4, mbit * (16 << 10));

        cluster.requireCalm(90 * T, List.of());

        assertThat(leader.raft().slowLeader()).hasValueSatisfying(slow -> {
            assertThat(slow.nanos()).isGreaterThan(60 * T);
            assertThat(slow.why()).isEqualTo(SlowLeader.Stays.OWN_TRAFFIC);
        });
    }

    private void write(int writers, int bytes) {
        Bytes command = Registers.KIND.write("large", "x".repeat(bytes));
        for (int writer = 0; writer < writers; writer++) {
            cluster.write(command, Long.MAX_VALUE);
        }
    }
}
