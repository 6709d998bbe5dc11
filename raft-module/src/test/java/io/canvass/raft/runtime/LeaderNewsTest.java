package io.canvass.raft.runtime;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class LeaderNewsTest {
    private static final long MILLI = 1_000_000;
    private static final long COMMIT = 7;

    private final LeaderNews news = new LeaderNews(1000 * MILLI);

    /** Returns the age just after the heartbeat. */
    private long hear(long stampMillis, long nowMillis) {
        news.heard("a", 1, stampMillis * MILLI, COMMIT, COMMIT, nowMillis * MILLI);
        return news.ageMillis(COMMIT, nowMillis * MILLI);
    }

    @ParameterizedTest
    @ValueSource(longs = {-5, 0, 5})
    void driftingClocksAddNoAgeEvenWithoutProbes(long driftMillis) {
        for (long beat = 1; beat < 1000; beat++) {
            assertThat(hear(beat * (10_000 + driftMillis), beat * 10_000)).isZero();
        }
    }

    @Test
    void onlyAnAnswerThatReportsNothingNewCorrectsALeadersClockThatStoodStill() {
        hear(100, 100);
        news.probeAnswered("a", 1, COMMIT + 1, 60_000 * MILLI, 60_001 * MILLI);
        news.probeAnswered("a", 2, COMMIT, 60_000 * MILLI, 60_001 * MILLI);
        news.probeAnswered("b", 1, COMMIT, 60_000 * MILLI, 60_001 * MILLI);
        assertThat(hear(200, 60_200)).isGreaterThan(59_000);

        news.probeAnswered("a", 1, COMMIT, 60_200 * MILLI, 60_201 * MILLI);
        assertThat(hear(300, 60_300)).isZero();
    }

    @Test
    void aNewLeadersMessagesCountFromBeforeAPauseForAnElectionTimeout() {
        news.paused(20_000 * MILLI, 30_000 * MILLI);

        assertThat(hear(100, 30_000)).isEqualTo(20_000);
        assertThat(hear(9000, 31_000)).isZero();
    }

    @Test
    void onlyTheEntriesThatWereMissedInAGapHoldTheAgeBack() {
        news.heard("a", 1, 0, 5, 5, 0);
        news.heard("a", 1, 100 * MILLI, 6, 5, 100 * MILLI);
        assertThat(news.ageMillis(5, 100 * MILLI)).as("an ordinary lag").isZero();

        news.heard("a", 1, 5100 * MILLI, 8, 6, 5100 * MILLI);
        news.heard("a", 1, 9100 * MILLI, 9, 7, 9100 * MILLI);
        news.heard("a", 1, 9200 * MILLI, 20, 8, 9200 * MILLI);

        assertThat(news.ageMillis(8, 9200 * MILLI)).as("since before the first gap").isEqualTo(9100);
        assertThat(news.ageMillis(9, 9200 * MILLI)).isZero();
    }
}
