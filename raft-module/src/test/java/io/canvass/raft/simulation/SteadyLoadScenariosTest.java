package io.canvass.raft.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.raft.simulation.Scenario.T;
import static org.assertj.core.api.Assertions.assertThat;

/** One caller writes without a pause to three voters, with a quick network and the service's default commit delay. */
@Tag("gate")
class SteadyLoadScenariosTest {
    private static final long HOP = T / 5000;
    private static final long COMMIT_DELAY = T / 500;
    private static final int WRITES = 200;

    private final Scenario cluster = new Scenario(RunOptions.calm(3)
            .with(Network.Weather.settled(HOP))
            .with(new RunOptions.Pace(T / 10, COMMIT_DELAY, HOP, RunOptions.QUICK_READ_NANOS, 0, RunOptions.Pace.STEADY_PAUSE_NANOS, 0)));
    private final SimulatedReplica leader = cluster.steadyLeader();

    @ParameterizedTest
    @CsvSource({"0, 4", "1, 6", "2, 8"})
    void onlyAFollowerWithWaitersCostsMoreThanAnAppendAndItsResponse(int watched, long messages) {
        cluster.others(leader).stream().limit(watched).forEach(SimulatedReplica::watch);
        write(WRITES);

        assertEachWriteTakes(messages);
    }

    @Test
    void noticesEndAnElectionTimeoutAfterTheLastWaiter() {
        cluster.others(leader).forEach(SimulatedReplica::watch);
        write(WRITES);
        cluster.others(leader).forEach(SimulatedReplica::unwatch);
        cluster.simulation.runFor(T);

        assertEachWriteTakes(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aVoterThatHangsDelaysNoWrite(int follower) {
        write(WRITES);
        cluster.others(leader).get(follower).pause();

        assertThat(write(2)).isLessThan(10 * HOP);
    }

    @Test
    void aFollowerWithoutWaitersLearnsOfTheLastWriteAfterTheCommitDelay() {
        write(WRITES);

        assertFollowersCommitWithin(COMMIT_DELAY + HOP);
    }

    @Test
    void aFollowerWithWaitersLearnsOfEveryWriteWithinOneHop() {
        cluster.others(leader).forEach(SimulatedReplica::watch);
        for (int i = 0; i < 30; i++) {
            cluster.simulation.runFor(T / 7);
            write(1);

            assertFollowersCommitWithin(HOP);
        }
    }

    @Test
    void aNewLeaderLearnsOfWaitersAtOnce() {
        cluster.simulation.replicas().forEach(SimulatedReplica::watch);
        write(1);
        cluster.resign(leader);
        cluster.simulation.runFor(T / 20);
        write(1);

        assertFollowersCommitWithin(HOP);
    }

    @Test
    void theFirstInLineReplacesAKilledLeader() {
        write(WRITES);
        leader.kill();

        cluster.simulation.runFor(T / 20);

        assertThat(cluster.leader()).isSameAs(cluster.simulation.replica((leader.number() + 1) % 3));
    }

    private void assertEachWriteTakes(long messages) {
        long before = cluster.count(Tally.Count.MESSAGES_SENT);
        write(WRITES);
        assertThat(cluster.count(Tally.Count.MESSAGES_SENT) - before).isBetween(messages * WRITES - 20, messages * WRITES + 20);
    }

    private void assertFollowersCommitWithin(long nanos) {
        long committed = cluster.leader().core().status().commitIndex();
        cluster.simulation.runFor(nanos);
        assertThat(cluster.simulation.replicas()).extracting(one -> one.core().status().commitIndex()).containsOnly(committed);
    }

    /** Returns the time that the writes took. */
    private long write(int count) {
        long begun = cluster.simulation.now();
        for (int i = 0; i < count; i++) {
            long index = cluster.leader().core().status().end().index() + 1;
            cluster.simulation.clients().propose(cluster.leader(), 1);
            assertThat(cluster.simulation.runUntil(() -> cluster.simulation.clients().isAcknowledged(index), T)).isTrue();
        }
        return cluster.simulation.now() - begun;
    }
}
