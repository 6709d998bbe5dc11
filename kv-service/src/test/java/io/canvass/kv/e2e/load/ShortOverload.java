package io.canvass.kv.e2e.load;

import java.io.IOException;
import java.time.Duration;

import io.canvass.kv.e2e.harness.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A short {@link OverloadRun}. Its request timeout is long, so that a slow machine still serves every probe.
 * {@link TimedOverload} has the default. Its name keeps it out of the parallel test runs, where other clusters would
 * starve its leader. {@code .ci/run} runs it by itself.
 */
@Tag("promise")
@Timeout(900)
class ShortOverload {
    @RegisterExtension
    private final LocalCluster cluster = OverloadRun.cluster("--kv.request.timeout=40s");

    @Test
    void anOverloadedClusterRefusesTheExcessAndKeepsItsLeader() throws IOException, InterruptedException {
        new OverloadRun(cluster).check(Duration.ofSeconds(70));
    }
}
