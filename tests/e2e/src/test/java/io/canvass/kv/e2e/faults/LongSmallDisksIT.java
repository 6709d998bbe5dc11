package io.canvass.kv.e2e.faults;

import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Ext4Disks;
import io.canvass.kv.e2e.harness.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@link SmallDisks} on ext4. {@code -Dcanvass.disks.seed} repeats an order. */
@Timeout(1800)
@EnabledIf(
        value = "io.canvass.kv.e2e.faults.TimedAgedCluster#canMount",
        disabledReason = "only root can mount small disks")
@Tag("long")
class LongSmallDisksIT {
    @RegisterExtension
    private final LocalCluster cluster =
            LocalCluster.in(new Ext4Disks(512), 3, AgedClusterIT.SETTINGS).inOwnSessions().withEtcdPorts();

    @Test
    void noWorkTakesTheReserveOrAPromisedUndo(@TempDir Path folder) throws Exception {
        new SmallDisks(cluster, folder, Long.getLong("canvass.disks.seed", System.nanoTime()))
                .run(Integer.getInteger("canvass.disks.rounds", 5));
    }

    @Test
    void historyMakesRoomForTheSnapshotOfAReturningMember(@TempDir Path folder) throws Exception {
        new SmallDisks(cluster, folder, 1).returnToATightDisk();
    }
}
