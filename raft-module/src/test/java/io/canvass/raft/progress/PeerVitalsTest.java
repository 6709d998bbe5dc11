package io.canvass.raft.progress;

import java.util.List;

import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PeerVitalsTest {
    private static final long T = 1_000_000_000;
    private static final ReplicaKey PEER = ReplicaKey.ofNode("n2");

    @Test
    void aPromptPeerGetsTwoTimeoutsForALargeProbe() {
        assertThat(timeUntilBlamed(T / 1000, T / 1000)).isEqualTo(2 * T);
        assertThat(timeUntilBlamed(T / 5, T / 5)).isEqualTo(2 * T);
    }

    @Test
    void aPeerWhoseSmallAnswersWaitGetsMoreTimeButNotUnlimitedTime() {
        assertThat(timeUntilBlamed(T / 1000, T / 5)).isEqualTo(6 * T);
    }

    @Test
    void aDistantPeerGetsTwoRoundTripsAndATimeout() {
        assertThat(timeUntilBlamed(T / 2, T / 2)).isEqualTo(2 * T);
        assertThat(timeUntilBlamed(3 * T / 2, 3 * T / 2)).isEqualTo(4 * T);
        assertThat(timeUntilBlamed(5 * T, 5 * T)).isEqualTo(11 * T);
    }

    private static long timeUntilBlamed(long bestNanos, long usualNanos) {
        PeerVitals peers = new PeerVitals(new Timing(T, 5 * T));
        peers.track(List.of(PEER));
        peers.askedLarge(PEER, 0);
        long now = 0;
        while (peers.answeringOnlySmall(now).isEmpty() && now < 100 * T) {
            now += T / 4;
            peers.answered(PEER, now - (now % T == 0 ? bestNanos : usualNanos), now);
        }
        return now;
    }
}
