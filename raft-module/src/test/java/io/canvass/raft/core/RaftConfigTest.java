package io.canvass.raft.core;

import java.util.Arrays;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.CLUSTER;
import static io.canvass.raft.core.CoreFixture.N1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Validation and production defaults of the core's settings. */
class RaftConfigTest {
    private static RaftConfig timed(long electionTimeout, long heartbeat, long commitDelay) {
        return new RaftConfig(CLUSTER, N1, electionTimeout, heartbeat, commitDelay, 1, 1, 1, 1, 1, 1, true, false, 0);
    }

    private static RaftConfig bounded(int... bounds) {
        return new RaftConfig(
                CLUSTER, N1, 1000, 100, 0, bounds[0], bounds[1], bounds[2], bounds[3], bounds[4], bounds[5], true,
                false, 0);
    }

    private static RaftConfig of(ReplicaKey self) {
        return new RaftConfig(CLUSTER, self, 1000, 100, 0, 1, 1, 1, 1, 1, 1, true, false, 0);
    }

    @Test
    void theHeartbeatIsAboveZeroAndAtMostHalfTheElectionTimeout() {
        assertThatCode(() -> timed(2, 1, 0)).doesNotThrowAnyException();
        assertThatCode(() -> timed(1001, 500, 0)).doesNotThrowAnyException();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> timed(1000, 501, 0))
                .withMessage("The heartbeat interval (501 ns) must be above zero and at most half"
                        + " the election timeout (1000 ns)");
        assertThatIllegalArgumentException().isThrownBy(() -> timed(1000, 0, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> timed(1000, -1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> timed(0, 0, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> timed(0, 1, 0));
    }

    @Test
    void commitDelayMustNotBeNegative() {
        assertThatCode(() -> timed(1000, 100, 0)).doesNotThrowAnyException();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> timed(1000, 100, -1))
                .withMessage("The commit delay must not be negative: -1 ns");
    }

    @Test
    void everyLimitIsAboveZero() {
        assertThatCode(() -> bounded(1, 1, 1, 1, 1, 1)).doesNotThrowAnyException();
        for (int which = 0; which < 6; which++) {
            int[] bounds = {1, 1, 1, 1, 1, 1};
            bounds[which] = 0;
            assertThatIllegalArgumentException()
                    .as(Arrays.toString(bounds))
                    .isThrownBy(() -> bounded(bounds))
                    .withMessageEndingWith("maxTailBytes must all be above zero");
        }
    }

    @Test
    void replicaNeedsANodeIdAndADirectoryId() {
        assertThatIllegalArgumentException().isThrownBy(() -> of(ReplicaKey.NONE));
        assertThatIllegalArgumentException().isThrownBy(() -> of(ReplicaKey.ofNode("n1")));
    }

    @Test
    void productionHeartbeatIsATenthOfTheTimeoutAndCommitsAreNotDelayed() {
        assertThat(RaftConfig.of(CLUSTER, N1, 1_000_000_000))
                .isEqualTo(new RaftConfig(
                        CLUSTER, N1, 1_000_000_000, 100_000_000, 0, 1 << 20, 64, 16 << 20, 64 << 20, 10_000,
                        8 << 20, true, false, 0));
    }
}
