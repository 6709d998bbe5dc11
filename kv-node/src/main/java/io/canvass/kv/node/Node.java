package io.canvass.kv.node;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.node.cluster.control.Administration;
import io.canvass.kv.node.cluster.control.AlarmService;
import io.canvass.kv.node.cluster.control.ClusterAdmin;
import io.canvass.kv.node.cluster.control.ClusterAlarms;
import io.canvass.kv.node.cluster.membership.EtcdUrls;
import io.canvass.kv.node.cluster.membership.Membership;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.health.NodeHealth;
import io.canvass.kv.node.lease.Door;
import io.canvass.kv.node.lease.ExpiryListener;
import io.canvass.kv.node.lease.LeaseDeadlines;
import io.canvass.kv.node.lease.LeaseTimes;
import io.canvass.kv.node.lease.Leasing;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.maintenance.backup.Backups;
import io.canvass.kv.node.maintenance.backup.NodeBackups;
import io.canvass.kv.node.maintenance.backup.schedule.BackupPlan;
import io.canvass.kv.node.maintenance.backup.schedule.ScheduledBackups;
import io.canvass.kv.node.maintenance.state.HistoryLimit;
import io.canvass.kv.node.maintenance.state.Upkeep;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.DuplicateAlarms;
import io.canvass.kv.node.replication.Forwarding;
import io.canvass.kv.node.replication.LeadershipHandover;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.ResultMemory;
import io.canvass.kv.node.replication.SpaceGuard;
import io.canvass.kv.node.replication.WriteOutcomes;
import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.kv.node.security.AdminFile;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.security.Issuer;
import io.canvass.kv.node.security.JwtVerifier;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.LeaseBudget;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.LeaseDemand;
import io.canvass.raft.runtime.Host;
import io.grpc.BindableService;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything between the APIs and the disk. The constructor starts the parts, and {@link #close} stops them in reverse
 * order. Each public field is a Spring bean.
 *
 * <p>The node takes requests once its {@link #gate} is started.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    public final NodeGate gate = new NodeGate();
    public final WriteOutcomes outcomes = new WriteOutcomes();
    public final FreeSpace freeSpace;
    public final LeaseTimes leaseTimes;
    public final Door door;
    public final LeaseLimit leaseLimit;
    public final QueueWatch queueWatch;
    public final Replica replica;
    public final KvStore store;
    public final Replication replication;
    public final LeaseDeadlines deadlines;
    public final WatchHub hub;
    public final MeterBinder watchMeters;
    public final MeterBinder historyMeters;
    public final EtcdUrls etcdUrls;
    public final Backups backups;
    public final ScheduledBackups scheduledBackups;
    public final NodeHealth health;
    public final ClusterAlarms alarms;
    public final ClusterAdmin admin;
    public final AuditLog audit;
    public final Security security;
    public final ServiceLayer services;
    public final LeadershipHandover handover;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    /** The settings, and the plan and limits that are derived from them. */
    public record Settings(KvProperties kv, ClusterPlan plan, Capacity capacity, HistoryLimit history) {}

    /**
     * The parts outside the node that observe it.
     *
     * @param alarms the alarms of parts outside the node, such as its certificates
     * @param alarmService reports the alarms to peers, even after the replica has halted
     */
    public record Observers(Spans spans, ExpiryListener expiries, List<Alarms> alarms, AlarmService alarmService) {}

    /** @throws RuntimeException if the node cannot start; the message is for the operator, and nothing stays open */
    public Node(Platform platform, Settings settings, Observers observers) {
        Host host = platform.host();
        KvProperties kv = settings.kv();
        ClusterPlan plan = settings.plan();
        Capacity capacity = settings.capacity();
        // Wrong settings must fail before the node takes part in an election.
        AdminFile adminFile = AdminFile.of(kv.security());
        List<Issuer> issuers = Issuer.all(kv.security());
        BackupPlan backupPlan = BackupPlan.check(kv);
        try {
            // What the replica needs when it opens. The peer port refuses calls until each part has started.
            freeSpace = own(FreeSpace.watch(host, platform.disks(), List.of(kv.raftDirectory(), kv.stateDirectory()),
                    kv.disk().minFree().toBytes(), kv.disk().interval()));
            SpaceGuard space = new SpaceGuard(freeSpace);
            Leasing leases = new Leasing(host);
            leaseTimes = leases.times();
            door = leases.door();
            queueWatch = new QueueWatch(kv.lock().maxWait(), capacity.waiters());
            Forwarding forwarding = own(new Forwarding(host, kv, gate, space, leaseTimes, observers.spans()));
            leaseLimit = new LeaseLimit(new LeaseLimit.Budget(plan.nodeId(), capacity.leases()));
            Upkeep upkeep = new Upkeep(host, kv, freeSpace, space, leaseLimit);
            Membership membership = new Membership(host, kv);
            Administration administration = new Administration(host, observers.alarmService());
            List<BindableService> peerServices = new ArrayList<>(List.of(forwarding.service(), leases.service()));
            List.of(upkeep.services(), membership.services(), administration.services()).forEach(peerServices::addAll);

            // Consensus, its log and the state.
            replica = own(platform.replica().open(peerServices, forwarding.listener(), opened -> {
                upkeep.follow(opened);
                leases.follow(opened);
                opened.observe(queueWatch);
            }));
            store = replica.store();

            // Reads and writes on any node.
            ResultMemory results = new ResultMemory(host, capacity.resultBytes());
            GuardedScheduler ticks = new GuardedScheduler(host, "kv-tick");
            started.push(ticks::shutdownNow);
            Forwarding.Started writes = forwarding.start(replica, replica, replica.machine(), capacity, results, ticks);
            replication = writes.replication(plan.httpUrls(), store, outcomes, leases.renewer(replica));
            deadlines = leases.deadlines(replica);
            hub = own(new WatchHub(host, store.queries(), capacity.fit(kv.watch())));
            watchMeters = hub.meterBinder();
            store.observe(hub);
            hub.start();

            // Work in the background.
            leases.start(replica, forwarding, kv, observers.expiries(), ticks);
            historyMeters = own(upkeep).start(replica, hub, writes.background(), settings.history());
            Alarms ofMembers = own(membership).start(plan, replica, gate, platform.peerSecurity(), platform.dialer());
            etcdUrls = membership.startEtcdUrls(replica);
            NodeBackups copies = own(NodeBackups.start(backupPlan, replica, writes.background(), plan, kv));
            backups = copies.requested();
            scheduledBackups = copies.scheduled();
            gate.refuseClientsWhile(scheduledBackups::whyClientsAreRefused);
            replica.node().use(writes.vitals(platform.cpuNanos(), copies::isSending));

            // What operators see and do.
            List<Alarms> raised = new ArrayList<>(List.of(scheduledBackups, ofMembers, store::alarms, space::alarms,
                    new DuplicateAlarms(replica, replica), upkeep.alarms()));
            raised.addAll(observers.alarms());
            health = own(new NodeHealth(host, replica, gate, membership.status(), store, plan.httpUrls(), kv, raised));
            health.start();
            alarms = administration.startAlarms(replica, health);
            admin = administration.start(plan, kv, replica, gate, alarms, health.links(), scheduledBackups);

            // What the APIs call.
            audit = new AuditLog(kv.security().auditEntries(), kv.security().auditWrites(), host::currentTimeMillis);
            Path savedKeys = DataPaths.issuers(Path.of(kv.dataDir()));
            Optional<JwtVerifier> jwts = issuers.isEmpty()
                    ? Optional.empty()
                    : Optional.of(own(new JwtVerifier(issuers, savedKeys, host::currentTimeMillis)));
            security = Security.of(kv.security(), store::auth, adminFile, jwts, host::currentTimeMillis, audit);
            GuardedScheduler timers = new GuardedScheduler(host, "kv-waits");
            started.push(timers::shutdownNow);
            LeaseBudget.Sources leaseUse = new LeaseBudget.Sources(leaseLimit, leaseTimes::size, leaseTimes.owners(),
                    LeaseDemand.in(store));
            services = new ServiceLayer(timers, kv, capacity, new ServiceLayer.Sources(replication, store.queries(),
                    hub, queueWatch, deadlines, leaseUse, health, results, security, audit));
            handover = new LeadershipHandover(replica, kv.raft().electionTimeout(), timers);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private <T extends AutoCloseable> T own(T part) {
        started.push(part);
        return part;
    }

    @Override
    public void close() {
        while (!started.isEmpty()) {
            try {
                started.pop().close();
            } catch (Exception e) {
                LOG.warn("A part of the node did not stop cleanly", e);
            }
        }
    }
}
