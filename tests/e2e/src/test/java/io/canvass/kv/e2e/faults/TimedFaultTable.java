package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.e2e.harness.Tempo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** The whole {@link FaultTable}, or the rows of {@code -Dcanvass.rows}. It has the default timeouts, so it runs by itself. */
@Timeout(value = 2, unit = TimeUnit.HOURS)
@EnabledIf(value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks", disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("timed")
@Tag("alone")
class TimedFaultTable {
    @Test
    void aFailingNodeFailsNoRequestToTheOthers() throws IOException, InterruptedException {
        List<String> arguments = List.of(Tempo.PRODUCTION.name(), System.getProperty("canvass.rows", "all"));
        Namespaces.run(FaultTable.class, Duration.ofHours(1), arguments, Repository.imageApplication());
    }
}
