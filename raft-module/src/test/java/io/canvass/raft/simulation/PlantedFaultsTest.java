package io.canvass.raft.simulation;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Shows that the simulator's checks can fail: the expected check must detect each injected fault. */
@Tag("promise")
class PlantedFaultsTest {
    private static final long SEEDS = 200;

    @Test
    void detectsAVoteSentBeforeItIsDurable() {
        assertFound(PlantedFault.VOTE_NOT_AWAITED, Set.of("SaidIsDurable"));
    }

    @Test
    void detectsAnAcknowledgementOfUnsyncedEntries() {
        assertFound(PlantedFault.APPEND_NOT_AWAITED, Set.of("SaidIsDurable"));
    }

    @Test
    void detectsAGrantToAnOutdatedLog() {
        assertFound(PlantedFault.LOG_NOT_COMPARED, Set.of("LogsAreCompared", "LeaderCompleteness"));
    }

    @Test
    void detectsACommitThatCountsTheLeadersUnsyncedLog() {
        assertFound(
                PlantedFault.LEADER_COUNTS_UNSYNCED, Set.of("CommittedOnQuorum", "AppliedIsCommittedAndDurable"));
    }

    @Test
    void detectsASecondVoteAfterARestart() {
        assertFound(PlantedFault.VOTE_FORGOTTEN, Set.of("VoteOncePerEpoch"));
    }

    @Test
    void detectsAnAcknowledgementBeyondTheMatchedEntries() {
        assertFound(PlantedFault.MATCHED_BEYOND_THE_MESSAGE, Set.of("SaidIsDurable", "CommittedOnQuorum"));
    }

    @Test
    void failingRunIsShrunk() {
        RunPlan plan = RunPlan.of(1, PlantedFault.VOTE_FORGOTTEN, RunOptions.ANY_SIZE);
        long seed = 1;
        while (RandomRun.failure(plan) == null) {
            plan = RunPlan.of(++seed, PlantedFault.VOTE_FORGOTTEN, RunOptions.ANY_SIZE);
        }
        Shrinker.Shrunk shrunk = Shrinker.shrink(plan);
        RandomRun.Failure smaller = RandomRun.failure(shrunk.plan());
        assertThat(smaller).isNotNull();
        assertThat(shrunk.invariant()).isEqualTo("VoteOncePerEpoch");
        // The leader crash at the end of the run is enough to expose this fault.
        assertThat(shrunk.kept()).isLessThanOrEqualTo(4).isLessThan(shrunk.strikes());
    }

    private static void assertFound(PlantedFault planted, Set<String> by) {
        Set<String> found = new HashSet<>();
        for (long seed = 1; seed <= SEEDS && Collections.disjoint(found, by); seed++) {
            RandomRun.Failure failure = RandomRun.failure(RunPlan.of(seed, planted, RunOptions.ANY_SIZE));
            if (failure != null) {
                found.add(failure.violation().invariant());
            }
        }
        assertThat(found).as("the violations that " + planted + " leads to").containsAnyElementsOf(by);
    }
}
