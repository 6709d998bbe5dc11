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

/** A few rows of the {@link FaultTable}, with timeouts for a busy machine. {@code -Dcanvass.rows} selects others. */
@Timeout(1800)
@EnabledIf(value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks", disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("promise")
class FaultTableIT {
    private static final String ROWS = "leader:killed,leader:host-lost,leader:state-hangs,"
            + "leader:peer-port-unreachable,follower:removed,leader:cannot-receive-large,follower:half-open-dialled";

    @Test
    void aFailingNodeFailsNoRequestToTheOthers() throws IOException, InterruptedException {
        List<String> arguments = List.of(Tempo.PATIENT.name(), System.getProperty("canvass.rows", ROWS));
        Namespaces.run(FaultTable.class, Duration.ofMinutes(25), arguments, Repository.application());
    }
}
