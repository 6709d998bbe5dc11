package io.canvass.kv.e2e.load;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.e2e.harness.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** An {@link OverloadRun} with the default settings, for {@code -Dcanvass.overload.time}. */
@Tag("timed")
@Tag("alone")
@Timeout(value = 1, unit = TimeUnit.DAYS)
class TimedOverload {
    @RegisterExtension
    private final LocalCluster cluster = OverloadRun.cluster();

    @Test
    void smallWritesAndProbesSucceedInAnOverloadedCluster() throws IOException, InterruptedException {
        OverloadRun.Timing timing = new OverloadRun(cluster).check(Duration.parse(System.getProperty("canvass.overload.time", "PT10M")));
        assertThat(timing.probes().percentile(100)).as("the slowest probe, against the chart's timeout").isLessThan(Duration.ofSeconds(5));
        OverloadRun.Probe writes = timing.smallWrites();
        assertThat(writes.failures()).as("small writes that failed").isEmpty();
        // Not checked, because it depends on the machine.
        System.out.println("The 99th percentile of small writes is " + writes.percentile(99).toMillis() + " ms.");
    }
}
