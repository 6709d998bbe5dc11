package io.canvass.kv.e2e.faults;

import java.util.List;

import io.canvass.kv.e2e.harness.Ext4Disks;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nodes with the default settings, on ext4. On busy cores, the writes outrun a backup, which then aborts. */
@Timeout(1800)
@EnabledIf(value = "canMount", disabledReason = "only root can mount small disks")
@Tag("timed")
@Tag("alone")
class TimedAgedCluster {
    private final Ext4Disks volumes = new Ext4Disks(Integer.getInteger("canvass.aged.megabytes", 512));

    @RegisterExtension
    private final LocalCluster cluster =
            LocalCluster.ofRelease(TimedAgedCluster::application, volumes, 3).inOwnSessions();

    /** Without the optimizing compiler, hashing a backup takes many times as long. */
    private static List<String> application() {
        return Repository.application().stream().filter(flag -> !Repository.shortRunFlags().contains(flag)).toList();
    }

    static boolean canMount() {
        return Ext4Disks.missing().isEmpty();
    }

    @Test
    void nothingGrowsWithAge() throws Exception {
        int backups = Integer.getInteger("canvass.aged.backups", 2000);
        new AgedCluster(cluster, new AgedCluster.Plan(backups, 1, 1, 1.25, 1)).check(volumes);
    }
}
