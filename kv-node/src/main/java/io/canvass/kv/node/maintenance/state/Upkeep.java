package io.canvass.kv.node.maintenance.state;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.BackgroundWrites;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.SpaceGuard;
import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.model.DiskReserve;
import io.canvass.raft.runtime.Host;
import io.grpc.BindableService;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The background tasks that compare, verify and compact the state. */
public final class Upkeep implements AutoCloseable {
    /** The longest pause between a gRPC client's attempts to connect, by default. */
    private static final Duration GRPC_RECONNECT_TIME = Duration.ofMinutes(2);

    private static final long ADVICE_SECONDS = 10;

    private final Host host;
    private final KvProperties settings;
    private final FreeSpace free;
    private final SpaceGuard space;
    private final LeaseLimit leases;
    private final CheckService checkService;
    private final WatchedService watchedService;
    private final List<Runnable> stops = new ArrayList<>();

    public Upkeep(Host host, KvProperties settings, FreeSpace free, SpaceGuard space, LeaseLimit leases) {
        this.host = host;
        this.settings = settings;
        this.free = free;
        this.space = space;
        this.leases = leases;
        checkService = new CheckService(host, settings.check().interval(), host::nanoTime);
        watchedService = new WatchedService(host);
    }

    /** For the peer port. */
    public List<BindableService> services() {
        return List.of(checkService, watchedService);
    }

    public Alarms alarms() {
        return checkService::alarms;
    }

    /** Called once, before any entry is applied. */
    public void follow(KvStore store) {
        store.space().keepFree(() -> free.disk(settings.stateDirectory())
                .map(disk -> new DiskReserve(disk.reserveBytes(), disk.inodes().free()))
                .orElse(DiskReserve.NONE));
    }

    /** Starts the tasks, and returns their metrics. */
    public MeterBinder start(Replica replica, WatchHub hub, BackgroundWrites writes, HistoryLimit limit) {
        KvStore store = replica.store();
        ReplicaChecks checks = startChecks(replica);

        KvProperties.History bounds = settings.history();
        GuardedScheduler thread = new GuardedScheduler(host, "kv-history");
        HistoryCompactor compactor = new HistoryCompactor(
                store,
                limit,
                new HistoryCompactor.Disks(checks::disks, () -> space.shortage().isPresent()),
                host::nanoTime,
                () -> replica.leadership().here(),
                writes::write,
                thread);
        stops.add(compactor::close);
        compactor.start(bounds.interval(), settings.etcd().isOn() ? GRPC_RECONNECT_TIME : Duration.ZERO);
        DiskAdvice advice = new DiskAdvice(compactor::lastingBytes, () -> free.disk(settings.stateDirectory()));
        TransferAdvice transfers = transferAdvice(store);
        var _ = thread.scheduleWithFixedDelay(() -> {
            advice.check();
            transfers.check();
        }, 0, ADVICE_SECONDS, TimeUnit.SECONDS);
        // Watchers of the HTTP API need none of this, because they are told the current revision.
        if (settings.etcd().isOn()) {
            stops.add(watchedService.start(
                    replica::status, replica, hub::watchedSpans, store::keepDeletionsApartFrom, bounds.interval()));
        }

        KvProperties.Check check = settings.check();
        Scrubber scrubber = new Scrubber(host, store, check.scrubInterval(), check.scrubBytesPerSecond().toBytes());
        stops.add(scrubber::close);
        scrubber.start();
        return registry -> List.of(compactor, advice).forEach(meters -> meters.bindTo(registry));
    }

    private TransferAdvice transferAdvice(KvStore store) {
        TransferAdvice.Limits limits = new TransferAdvice.Limits(
                settings.backup().maxVerifySize().toBytes(),
                settings.raft().log().holdSize().toBytes(),
                settings.raft().snapshot().bytesPerSecond());
        return new TransferAdvice(limits, store::sizeBytes, store.space()::appliedBytes, host::nanoTime);
    }

    private ReplicaChecks startChecks(Replica replica) {
        LocalState own = new LocalState(replica.store(), space, leases, () -> free.disk(settings.stateDirectory()));
        GuardedScheduler thread = new GuardedScheduler(host, "kv-replica-checks");
        ReplicaChecks checks =
                new ReplicaChecks(replica, replica, own, checkService, space, settings.check().interval(), thread);
        stops.add(checks::close);
        Path copies = settings.snapshotDirectory().resolve("for-healing");
        checkService.attach(replica.status().clusterId(), own, thread, replica.node()::copyState, copies);
        checks.start();
        return checks;
    }

    @Override
    public void close() {
        stops.reversed().forEach(Runnable::run);
    }
}
