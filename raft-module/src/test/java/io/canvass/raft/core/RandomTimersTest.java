package io.canvass.raft.core;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

/** All replicas share one election timeout, but each timer has a random duration. */
class RandomTimersTest {
    @Test
    void timersDifferBetweenReplicasAndBetweenRounds() {
        CoreFixture one = voters(3).draws(0, T - 1).start();
        CoreFixture other = voters(3).draws(T / 2, 0).start();
        assertThat(one.deadline()).isEqualTo(T + 1);
        assertThat(other.deadline()).isEqualTo(T + T / 2 + 1);

        one.timeReached(2 * T);
        other.timeReached(2 * T);

        assertThat(one.deadline()).isEqualTo(4 * T);
        assertThat(other.deadline()).isEqualTo(3 * T + 1);
    }
}
