package io.canvass.kv.node.service;

import java.time.Duration;

import io.canvass.kv.node.ServiceLayer;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.TestSettings;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.ResultMemory;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.raft.runtime.Host;

/** The service layer on a {@link LocalStore}, with authentication on. Its threads run until the JVM ends. */
public final class LocalService {
    /** The maximum number of requests that wait for locks. */
    public static final int MAX_WAITING = 4;

    public final KvProperties settings = TestSettings.small();
    public final Capacity capacity = Capacity.of(settings);
    public final GuardedScheduler timers = new GuardedScheduler("kv-waits");
    public final LocalStore store = new LocalStore();
    public final WatchHub hub = new WatchHub(Host.SYSTEM, store, settings.watch());
    public final FakeDeadlines deadlines = new FakeDeadlines();
    public final FakeOutages outages = new FakeOutages();
    public final Security security;
    public final ServiceLayer layer;

    LocalService() {
        QueueWatch queues = new QueueWatch(Duration.ofMinutes(10), MAX_WAITING);
        store.observedBy(queues).observedBy(hub);
        hub.start();

        AuditLog audit = new AuditLog(1000, settings.security().auditWrites(), System::currentTimeMillis);
        security = Rights.guarding(store, audit);
        LeaseBudget.Sources leases = store.leaseSources(new LeaseLimit(new LeaseLimit.Budget("kv-1", capacity.leases())));
        ResultMemory results = new ResultMemory(Host.SYSTEM, capacity.resultBytes());
        layer = new ServiceLayer(timers, settings, capacity, new ServiceLayer.Sources(
                store, store, hub, queues, deadlines, leases, outages, results, security, audit));
    }
}
