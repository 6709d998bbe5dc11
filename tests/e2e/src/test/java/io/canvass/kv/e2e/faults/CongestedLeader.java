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

/**
 * The row of the {@link FaultTable} whose round trip exceeds the election timeout. It needs the default timeouts,
 * because a connection ends if its round trip exceeds 3 s.
 */
@Timeout(1800)
@EnabledIf(
        value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks",
        disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("full")
@Tag("alone")
class CongestedLeader {
    @Test
    void failsNoRequestToTheOthers() throws IOException, InterruptedException {
        List<String> arguments = List.of(Tempo.PRODUCTION.name(), "leader:congested-links");
        Namespaces.run(FaultTable.class, Duration.ofMinutes(25), arguments, Repository.imageApplication());
    }
}
