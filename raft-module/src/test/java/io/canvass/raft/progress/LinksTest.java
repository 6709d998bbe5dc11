package io.canvass.raft.progress;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.canvass.raft.progress.internal.Links;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The voters are a, which leads, b and c. The observer is o. */
class LinksTest {
    private static final long MILLI = 1_000_000;

    private final Map<String, Vitals> reports = new HashMap<>();

    static Vitals report(Map<String, Integer> voters, Map<String, Integer> observers) {
        Vitals.Stage stage = new Vitals.Stage(1, 0, Latency.UNKNOWN);
        return new Vitals(1, 1, 0, stage, stage, trips(voters), 0, 0, Optional.empty(), Optional.empty(),
                trips(observers));
    }

    private static Map<String, Latency> trips(Map<String, Integer> millis) {
        Map<String, Latency> trips = new HashMap<>();
        millis.forEach((id, floor) -> trips.put(id, new Latency(floor * MILLI, 5000 * MILLI)));
        return trips;
    }

    private Links table() {
        return new Links(reports, Set.of("a", "b", "c"), 2, "a", 1000 * MILLI);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all are near,                    1,    1,    1, 0, 0, true",
        "all are far but in time,       999,  999,  999, 0, 0, true",
        "the followers are too far,       1,    1, 1000, 0, 1, false",
        "one follower is too far,         1, 1500, 1500, 1, 2, false",
        "one link of the leader is slow,  1, 1500,    1, 1, 1, true",
        "the leader fills its uplink,  1200, 1300,    1, 0, 0, true",
        "all are too far,              1500, 1500, 1500, 0, 1, false",
    })
    void aLinkWorksIfALeaderCanBeElectedOverIt(
            String situation, int ab, int ac, int bc, long brokenAtLeader, long brokenAtC, boolean replaceable) {
        reports.put("a", report(Map.of("b", ab, "c", ac), Map.of()));
        reports.put("b", report(Map.of("a", ab, "c", bc), Map.of()));
        reports.put("c", report(Map.of("a", ac, "b", bc), Map.of()));

        assertThat(table().brokenAt("a")).as(situation).isEqualTo(brokenAtLeader);
        assertThat(table().brokenAt("c")).as(situation).isEqualTo(brokenAtC);
        assertThat(table().without("a").hasDirectMajority("b")).as(situation).isEqualTo(replaceable);
    }

    @Test
    void aMemberWithoutAReportHasNoWorkingLinkAndBreaksNone() {
        reports.put("a", report(Map.of("b", 1), Map.of()));
        reports.put("b", report(Map.of("a", 1), Map.of()));

        assertThat(table().brokenAt("c")).isZero();
        assertThat(table().hasDirectMajority("c")).isFalse();
        assertThat(table().isReached("c")).isFalse();
        assertThat(table().isReached("o")).isFalse();
    }

    @Test
    void anObserversLinkIsBrokenOnlyIfAWitnessReachesBothEnds() {
        reports.put("a", report(Map.of("b", 1, "c", 1), Map.of()));
        reports.put("b", report(Map.of("a", 1, "c", 1), Map.of("o", 1)));
        reports.put("c", report(Map.of("a", 1, "b", 1), Map.of("o", 1500)));
        reports.put("o", report(Map.of("b", 1, "c", 1500), Map.of()));

        assertThat(table().isBroken("b", "o")).isFalse();
        assertThat(table().isBroken("c", "o")).as("an observer may be far away").isFalse();
        assertThat(table().isBroken("a", "o")).isTrue();
        assertThat(table().witnesses("a", "o")).containsExactly("b", "c");
        assertThat(table().relaysBetween("a", "o")).containsExactly("b", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anObserverIsNoPartOfAMajorityAndBreaksNoLinkBeforeItKnowsTheMembers(boolean knowsMembers) {
        reports.put("a", report(Map.of(), Map.of("o", 1)));
        reports.put("o", report(knowsMembers ? Map.of("a", 1) : Map.of(), Map.of()));

        assertThat(table().works("a", "o")).isEqualTo(knowsMembers);
        assertThat(table().isBroken("a", "o")).isFalse();
        assertThat(table().hasDirectMajority("a")).isFalse();
    }
}
