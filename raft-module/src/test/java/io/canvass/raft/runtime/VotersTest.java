package io.canvass.raft.runtime;

import java.util.Map;
import java.util.Optional;

import io.canvass.raft.progress.Latency;
import io.canvass.raft.progress.Vitals;
import io.canvass.raft.progress.Voters;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class VotersTest {
    private static Vitals unansweredFor(long nanos) {
        Vitals.Stage stage = new Vitals.Stage(0, 0, Latency.UNKNOWN);
        return new Vitals(
                1, 1, 0, stage, stage, Map.of(), nanos, Vitals.UNKNOWN_CPU, Optional.empty(), Optional.empty(),
                Map.of());
    }

    @Test
    void anOldBrokenLinkDoesNotHideANewOne() {
        Voters voters =
                new Voters(Map.of("old", unansweredFor(21), "new", unansweredFor(2), "well", unansweredFor(0)), 5);
        assertThat(voters.longestUnansweredNanos(6)).isEqualTo(2);
        assertThat(voters.longestUnansweredNanos(1)).isZero();
    }
}
