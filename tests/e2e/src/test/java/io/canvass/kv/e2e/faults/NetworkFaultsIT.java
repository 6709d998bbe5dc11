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

/** Runs {@link NetworkFaults}. {@code -Dcanvass.network.full=true} selects the default election timeout and long faults. */
@Timeout(1200)
@EnabledIf(value = "io.canvass.kv.e2e.harness.Namespaces#mayCreate", disabledReason = "this user may not create network namespaces")
@Tag("gate")
class NetworkFaultsIT {
    @Test
    void onlyALeaderThatIsCutOffOrKilledIsReplaced() throws IOException, InterruptedException {
        // A long election timeout prevents unplanned elections while other tests run.
        List<String> times = Boolean.getBoolean("canvass.network.full") ? List.of("PT1S", "PT1M") : List.of("PT6S", "PT2S");
        Namespaces.run(NetworkFaults.class, Duration.ofMinutes(15), times, Repository.application());
    }
}
