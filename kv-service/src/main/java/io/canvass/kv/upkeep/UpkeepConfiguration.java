package io.canvass.kv.upkeep;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.disk.FreeSpace;
import io.canvass.kv.node.Replica;
import io.canvass.kv.node.StartupHook;
import io.canvass.kv.replica.Alarms;
import io.canvass.kv.replica.BackgroundWrites;
import io.canvass.kv.replica.RaftAccess;
import io.canvass.kv.replica.SpaceGuard;
import io.canvass.kv.replica.VersionGate;
import io.canvass.kv.store.CompactionPolicy;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.model.DiskReserve;
import io.canvass.kv.tasks.GuardedScheduler;
import io.canvass.kv.watch.WatchHub;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.transport.PeerSecurity;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Creates the background tasks that check and compact the state, and the startup step that heals it. */
@Configuration(proxyBeanMethods = false)
class UpkeepConfiguration {
    /** History may exceed its revision limit by 1/STEPS before it is compacted. */
    private static final long STEPS = 100;

    /** The longest pause between a gRPC client's attempts to connect, by default. */
    private static final Duration GRPC_RECONNECT_TIME = Duration.ofMinutes(2);

    /** Must not depend on the replica, which needs this bean in order to open. */
    @Bean
    CheckService checkService(KvProperties properties) {
        return new CheckService(properties.check().interval(), System::nanoTime);
    }

    @Bean
    Alarms stateAlarms(CheckService checks) {
        return checks::alarms;
    }

    @Bean(destroyMethod = "close")
    ReplicaChecks replicaChecks(
            Replica replica, KvStore store, CheckService service, SpaceGuard space, FreeSpace free,
            KvProperties properties) {
        LocalState own = new LocalState(store, space, () -> free.disk(properties.stateDirectory()));
        ScheduledThreadPoolExecutor executor = new GuardedScheduler("kv-replica-checks");
        ReplicaChecks checks = new ReplicaChecks(
                replica, replica, own, service, space, properties.check().interval(), executor);
        service.attach(
                replica.status().clusterId(),
                own,
                executor,
                replica::copyState,
                properties.snapshotDirectory().resolve("for-healing"));
        checks.start();
        return checks;
    }

    @Bean(destroyMethod = "close")
    HistoryCompactor historyCompactor(
            KvStore store, RaftAccess raft, VersionGate versions, BackgroundWrites writes, ReplicaChecks checks,
            KvProperties properties, Environment environment) {
        KvProperties.History bounds = properties.history();
        HistoryLimit limit = HistoryLimit.of(bounds, Binder.get(environment));
        HistoryCompactor compactor = new HistoryCompactor(
                store,
                new CompactionPolicy(
                        bounds.maxAge().toMillis(), bounds.maxRevisions(), bounds.maxRevisions() / STEPS),
                () -> limit.on(checks.disks()),
                System::nanoTime,
                () -> raft.leadership().here(),
                command -> versions.admits(command, raft.configuration()),
                writes::write,
                new GuardedScheduler("kv-history"));
        compactor.start(bounds.interval(), properties.etcd().isOn() ? GRPC_RECONNECT_TIME : Duration.ZERO);
        return compactor;
    }

    /** Must not depend on the replica, which needs this bean in order to open. */
    @Bean
    WatchedService watchedService() {
        return new WatchedService();
    }

    /** Watchers of the HTTP API need none of this, because they are told the current revision. */
    @Bean
    AutoCloseable watchedRanges(WatchedService service, Replica replica, WatchHub hub, KvStore store, KvProperties properties) {
        return properties.etcd().isOn()
                ? service.start(replica::status, replica, hub::watchedSpans, store::keepDeletionsApartFrom, properties.history().interval())
                : () -> {};
    }

    @Bean(destroyMethod = "close")
    Scrubber scrubber(KvStore store, KvProperties properties) {
        Scrubber scrubber = new Scrubber(
                store,
                properties.check().scrubInterval(),
                properties.check().scrubBytesPerSecond().toBytes());
        scrubber.start();
        return scrubber;
    }

    @Bean
    StartupHook diskReserve(FreeSpace free, KvProperties properties) {
        return new StartupHook() {
            @Override
            public void beforeApply(KvStore store) {
                // First, because a low disk starts the work that is timed.
                store.timeUpkeepWith(System::nanoTime);
                store.keepFree(() -> free.disk(properties.stateDirectory())
                        .map(disk -> new DiskReserve(disk.reserveBytes(), disk.inodes().free()))
                        .orElse(DiskReserve.NONE));
            }
        };
    }

    @Bean
    StartupHook stateHealing(KvProperties properties, PeerSecurity security) {
        return new StartupHook() {
            @Override
            public void beforeOpen(Formation formation, Map<String, String> peers) {
                new StateHealing(properties, formation, peers, security).runIfAsked();
            }
        };
    }
}
