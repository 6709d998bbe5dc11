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
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIf;

/** A few rows of the {@link FaultTable}, with timeouts for a busy machine. {@code -Dcanvass.rows} selects others. */
@Timeout(1800)
@EnabledIf(value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks", disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("gate")
class FaultTableIT {
    @Test
    void aFailingNodeFailsNoRequestToTheOthers() throws IOException, InterruptedException {
        run(System.getProperty("canvass.rows", "leader:broken-link,leader:killed"));
    }

    @Test
    @Tag("full")
    @DisabledIfSystemProperty(named = "canvass.rows", matches = ".+")
    void neitherDoesALostHostAHangingDiskAFailingConnectionOrARemoval() throws IOException, InterruptedException {
        run("leader:host-lost,leader:state-hangs,leader:peer-port-unreachable,follower:removed,"
                + "leader:cannot-receive-large,follower:half-open-dialled");
    }

    private static void run(String rows) throws IOException, InterruptedException {
        List<String> arguments = List.of(Tempo.PATIENT.name(), rows);
        Namespaces.run(FaultTable.class, Duration.ofMinutes(25), arguments, Repository.application());
    }
}
