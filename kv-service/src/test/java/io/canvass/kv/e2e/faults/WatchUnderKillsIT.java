package io.canvass.kv.e2e.faults;

import java.util.Random;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.load.WatchLoad;
import io.canvass.kv.e2e.load.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Watches several ranges while the leader is repeatedly killed under load. Clients resume on any node from their last
 * event ID, and a quarter of them stop reading for a while. Each must see every revision in its range once, complete
 * and in order.
 */
@Timeout(1800)
class WatchUnderKillsIT {
    @RegisterExtension
    // Progress events show which revision an idle stream has reached. Small buffers make unread streams lag.
    private final LocalCluster cluster =
            LocalCluster.of(3, "--kv.watch.progress-interval=1s", "--kv.watch.buffer-revisions=64");

    @Test
    @Tag("long")
    void streamsMissAndRepeatNothingWhenTheLeaderIsKilled() {
        run(1, 40);
    }

    @Test
    @Tag("long")
    void twoHundredStreamsMissAndRepeatNothingWhenTheLeaderIsKilledTenTimes() {
        run(10, 200);
    }

    private void run(int kills, int streams) {
        long seed = Long.getLong("canvass.seed", System.nanoTime());
        System.out.println("Watches under kills with -Dcanvass.seed=" + seed);
        try (Workload workload = Workload.on(cluster.urls());
                WatchLoad watches = new WatchLoad(cluster.urls(), Access.OPEN, streams, new Random(seed))) {
            workload.awaitProgress();
            watches.stallSome();
            for (int round = 1; round <= kills; round++) {
                LocalNode leader = cluster.awaitLeader();
                System.out.println("Round " + round + ": SIGKILL of " + leader);
                leader.kill();
                workload.awaitProgress();
                leader.start();
                leader.awaitReady();
            }
            watches.readOn();
            workload.stop();
            workload.verify(cluster.nodes().getFirst());
            watches.verify(cluster);
        }
    }
}
