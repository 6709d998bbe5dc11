package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs {@link PreferredLeader}. */
@Timeout(1200)
@EnabledIf(value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks", disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("full")
class PreferredLeaderIT {
    @Test
    void aNodeWithAHigherPriorityBecomesTheLeaderWithoutAFailedRequest() throws IOException, InterruptedException {
        Namespaces.run(PreferredLeader.class, Duration.ofMinutes(15), List.of(), Repository.application());
    }
}
