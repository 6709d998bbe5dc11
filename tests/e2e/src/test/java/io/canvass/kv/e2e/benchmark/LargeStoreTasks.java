package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * The small form of {@code bin/bench large}, without a memory limit. The folders differ in size. Its writes have a
 * fixed rate, which a node that has just started cannot serve beside other clusters.
 */
@Timeout(1200)
@EnabledIf(
        value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks",
        disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("full")
@Tag("alone")
class LargeStoreTasks {
    @Test
    void aStoreRestartsCountsGrowsAndIsRestoredWithTheSameKeys() throws IOException, InterruptedException {
        List<String> flags =
                List.of("-XX:TieredStopAtLevel=1", "-Dcanvass.bench.keys=200350", "-Dcanvass.bench.value-size=400");
        LargeStore.runInNamespaces(flags, Repository.application());
    }
}
