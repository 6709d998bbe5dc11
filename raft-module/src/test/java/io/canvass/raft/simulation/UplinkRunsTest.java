package io.canvass.raft.simulation;

import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dsimulation.seeds=N} sets the number of runs of the full tier. */
class UplinkRunsTest {
    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("simulation.seeds", 3L * UplinkRun.KINDS));
    }

    /** A snapshot and writes on equal hosts, writes over a narrow link, and a snapshot over a delayed one. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 5, 12})
    @Tag("gate")
    void noLoadMovesTheLeaderButAMuchWorseHostDoes(long seed) {
        UplinkRun.run(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("full")
    void thatHoldsInMoreSeeds(long seed) {
        UplinkRun.run(seed);
    }

    /** Equal hosts, and a narrow link that the backup fills. */
    @ParameterizedTest
    @ValueSource(longs = {3, 7})
    @Tag("gate")
    void aBackupMovesNoLeaderAndSavesNoWorseHost(long seed) {
        UplinkRun.runWithABackup(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("full")
    void thatHoldsForABackupInMoreSeeds(long seed) {
        UplinkRun.runWithABackup(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("full")
    void theOthersElectALeaderIfTheLinksSayThatTheyCan(long seed) {
        UplinkRun.runWithACrash(seed);
    }
}
