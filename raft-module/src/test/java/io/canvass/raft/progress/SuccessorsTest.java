package io.canvass.raft.progress;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The voter a leads. The others apply a batch in 2 to 5 ms, with b as the fastest and e as the slowest. */
class SuccessorsTest {
    private static final long MILLI = 1_000_000;
    private static final List<String> VOTERS = List.of("a", "b", "c", "d", "e");

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "speed decides among equals,             '',       '', bcde",
        "priority outranks speed,                '',       d,  dbce",
        "a broken link outranks speed,           bc,       '', debc",
        "a broken link outranks priority,        bc,       c,  decb",
        "fewer broken links win,                 bc bd,    b,  ecdb",
        "a voter without a majority is left out, bc bd be, b,  cde",
    })
    void theFewestBrokenLinksWinThenPriorityAndThenSpeed(
            String situation, String brokenLinks, String preferred, String order) {
        Map<String, Vitals> others = new HashMap<>();
        VOTERS.stream().skip(1).forEach(id -> others.put(id, vitals(id, id.equals(preferred) ? 1 : 0, brokenLinks)));
        HandoverPolicy policy = new HandoverPolicy("a", new Timing(1000 * MILLI, 5000 * MILLI));
        policy.elected(0);

        policy.review(vitals("a", 0, brokenLinks), new Voters(others, VOTERS.size()), 1,
                HandoverPolicyTest.idle(0), HandoverSettings.DEFAULT, 0);

        assertThat(String.join("", policy.ranking())).as(situation).isEqualTo(order);
    }

    private static Vitals vitals(String id, int priority, String brokenLinks) {
        Map<String, Latency> roundTrips = new HashMap<>();
        VOTERS.stream()
                .filter(other -> !other.equals(id))
                .filter(other -> !brokenLinks.contains(id + other) && !brokenLinks.contains(other + id))
                .forEach(other -> roundTrips.put(other, millis(1)));
        Vitals.Stage log = new Vitals.Stage(1, 0, millis(1));
        Vitals.Stage state = new Vitals.Stage(1, 0, millis(1 + VOTERS.indexOf(id)));
        return new Vitals(1, 1, priority, log, state, roundTrips, 0, 500, Optional.empty(), Optional.empty(),
                Map.of());
    }

    private static Latency millis(int count) {
        return new Latency(count * MILLI, count * MILLI);
    }
}
