package io.canvass.kv.backup;

import java.io.IOException;
import java.time.Clock;

import io.canvass.kv.config.ClusterPlan;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.node.Replica;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the beans that back up this node's replica. */
@Configuration(proxyBeanMethods = false)
class BackupConfiguration {
    /** Closed before the replica, so that a running backup does not delay shutdown. */
    @Bean(destroyMethod = "close")
    Backups backups(Replica replica, ClusterPlan plan, KvProperties properties) throws IOException {
        KvProperties.Backup bounds = properties.backup();
        return new Backups(
                replica::copyState,
                () -> replica.status().clusterId(),
                plan.nodeId(),
                new Backups.Limits(bounds.bytesPerSecond(), bounds.maxDuration(), bounds.maxVerifySize().toBytes()),
                properties.snapshotDirectory().resolve("verifying"),
                Clock.systemUTC());
    }
}
