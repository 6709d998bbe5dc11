package io.canvass.raft.progress;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.internal.Links;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The way from a to b, whose link has just broken. The relay c is nearer than d. */
class DetoursTest {
    private static final Timing TIMING = new Timing(1_000_000_000, 5_000_000_000L);

    private final PeerVitals peers = new PeerVitals(TIMING);
    private final List<String> members = new ArrayList<>(List.of("a", "b", "c", "d"));
    private final List<String> routes = new ArrayList<>();
    private boolean answers = true;
    private boolean trialAnswers;
    private long now;

    private final Detours detours = new Detours(TIMING, peers, new Ways() {
        @Override
        public boolean isRelay(String member) {
            return true;
        }

        @Override
        public void route(String peer, Optional<String> relay) {
            routes.add(relay.orElse("direct"));
        }

        @Override
        public boolean tryDirect(String peer) {
            return trialAnswers;
        }
    });

    @BeforeEach
    void breakTheLink() {
        check(1);
        answers = false;
        check(8);
        assertThat(routes).containsExactly("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void aDetourThatDoesNotWorkYetOutlastsAFewDirectAnswers(int count) {
        trialAnswers = true;
        check(count);
        trialAnswers = false;
        check(6);

        assertThat(routes).containsExactly("c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDetourEndsWhenTheDirectWayKeepsAnswering(boolean detourWorks) {
        answers = detourWorks;
        trialAnswers = true;
        check(14);

        assertThat(routes).containsExactly("c", "direct");
    }

    @Test
    void aPeerIsCutOffUntilItsDetourWorksOrTheLimitHasPassed() {
        long first = detours.longestCutOffNanos(Long.MAX_VALUE, now);
        assertThat(first).isBetween(8 * TIMING.intervalNanos(), 9 * TIMING.intervalNanos());
        check(2);
        assertThat(detours.longestCutOffNanos(Long.MAX_VALUE, now)).isEqualTo(first + 2 * TIMING.intervalNanos());
        assertThat(detours.longestCutOffNanos(first, now)).isZero();
        answers = true;
        check(1);
        assertThat(detours.longestCutOffNanos(Long.MAX_VALUE, now)).isZero();
    }

    @Test
    void aRemovedRelayIsLeftAsSoonAsThereIsAnother() {
        answers = true;
        members.remove("c");
        check(1);
        assertThat(routes).containsExactly("c", "d");
        members.remove("d");
        check(20);

        assertThat(routes).as("the only way that works").containsExactly("c", "d");
    }

    private void check(int times) {
        Configuration configuration = new Configuration(
                members.stream().map(id -> new Configuration.Member(key(id), id + ":1")).toList(), List.of());
        Map<String, Vitals> reports = new HashMap<>(Map.of(
                "a", LinksTest.report(Map.of("c", 1, "d", 9), Map.of()),
                "c", LinksTest.report(Map.of("a", 1, "b", 1), Map.of()),
                "d", LinksTest.report(Map.of("a", 9, "b", 9), Map.of())));
        reports.keySet().retainAll(members);
        peers.track(members.stream().skip(1).map(DetoursTest::key).toList());
        for (int i = 0; i < times; i++) {
            now += TIMING.intervalNanos();
            members.stream().filter(id -> answers || !id.equals("b")).forEach(id -> peers.answered(key(id), now, now));
            detours.review("a", configuration, now, Links.of(configuration, reports, "a", TIMING.timeoutNanos()));
        }
    }

    private static ReplicaKey key(String id) {
        return new ReplicaKey(id, new UUID(1, id.charAt(0)));
    }
}
