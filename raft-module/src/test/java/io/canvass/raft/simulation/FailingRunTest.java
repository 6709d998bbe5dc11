package io.canvass.raft.simulation;

import java.util.stream.LongStream;

import io.canvass.raft.planted.Fault;
import io.canvass.raft.planted.Variant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What the simulator does with a violation. The static methods run inside a variant that has a fault. */
@Tag("full")
class FailingRunTest {
    private static final String SELF = FailingRunTest.class.getName();

    @Test
    void aFailureNamesItsSeedItsEventAndItsLastLines() throws ReflectiveOperationException {
        assertThat(Variant.of(Fault.named("22-vote-answered-before-the-sync")).call(SELF, "story"))
                .containsPattern("^Seed \\d+ of RunOptions\\[")
                .containsPattern("after event \\d+: SaidIsDurable")
                .containsPattern("-Dsimulation.seed=\\d+$");
    }

    @Test
    void aFailingRunIsShrunk() throws ReflectiveOperationException {
        assertThat(Variant.of(Fault.named("21-vote-forgotten-by-a-restart")).call(SELF, "shrink"))
                .isEqualTo("VoteOncePerEpoch");
    }

    static String story() {
        return RandomRun.story(firstFailingPlan(), 60);
    }

    static String shrink() {
        Shrinker.Shrunk shrunk = Shrinker.shrink(firstFailingPlan());
        assertThat(RandomRun.failure(shrunk.plan())).isNotNull();
        // The leader crash at the end of the run is enough to expose this fault.
        assertThat(shrunk.kept()).isLessThanOrEqualTo(4).isLessThan(shrunk.strikes());
        return shrunk.invariant();
    }

    private static RunPlan firstFailingPlan() {
        return LongStream.rangeClosed(1, 200)
                .mapToObj(seed -> RunPlan.of(seed, RunOptions.ANY_SIZE))
                .filter(plan -> RandomRun.failure(plan) != null)
                .findFirst()
                .orElseThrow();
    }
}
