package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Tempo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs {@link DetourFaults}. {@code -Dcanvass.tempo=PRODUCTION} selects the default timeouts. */
@Timeout(1200)
@EnabledIf(
        value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks",
        disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("full")
class DetourFaultsIT {
    @Test
    void detoursKeepTheHistoryLinearizableAndCarryASnapshot() throws IOException, InterruptedException {
        List<String> tempo = List.of(System.getProperty("canvass.tempo", Tempo.PATIENT.name()));
        Namespaces.run(DetourFaults.class, Duration.ofMinutes(15), tempo, Repository.application());
    }
}
