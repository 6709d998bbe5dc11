package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The long form of {@link Replacement}. It has the default timeouts, so it runs by itself. */
@Timeout(1200)
@EnabledIf(
        value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks",
        disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("timed")
@Tag("alone")
class TimedReplacement {
    @ParameterizedTest
    @ValueSource(strings = {"3", "5"})
    void aSnapshotThatFillsTheUplinkMovesNoLeaderAndFailsNoRequest(String voters)
            throws IOException, InterruptedException {
        List<String> arguments = List.of(Replacement.Form.LONG.name(), voters);
        Namespaces.run(Replacement.class, Duration.ofMinutes(15), arguments, Repository.imageApplication());
    }
}
