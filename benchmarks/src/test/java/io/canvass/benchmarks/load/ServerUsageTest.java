package io.canvass.benchmarks.load;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ServerUsageTest {
    @Test
    void addsUserAndSystemTimeForAnyProcessName() {
        String stat = "4242 (tricky) name 9) S 1 4242 4242 0 -1 4194304 100 200 3 4 1500 250 7 8 20 0 12 0 99 1000 50";
        assertThat(ServerUsage.cpuSeconds(stat)).isEqualTo(17.5);
    }

    @Test
    void readsResidentMemory() {
        assertThat(ServerUsage.residentBytes("Name:\tjava\nVmPeak:\t 9000 kB\nVmRSS:\t    2048 kB\nThreads:\t3\n"))
                .isEqualTo(2048 * 1024);
    }

    @Test
    void addsBothKindsOfContextSwitches() {
        assertThat(ServerMeter.switches("Name:\tjava\nvoluntary_ctxt_switches:\t40\nnonvoluntary_ctxt_switches:\t2\n")).isEqualTo(42);
    }

    @Test
    void aThreadThatEndsDoesNotReduceTheContextSwitches() {
        assertThat(ServerMeter.increase(Map.of(Path.of("1"), 10L, Path.of("2"), 900L), Map.of(Path.of("1"), 15L, Path.of("3"), 2L))).isEqualTo(7);
    }

    @Test
    void usageOfAnExitedProcessIsUnknown() {
        ServerUsage gone = ServerUsage.of(List.of(Long.MAX_VALUE));
        assertThat(gone.cpuSecondsSince(gone)).isNegative();
        assertThat(gone.residentBytes()).isNegative();
    }
}
