package io.canvass.raft.simulation;

import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dsimulation.seeds=N} sets the number of runs of the full tier. */
class UplinkRunsTest {
    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("simulation.seeds", UplinkRun.KINDS));
    }

    /**
     * Without a fault: a snapshot, a download, and writes over a shared uplink. A distant leader: with steady writes
     * between regions, and with a snapshot. A congested region.
     */
    @ParameterizedTest
    @ValueSource(longs = {3, 5, 6834, 8, 10, 29})
    @Tag("full")
    void noLoadMovesTheLeaderButAMuchWorseHostDoes(long seed) {
        UplinkRun.run(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("full")
    void thatHoldsInMoreSeeds(long seed) {
        UplinkRun.run(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3})
    @Tag("full")
    void noMemberThatIsSlowOrAwayFillsTheLeadersDisk(long seed) {
        UplinkRun.runWithASlowMember(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("full")
    void theOthersElectALeaderIfTheLinksSayThatTheyCan(long seed) {
        UplinkRun.runWithACrash(seed);
    }
}
