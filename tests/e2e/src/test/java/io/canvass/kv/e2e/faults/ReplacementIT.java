package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * The short form of {@link Replacement}. It has four voters, because the three that remain are the fewest among which
 * a successor can do without the leader's uplink, and so looks faster.
 */
@Timeout(1200)
@EnabledIf(
        value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks",
        disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("full")
class ReplacementIT {
    @Test
    void aSnapshotThatFillsTheUplinkMovesNoLeaderAndFailsNoRequest() throws IOException, InterruptedException {
        List<String> arguments = List.of(Replacement.Form.SHORT.name(), "4");
        Namespaces.run(Replacement.class, Duration.ofMinutes(15), arguments, Repository.application());
    }
}
