package io.canvass.kv.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.canvass.kv.backup.schedule.BackupPlan;
import io.canvass.kv.backup.schedule.EarlierBackups;
import io.canvass.kv.backup.schedule.ScheduledBackups;
import io.canvass.kv.config.ClusterPlan;
import io.canvass.kv.config.DataPaths;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.node.Replica;
import io.canvass.kv.node.StartupHook;
import io.canvass.raft.storage.Formation;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the beans that back up this node's replica. */
@Configuration(proxyBeanMethods = false)
class BackupConfiguration {
    /** Closed before the replica, so that a running backup does not delay shutdown. */
    @Bean(destroyMethod = "close")
    Backups backups(Replica replica, ClusterPlan plan, KvProperties properties) throws IOException {
        return create(replica, plan, properties, "verifying");
    }

    @Bean
    BackupPlan backupPlan(KvProperties properties) {
        return BackupPlan.check(properties);
    }

    /** Also without a destination, because its settings may be what the new nodes still lack. */
    @Bean
    StartupHook emptyFormation(KvProperties properties) {
        return new StartupHook() {
            @Override
            public void beforeOpen(Formation formation, Map<String, String> peers) {
                if (formation instanceof Formation.Founding founding) {
                    Path file = DataPaths.formedEmpty(Path.of(properties.dataDir()));
                    EarlierBackups.noteFormation(file, founding, Instant.now());
                }
            }
        };
    }

    /** Has its own {@link Backups}, so that a slow destination never blocks an operator's snapshot. */
    @Bean(initMethod = "start", destroyMethod = "close")
    ScheduledBackups scheduledBackups(BackupPlan schedule, Replica replica, ClusterPlan plan, KvProperties properties, MeterRegistry registry)
            throws IOException {
        ScheduledBackups scheduled = new ScheduledBackups(
                schedule, schedule::open, create(replica, plan, properties, "scheduled"), new ThisNode(replica), Clock.systemUTC());
        scheduled.registerMeters(registry);
        return scheduled;
    }

    private static Backups create(Replica replica, ClusterPlan plan, KvProperties properties, String scratch) throws IOException {
        KvProperties.Backup bounds = properties.backup();
        return new Backups(
                replica::copyState,
                () -> replica.status().clusterId(),
                plan.nodeId(),
                new Backups.Limits(bounds.bytesPerSecond(), bounds.maxDuration(), bounds.maxVerifySize().toBytes()),
                properties.snapshotDirectory().resolve(scratch),
                Clock.systemUTC());
    }

    private record ThisNode(Replica replica) implements ScheduledBackups.Node {
        private static final long CATCH_UP_SECONDS = 30;

        @Override
        public UUID clusterId() {
            return replica.status().clusterId();
        }

        @Override
        public boolean leads() {
            return replica.leadership().here();
        }

        @Override
        public boolean catchUp() throws InterruptedException {
            try {
                replica.readIndex().get(CATCH_UP_SECONDS, TimeUnit.SECONDS);
                return true;
            } catch (ExecutionException | TimeoutException _) {
                return false;
            }
        }
    }
}
