package io.canvass.kv.etcd.call;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LeaderRequirementTest {
    private final LeaderRequirement requirement = new LeaderRequirement(Duration.ofNanos(100), 0);

    @Test
    void aCallMayBeginDuringAnElection() {
        requirement.observe("kv-1", 1000);
        requirement.observe("", 1300);

        assertThat(requirement.refusesNew("")).isFalse();
        assertThat(requirement.endsStreams()).isFalse();
    }

    @Test
    void streamsFailAfterThreeElectionTimeoutsUntilALeaderIsKnown() {
        requirement.observe("", 301);

        assertThat(requirement.refusesNew("")).isTrue();
        assertThat(requirement.endsStreams()).isTrue();
        assertThat(requirement.refusesNew("kv-2")).isFalse();

        requirement.observe("kv-2", 302);

        assertThat(requirement.endsStreams()).isFalse();
    }
}
