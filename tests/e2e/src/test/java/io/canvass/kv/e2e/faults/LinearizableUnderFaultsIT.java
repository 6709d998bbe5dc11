package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.Random;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.FaultySync;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.harness.SlowSyncs;
import io.canvass.kv.e2e.load.MixedLoad;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks all guarantees while three nodes suffer kills, pauses, full restarts and slow syncs. */
@Timeout(7200)
@EnabledIf(value = "canCompile", disabledReason = "the library that delays syncs is compiled by cc, on Linux only")
@Tag("long")
class LinearizableUnderFaultsIT {
    /** The minimum run time. Override with {@code -Dcanvass.faults.time=PT10M} (tests/README.md). */
    private static final Duration TIME = Duration.parse(System.getProperty("canvass.faults.time", "PT3M"));

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LONGEST_SYNC = ELECTION_TIMEOUT.multipliedBy(2);
    private static final Duration LONGEST_PAUSE = ELECTION_TIMEOUT.multipliedBy(4);

    /** Five slow syncs in a row, a paused node, and five elections. */
    private static final Duration LONGEST_OUTAGE = LONGEST_SYNC.multipliedBy(5).plus(LONGEST_PAUSE).plus(ELECTION_TIMEOUT.multipliedBy(5));

    private static final FaultySync FAULTY_SYNC = new FaultySync();

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(
            FAULTY_SYNC, 3, "--kv.raft.election-timeout=" + ELECTION_TIMEOUT.toMillis() + "ms",
            // With a small buffer, the streams that are not read fall behind it.
            MixedLoad.QUICK_PROGRESS, "--kv.watch.buffer-revisions=64");

    static boolean canCompile() {
        return FaultySync.missing().isEmpty();
    }

    @Test
    void theHistoryOfAllClientsIsLinearizable() throws InterruptedException {
        long seed = Long.getLong("canvass.seed", System.nanoTime());
        System.out.println("Faults for " + TIME + " with -Dcanvass.seed=" + seed);
        try (MixedLoad load = new MixedLoad(cluster, Access.OPEN, Pace.steady(Duration.ofMillis(50)))) {
            NodeFaults faults = causeFaults(new Random(seed), load);
            load.verify();
            Duration outage = load.longestPause(faults.fullStops());
            System.out.println("Longest time without an acknowledged write, apart from full stops: " + outage.toMillis() + " ms");
            assertThat(outage).isLessThan(LONGEST_OUTAGE);
        }
    }

    private NodeFaults causeFaults(Random random, MixedLoad load) throws InterruptedException {
        long begunNanos = System.nanoTime();
        NodeFaults faults = new NodeFaults(cluster, random, LONGEST_PAUSE);
        try (SlowSyncs slowSyncs = new SlowSyncs(FAULTY_SYNC, cluster.nodes(), new Random(random.nextLong()), LONGEST_SYNC)) {
            while (System.nanoTime() - begunNanos < TIME.toNanos() || !faults.hadEachKind()) {
                load.awaitProgress();
                faults.next();
            }
            System.out.println(faults + ", " + slowSyncs.delays() + " delays of syncs");
        }
        load.awaitProgress();
        return faults;
    }
}
