package io.canvass.kv.node.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

import io.canvass.kv.node.cluster.reports.Overview;
import io.canvass.kv.node.cluster.reports.Timeline;
import io.canvass.kv.node.health.NodeReports;
import io.canvass.raft.simulation.ServerFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.raft.simulation.ServerFault.ISOLATED;
import static io.canvass.raft.simulation.ServerFault.KILLED;
import static io.canvass.raft.simulation.ServerFault.PAUSED;
import static org.assertj.core.api.Assertions.assertThat;

/** The timeline of elections and the failure tolerance equal what happened. */
@Tag("full")
class TrueReportsTest {
    private static final List<ServerFault> FAULTS = List.of(KILLED, PAUSED, ISOLATED);

    // ---- the timeline

    @ParameterizedTest
    @CsvSource({"KILLED,4000", "KILLED,20000", "ISOLATED,20000", "PAUSED,8000"})
    void anOutageStaysWhenThePausedLeaderReturns(ServerFault followersFault, long millis) {
        try (ReportedCluster world = new ReportedCluster(1, 3)) {
            int leader = world.run.leader().orElseThrow();
            int healthy = (leader + 1) % 3;
            world.strike((leader + 2) % 3, followersFault);
            world.pass(3000);
            world.strike(leader, PAUSED);
            world.pass(millis);
            world.repair(leader);
            world.pass(4000);
            world.repair((leader + 2) % 3);
            world.pass(6000);

            List<Timeline.Item> items = world.truth.check(healthy);
            assertThat(ElectionTruth.count(items, healthy)).isZero();
            assertThat(items).filteredOn(item -> item.course().id().startsWith("within-epoch")).singleElement()
                    .isInstanceOfSatisfying(Timeline.Election.class, outage -> {
                        assertThat(outage.leaderlessMillis().orElseThrow()).isBetween(millis, millis + 700);
                        assertThat(outage.unconfirmed()).isFalse();
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {8000, 20_000, 60_000})
    void aLeaderThatWasCutOffFailsAgainstItsSuccessorsEpoch(long millis) {
        try (ReportedCluster world = new ReportedCluster(2, 3)) {
            int former = world.run.leader().orElseThrow();
            world.strike(former, ISOLATED);
            world.pass(millis);
            world.repair(former);
            world.pass(6000);

            List<Timeline.Item> items = world.truth.check(former);
            assertThat(items.getFirst()).isInstanceOfSatisfying(Timeline.Prevented.class,
                    series -> assertThat(series.formerLeader()).isEqualTo("n" + former));
            assertThat(items.getFirst().course().epoch()).isEqualTo(items.get(1).course().epoch());
        }
    }

    @Test
    void aFormerLeaderThatIsCutOffAgainGetsASecondItemAsAFollower() {
        try (ReportedCluster world = new ReportedCluster(2, 3)) {
            int former = world.run.leader().orElseThrow();
            for (int cut = 0; cut < 2; cut++) {
                world.strike(former, ISOLATED);
                world.pass(15_000);
                world.repair(former);
                world.pass(10_000);
            }

            assertThat(world.truth.check(former)).filteredOn(Timeline.Prevented.class::isInstance)
                    .map(item -> ((Timeline.Prevented) item).formerLeader())
                    .containsExactly("n" + world.run.leader().orElseThrow(), "n" + former);
        }
    }

    @ParameterizedTest
    @CsvSource({"3,5000", "3,60000", "5,20000"})
    void aFollowerThatWasCutOffCausesNoOutageAndEachOfItsRoundsCounts(int voters, long millis) {
        try (ReportedCluster world = new ReportedCluster(3, voters)) {
            int follower = (world.run.leader().orElseThrow() + 1) % voters;
            long before = world.truth.failures(follower);
            world.strike(follower, ISOLATED);
            world.pass(millis);
            world.repair(follower);
            world.pass(6000);

            List<Timeline.Item> items = world.truth.check(follower);
            assertThat(items).hasSize(2);
            assertThat(ElectionTruth.count(items, follower)).isPositive()
                    .isEqualTo(world.truth.failures(follower) - before);
        }
    }

    @Test
    void aPausedFollowerIsNoWitnessOfItsLeader() {
        try (ReportedCluster world = new ReportedCluster(4, 3)) {
            int leader = world.run.leader().orElseThrow();
            world.strike((leader + 1) % 3, PAUSED);
            world.pass(500);
            world.strike(leader, KILLED);
            world.pass(20_000);
            world.repair((leader + 1) % 3);
            world.pass(6000);

            assertThat(world.truth.check((leader + 2) % 3).getFirst()).isInstanceOfSatisfying(Timeline.Election.class,
                    election -> assertThat(election.leaderlessMillis().orElseThrow()).isGreaterThan(20_000));
        }
    }

    // ---- the tolerance

    @ParameterizedTest
    @CsvSource({"3,0,ISOLATED", "3,1,ISOLATED", "3,0,PAUSED", "3,1,PAUSED", "5,0,PAUSED", "5,1,ISOLATED"})
    void aNodeThatIsCutOffSaysSoAfterAnElectionTimeoutAndKeepsSayingIt(int voters, int afterLeader, ServerFault fault) {
        try (ReportedCluster world = new ReportedCluster(5, voters)) {
            int alone = (world.run.leader().orElseThrow() + afterLeader) % voters;
            world.servers().stream().filter(server -> (server == alone) == (fault == ISOLATED))
                    .forEach(server -> world.strike(server, fault));
            world.pass(1100);

            world.pass(18_000, () -> {
                assertThat(tolerance(world, alone)).isEqualTo(-(voters / 2));
                assertThat(world.reports(alone).quorum("reachable")).isOne();
            });
            requireTrueTolerance(world);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KILLED", "PAUSED", "ISOLATED"})
    void theOthersMoveOnceWhenAFollowerFailsAndOnceWhenItReturns(ServerFault fault) {
        for (int voters : List.of(3, 5)) {
            try (ReportedCluster world = new ReportedCluster(6, voters)) {
                int victim = (world.run.leader().orElseThrow() + 1) % voters;
                List<List<Integer>> seen = world.servers().stream().<List<Integer>>map(_ -> new ArrayList<>()).toList();
                Runnable record = () -> world.servers().stream().filter(server -> server != victim).forEach(server -> {
                    int now = tolerance(world, server);
                    if (seen.get(server).isEmpty() || seen.get(server).getLast() != now) {
                        seen.get(server).add(now);
                    }
                });
                world.pass(2000, record);
                world.strike(victim, fault);
                world.pass(16_000, record);
                world.repair(victim);
                world.pass(12_000, record);

                assertThat(seen).filteredOn(values -> !values.isEmpty())
                        .containsOnly(List.of(voters / 2, voters / 2 - 1, voters / 2));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3,true", "3,false", "5,true", "5,false"})
    void aFollowerTakesAVoterThatOnlyItCannotReachForABrokenLink(int voters, boolean detours) {
        int[] withoutDetours = detours ? new int[0] : new int[] {0, 1, 2, 3, 4};
        try (ReportedCluster world = new ReportedCluster(7, voters, withoutDetours)) {
            int leader = world.run.leader().orElseThrow();
            world.cut((leader + 1) % voters, (leader + 2) % voters);
            int truth = world.tolerance(leader);

            world.pass(18_000, () -> assertThat(world.servers()).allMatch(server -> tolerance(world, server) >= truth));
            requireTrueTolerance(world);
        }
    }

    // ---- both, under random faults

    static LongStream seeds() {
        return LongStream.rangeClosed(Long.getLong("reports.first", 1), Long.getLong("reports.last", 12));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theReportsAreTrueUnderRandomFaults(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        try (ReportedCluster world = new ReportedCluster(seed, seed % 3 == 0 ? 5 : 3)) {
            for (int step = 0; step < 8; step++) {
                change(world, random);
                if (random.nextInt(3) == 0) {
                    world.pass(random.nextLong(100, 4000));
                    continue;
                }
                // A link that has failed twice must work for 10 s.
                world.pass(18_000);
                requireTrueTolerance(world);
                world.servers().stream().filter(world::runs).forEach(world.truth::check);
            }
        }
    }

    private static void change(ReportedCluster world, SplittableRandom random) {
        int voters = world.run.voters();
        int server = random.nextInt(3) == 0 ? world.run.leader().orElse(0) : random.nextInt(voters);
        if (world.faults.containsKey(server)) {
            world.repair(server);
        } else if (world.faults.size() > voters / 2) {
            world.repair(List.copyOf(world.faults.keySet()).get(random.nextInt(world.faults.size())));
        } else if (!world.hasCut() && random.nextInt(6) == 0) {
            world.cut(server, (server + 1 + random.nextInt(voters - 1)) % voters);
        } else {
            world.strike(server, FAULTS.get(random.nextInt(FAULTS.size())));
        }
    }

    /** For two seconds, so that a value that flaps is found. */
    private static void requireTrueTolerance(ReportedCluster world) {
        world.pass(2000, () -> world.servers().stream().filter(world::runs).forEach(server -> {
            Overview console = new Overview(world.survey(server));
            assertThat(List.of(tolerance(world, server), console.tolerance().failures()))
                    .as("health and console of n%d, with the faults %s", server, world.faults)
                    .containsOnly(world.tolerance(server));
        }));
    }

    private static int tolerance(ReportedCluster world, int server) {
        NodeReports reports = world.reports(server);
        int tolerance = reports.quorum("failureTolerance");
        assertThat(reports.gauge("kv.raft.failure.tolerance")).isEqualTo(tolerance);
        return tolerance;
    }
}
