package io.canvass.kv.e2e.load;

import java.io.IOException;
import java.time.Duration;

import io.canvass.kv.e2e.harness.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A short {@link OverloadRun}. The two timeouts that count real time are long, so that a slow machine still serves
 * every request. {@link TimedOverload} has the defaults. It runs alone, because other clusters would starve its leader.
 */
@Tag("gate")
@Tag("alone")
@Timeout(900)
class ShortOverload {
    @RegisterExtension
    private final LocalCluster cluster =
            OverloadRun.cluster("--kv.request.timeout=40s", "--server.tomcat.connection-timeout=60s");

    @Test
    void anOverloadedClusterRefusesTheExcessAndKeepsItsLeader() throws IOException, InterruptedException {
        new OverloadRun(cluster).check(Duration.ofSeconds(70));
    }
}
