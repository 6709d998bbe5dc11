package io.canvass.kv.etcd.call;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import static io.grpc.MethodDescriptor.MethodType.BIDI_STREAMING;
import static io.grpc.MethodDescriptor.MethodType.UNARY;
import static org.assertj.core.api.Assertions.assertThat;

class LeaderRequirementTest {
    private final LeaderRequirement requirement = new LeaderRequirement(Duration.ofNanos(100), 0);

    @Test
    void aStreamMayBeginDuringAnElection() {
        requirement.observe("kv-1", 1000);
        requirement.observe("", 1300);

        assertThat(requirement.refusesNew(BIDI_STREAMING, "")).isFalse();
        assertThat(requirement.endsStreams()).isFalse();
        assertThat(requirement.refusesNew(UNARY, "")).isTrue();
    }

    @Test
    void streamsFailAfterThreeElectionTimeoutsUntilALeaderIsKnown() {
        requirement.observe("", 301);

        assertThat(requirement.refusesNew(BIDI_STREAMING, "")).isTrue();
        assertThat(requirement.endsStreams()).isTrue();
        assertThat(requirement.refusesNew(BIDI_STREAMING, "kv-2")).isFalse();
        assertThat(requirement.refusesNew(UNARY, "kv-2")).isFalse();

        requirement.observe("kv-2", 302);

        assertThat(requirement.endsStreams()).isFalse();
    }
}
