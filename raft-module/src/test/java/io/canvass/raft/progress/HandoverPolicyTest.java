package io.canvass.raft.progress;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class HandoverPolicyTest {
    private static final long MILLI = 1_000_000;
    private static final Timing TIMING = new Timing(1000 * MILLI, 5000 * MILLI);
    private static final Latency QUICK = new Latency(MILLI, MILLI);
    private static final Latency MOSTLY_SLOW = new Latency(MILLI, 80 * MILLI);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all have a tenth of a core,       110,  100,  60, false",
        "all have a quarter of a core,     270,  245, 100, false",
        "all share saturated cores,        900,  450, 550, false",
        "the leader has a tenth of a core, 900,  100,  60, true",
        "the others get far more,         2000,  300, 900, true",
    })
    void aLeaderThatWaitsForTheCpuHandsOverOnlyIfMoreIsToBeHad(
            String situation, long cpuAtStart, long leaderCpu, long followerCpu, boolean handsOver) {
        HandoverPolicy policy = new HandoverPolicy("a", TIMING);
        policy.observe(vitals("a", leaderCpu), followers(cpuAtStart));
        policy.elected(0);

        boolean decided = false;
        for (long now = 0; now < 60_000 * MILLI; now += TIMING.intervalNanos()) {
            Vitals leader = vitals("a", leaderCpu);
            policy.observe(leader, followers(followerCpu));
            decided |= policy.review(leader, followers(followerCpu), 1, idle(now), HandoverSettings.DEFAULT, now)
                    .isPresent();
        }

        assertThat(decided).as(situation).isEqualTo(handsOver);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "overload,                               85,  280,  90, 600, NONE",
        "overload that is steady,               200,  220,  80, 600, NONE",
        "overload beyond half a timeout,        700,  900, 300, 600, NONE",
        "a busy leader with a slow link,         40,   45,   2, 600, TRANSFER_OR_RESIGN",
        "a busy leader with an unsteady link,    85,  280,   2, 600, TRANSFER_OR_RESIGN",
        "overload and a very slow link,        3000, 3300,  90, 600, RESIGN",
        "a slow thread that gets little CPU,     85,  280,  90, 100, TRANSFER_OR_RESIGN",
    })
    void theLeadersOwnWorkDoesNotPassForASlowLink(
            String situation, long floorMillis, long medianMillis, long turnMillis, long leaderCpu, String means) {
        Latency slow = new Latency(floorMillis * MILLI, medianMillis * MILLI);
        Vitals leader = vitals(Map.of("b", slow, "c", slow), leaderCpu);
        Voters voters = new Voters(Map.of(
                "b", vitals(Map.of("a", slow, "c", QUICK), 530), "c", vitals(Map.of("a", slow, "b", QUICK), 530)), 3);
        HandoverPolicy policy = new HandoverPolicy("a", TIMING);
        policy.elected(0);

        Optional<HandoverPolicy.Decision> decision = Optional.empty();
        for (long now = 0; now < 60_000 * MILLI && decision.isEmpty(); now += TIMING.intervalNanos()) {
            policy.observe(leader, voters);
            policy.observeTurn(turnMillis * MILLI, now);
            decision = policy.review(leader, voters, 1, idle(now), HandoverSettings.DEFAULT, now);
        }

        assertThat(decision.map(made -> made.means().name()).orElse("NONE")).as(situation).isEqualTo(means);
    }

    @ParameterizedTest
    @CsvSource({
        " 300,    1, 60000, TRANSFER_OR_RESIGN",
        " 600,    1,  1500, TRANSFER_OR_RESIGN",
        "1500,  400,  1500, TRANSFER_OR_RESIGN",
        "5000,    1,  1500, RESIGN",
        "5000,    1,   900, NONE",
        " 700,  700, 60000, NONE",
        "5000, 5000, 60000, NONE",
        "5000, 1200, 60000, NONE",
    })
    void aDistantLeaderGoesOnlyIfThatLastsAndTheOthersCanElectAFasterOne(
            long leaderMillis, long othersMillis, long lastsMillis, String means) {
        Latency far = new Latency(leaderMillis * MILLI, leaderMillis * MILLI);
        Latency between = new Latency(othersMillis * MILLI, othersMillis * MILLI);
        Vitals leader = vitals(Map.of("b", far, "c", far), 500);
        Voters voters = new Voters(Map.of(
                "b", vitals(Map.of("a", far, "c", between), 500), "c", vitals(Map.of("a", far, "b", between), 500)), 3);
        HandoverPolicy policy = new HandoverPolicy("a", TIMING);
        policy.elected(0);

        Optional<HandoverPolicy.Decision> decision = Optional.empty();
        for (long now = 0; now < lastsMillis * MILLI && decision.isEmpty(); now += TIMING.intervalNanos()) {
            decision = policy.review(leader, voters, 1, idle(now), HandoverSettings.DEFAULT, now);
        }

        assertThat(decision.map(made -> made.means().name()).orElse("NONE")).isEqualTo(means);
    }

    static Pause.Traffic idle(long now) {
        return new Pause.Traffic(List.of(), false, false, now);
    }

    private static Voters followers(long cpuPermille) {
        return new Voters(Map.of("b", vitals("b", cpuPermille), "c", vitals("c", cpuPermille)), 3);
    }

    private static Vitals vitals(String id, long cpuPermille) {
        Map<String, Latency> roundTrips = new HashMap<>(Map.of("a", MOSTLY_SLOW, "b", QUICK, "c", QUICK));
        roundTrips.remove(id);
        return vitals(roundTrips, cpuPermille);
    }

    private static Vitals vitals(Map<String, Latency> roundTrips, long cpuPermille) {
        Vitals.Stage stage = new Vitals.Stage(1, 0, QUICK);
        return new Vitals(1, 1, 0, stage, stage, roundTrips, 0, cpuPermille, Optional.empty(), Optional.empty(),
                Map.of());
    }
}
