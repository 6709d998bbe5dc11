package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A broken link between the leader and a follower costs no healthy holder its lease, and keeps no dead holder's. */
@Tag("full")
class LeasesOnDetoursTest {
    private static final int SEEDS = Integer.getInteger("detour.seeds", 6);
    private static final Duration BRIEF = Duration.ofSeconds(5);

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aHolderThatRenewsOnlyThroughTheFollowerLosesNothing(long seed) {
        DetourRuns.requireHoldersSurvive(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aLinkThatStaysBrokenDelaysExpiriesOnlyBriefly(long seed) {
        try (DetourRun run = new DetourRun(seed)) {
            run.breakLink();
            run.pass(20_000);

            assertThat(run.isOnDetour()).isTrue();
            assertThat(run.longestDelay()).isLessThan(BRIEF);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFlappingLinkCostsNoLeaseAndItsDelaysDoNotAddUp(long seed) {
        try (DetourRun run = new DetourRun(seed)) {
            run.startHolders();
            for (int flap = 0; flap < 12; flap++) {
                run.breakLink();
                run.passBetween(500, 4000);
                run.repair();
                run.passBetween(500, 8000);
            }
            run.pass(5000);

            assertThat(run.longestDelay()).isLessThan(BRIEF);
            run.requireHeldLeases();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFollowerThatRestartsDelaysNoExpiry(long seed) {
        try (DetourRun run = new DetourRun(seed)) {
            run.killFollower();
            run.passBetween(2000, 6000);
            run.repair();
            run.pass(12_000);

            assertThat(run.longestDelay()).isLessThan(Duration.ofMillis(250));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFollowerThatReturnsWithABrokenLinkDelaysExpiriesOnlyBriefly(long seed) {
        try (DetourRun run = new DetourRun(seed)) {
            run.killFollower();
            run.passBetween(2000, 6000);
            run.repair();
            run.breakLink();
            run.pass(15_000);

            assertThat(run.isOnDetour()).isTrue();
            assertThat(run.longestDelay()).isLessThan(BRIEF);
        }
    }
}
