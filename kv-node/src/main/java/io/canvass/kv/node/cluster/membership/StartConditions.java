package io.canvass.kv.node.cluster.membership;

import java.nio.file.Path;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.raft.bootstrap.BootstrapRefusal;
import io.canvass.raft.bootstrap.BootstrapSettings;
import io.canvass.raft.storage.RocksRaftStore;

/** The refusals of {@link NodeBootstrapper} that need no other node, for a check before the start. */
public final class StartConditions {
    private StartConditions() {}

    /** @throws InvalidSettingException if the node could neither use its data directory nor form a cluster */
    public static void require(ClusterPlan plan, KvProperties properties) {
        Path data = Path.of(properties.dataDir()).toAbsolutePath().normalize();
        new RemovedMarker(properties.removedFile()).requireMissing(plan.nodeId(), data);
        new CopiedMarker(properties.copiedFile()).requireMissing(plan.nodeId(), data);
        BootstrapSettings settings = plan.bootstrapSettings(properties.cluster());
        if (settings.others().isEmpty() && settings.reach() == BootstrapSettings.Reach.OTHER_MACHINES && !settings.newCluster()
                && !RocksRaftStore.isFormatted(properties.raftDirectory())) {
            throw BootstrapMessages.refused(new BootstrapRefusal.Unconfirmed(), settings, data);
        }
    }
}
