package io.canvass.kv.node.simulation;

import java.util.List;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class NodeRunsTest {
    /** The first storm and the first run with a faulty minority that have every kind of client. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    @Tag("gate")
    void theGuaranteesHoldForEveryKindOfClient(long first) {
        long seed = LongStream.iterate(first, last -> last + 2)
                .filter(one -> Plan.of(one).mix() == Plan.Mix.EVERYTHING).findFirst().orElseThrow();

        assertThat(NodeRuns.requirePassing(seed, 0).counts())
                .containsKeys("write", "read", "read in a group", "renewal", "lock held", "event");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void theyHoldInTheFirstSeeds(long seed) {
        assertThat(NodeRuns.requirePassing(seed, 0).counts()).containsKey("node started");
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 27})
    @Tag("gate")
    void nodesThatPauseKeepTheirLeaderAndTheirLeases(long seed) {
        assertThat(NodeRuns.requirePassing(seed, 0).counts()).containsKeys("pause of FOLLOWERS_THEN_LEADER", "pause of ALL_TOGETHER");
    }

    /** A delay and a queue on the leader's links, and both on a follower's. */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(longs = {15, 87, 143})
    void aRoundTripAboveTheElectionTimeoutFailsNoRequest(long seed) {
        assertThat(NodeRuns.requirePassing(seed, 0).counts()).containsKey("SLOW run");
    }

    /** Syncs of 3.8 s, and round trips of 4.7 s behind a queue. */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(longs = {439, 823})
    void aNodeThatLagsTooFarForItsReadsIsNotReady(long seed) {
        assertThat(NodeRuns.requirePassing(seed, 0).counts()).containsKey("SLOW run");
    }

    /** Its pauses are too short for an election. */
    @Test
    @Tag("full")
    void aLeaderThatMostlyWaitsForTheCpuHandsOver() {
        assertThat(NodeRuns.requirePassing(2_701_030_195L, 0).counts()).containsKey("slow CPU");
    }

    /** The next leader dials it during a pause, and it never runs at the time of a heartbeat. */
    @Test
    @Tag("full")
    void aFollowerThatMostlyWaitsForTheCpuStillGetsEntries() {
        assertThat(NodeRuns.requirePassing(2_701_030_483L, 0).counts()).containsKey("slow CPU");
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(longs = {29, 31, 733, 2_701_031_487L})
    void nodesServeAroundBrokenLinks(long seed) {
        assertThat(NodeRuns.requirePassing(seed, 0).counts()).containsKey("settled with a detour");
    }

    /** The node allows fewer pending reads than it has waiters for a lock, and they all retry together. */
    @Test
    @Tag("full")
    void lockWaitersThatOutnumberThePendingReadsAreServed() {
        assertThat(NodeRuns.requirePassing(930, 0).counts()).containsKey("lock held");
    }

    /** In the first, nine clients crowd one lock on a slow cluster. In the second, the storm removes every node. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {574, 1452})
    void rareStormsPass(long seed) {
        assertThat(NodeRuns.requirePassing(seed, 0).counts()).containsKey("write");
    }

    /** Objects have other identity hashes in the second run, and RocksDB's threads another timing. */
    @ParameterizedTest
    @ValueSource(longs = {17, 22})
    @Tag("full")
    void aSeedGivesTheSameTraceTwice(long seed) {
        List<String> first = NodeRun.of(seed, true).trace();

        assertThat(first).hasSizeGreaterThan(1000).isEqualTo(NodeRun.of(seed, true).trace());
    }

    /** Otherwise a search that ran into its time limit takes a core from the faults after it. */
    @Test
    void anInterruptedSearchStartsNoFurtherSeed() {
        Thread.currentThread().interrupt();
        try {
            assertThat(new NodeRuns().apply(List.of("1"))).containsExactly("missed", "not in 0 seeds");
        } finally {
            Thread.interrupted();
        }
    }

    @Tag("long")
    @Test
    void theyHoldForAYearAndNothingGrows() {
        assertThat(NodeRuns.requirePassing(1, 365).counts())
                .containsKeys("backup", "token rotated", "rolling restart", "node replaced", "wall clock jumped");
    }
}
