package io.canvass.kv.node.health;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ObservedAgeTest {
    private static final long SECOND = 1_000_000_000;

    private final ObservedAge silence = new ObservedAge();

    @Test
    void aPauseDoesNotCountButTheSilenceAroundItDoes() {
        silence.observe(500, SECOND);
        silence.observe(10_500, SECOND);

        assertThat(silence.millis(13_500, 0, 4 * SECOND)).isEqualTo(3500);
    }

    @Test
    void aContactEndsTheSilence() {
        silence.observe(5000, SECOND);

        assertThat(silence.millis(20, 0, 2 * SECOND)).isEqualTo(20);
    }

    @Test
    void aLoopThatHangsCountsUntilItRunsAgain() {
        silence.observe(0, SECOND);

        assertThat(silence.millis(8000, 8000, SECOND)).isEqualTo(8000);
        assertThat(silence.millis(8000, 0, SECOND)).isZero();
    }
}
