package io.canvass.kv.node.maintenance.state;

import java.util.Map;
import java.util.Set;

import io.canvass.kv.node.maintenance.state.StateComparator.Verdict;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Only a majority of all voters decides which state is correct. */
class StateComparatorTest {
    private static final Set<String> THREE = Set.of("a", "b", "c");

    @Test
    void reportsWithoutACommonIndexGiveNoVerdict() {
        assertThat(judge(Map.of("a", Map.of(1L, 7L), "b", Map.of(2L, 8L)), THREE)).isEqualTo(new Verdict.Nothing());
        assertThat(judge(Map.of("a", Map.of(1L, 7L)), THREE)).isEqualTo(new Verdict.Nothing());
    }

    @Test
    void equalHashesAtTheHighestCommonIndexAgree() {
        assertThat(judge(
                        Map.of("a", Map.of(1L, 7L, 5L, 9L), "b", Map.of(1L, 7L, 5L, 9L), "c", Map.of(5L, 9L)), THREE))
                .isEqualTo(new Verdict.Same(5));
    }

    @Test
    void aReplicaThatDiffersFromTheMajorityIsIdentified() {
        assertThat(judge(Map.of("a", Map.of(5L, 9L), "b", Map.of(5L, 9L), "c", Map.of(5L, 1L)), THREE))
                .isEqualTo(new Verdict.Diverged(5, 9, Set.of("a", "b"), Map.of("c", 1L)));
    }

    @Test
    void twoOfThreeThatDifferAreNotDecidedWithoutTheThird() {
        assertThat(judge(Map.of("a", Map.of(5L, 9L), "b", Map.of(5L, 1L)), THREE))
                .isEqualTo(new Verdict.Undecided(5, Map.of("a", 9L, "b", 1L)));
    }

    @Test
    void twoReplicasThatDifferAreNeverDecided() {
        assertThat(judge(Map.of("a", Map.of(5L, 9L), "b", Map.of(5L, 1L)), Set.of("a", "b")))
                .isInstanceOf(Verdict.Undecided.class);
    }

    @Test
    void twoOfFiveAreNotAMajorityEvenIfOthersAreSilent() {
        assertThat(judge(
                        Map.of("a", Map.of(5L, 9L), "b", Map.of(5L, 9L), "c", Map.of(5L, 1L)),
                        Set.of("a", "b", "c", "d", "e")))
                .isInstanceOf(Verdict.Undecided.class);
    }

    @Test
    void anObserverCanDivergeButHasNoVote() {
        assertThat(judge(Map.of("a", Map.of(5L, 9L), "b", Map.of(5L, 9L), "watcher", Map.of(5L, 1L)), THREE))
                .isEqualTo(new Verdict.Diverged(5, 9, Set.of("a", "b"), Map.of("watcher", 1L)));
        assertThat(judge(Map.of("a", Map.of(5L, 9L), "watcher", Map.of(5L, 9L), "b", Map.of(5L, 1L)), THREE))
                .isInstanceOf(Verdict.Undecided.class);
    }

    private static Verdict judge(Map<String, Map<Long, Long>> reported, Set<String> voters) {
        return StateComparator.judge(reported, voters);
    }
}
