package io.canvass.kv.node.maintenance.backup;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.schedule.EarlierBackups;
import io.canvass.kv.node.maintenance.backup.schedule.ScheduledBackups;
import io.canvass.kv.node.replication.startup.StartupHook;
import io.canvass.raft.storage.Formation;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Notes how the cluster was formed, and reports on its backups. */
@Configuration(proxyBeanMethods = false)
class BackupConfiguration {
    /** Also without a destination, because its settings may be what the new nodes still lack. */
    @Bean
    StartupHook emptyFormation(KvProperties properties) {
        return new StartupHook() {
            @Override
            public void beforeOpen(Formation formation, Map<String, String> peers) {
                if (formation instanceof Formation.Founding founding) {
                    Path file = DataPaths.formedEmpty(Path.of(properties.dataDir()));
                    EarlierBackups.noteFormation(file, founding, properties.backup().destination(), Instant.now());
                }
            }
        };
    }

    @Bean
    MeterBinder backupMeters(ScheduledBackups scheduled) {
        return scheduled::registerMeters;
    }
}
