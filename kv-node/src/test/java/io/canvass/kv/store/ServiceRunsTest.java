package io.canvass.kv.store;

import java.nio.file.Path;

import io.canvass.raft.simulation.MachineRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates transactions, counters, idempotency keys, leases, locks, watches and compaction on the real store, under
 * elections, crashes, clock errors and snapshots. {@code -Dsimulation.seeds=N} sets the number of runs, and
 * {@code -Dsimulation.first=N} the first seed.
 */
@Tag("gate")
class ServiceRunsTest {
    private static final long SEEDS = 5;
    private static final long LONG_SEEDS = 15;

    @TempDir
    Path directory;

    @Test
    void allClientResultsAreLinearizable() {
        run(Long.getLong("simulation.first", 1), Long.getLong("simulation.seeds", SEEDS));
    }

    @Test
    @Tag("long")
    void allClientResultsAreLinearizableInMoreRuns() {
        run(1, LONG_SEEDS);
    }

    private void run(long first, long seeds) {
        long commands = MachineRuns.run(first, seeds, ServiceMachine.in(directory));
        assertThat(commands).as("commands applied in " + seeds + " runs").isGreaterThan(20 * seeds);
    }
}
