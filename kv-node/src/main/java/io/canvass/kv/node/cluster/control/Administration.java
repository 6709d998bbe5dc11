package io.canvass.kv.node.cluster.control;

import java.util.List;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.schedule.ScheduledBackups;
import io.canvass.kv.node.replication.NodeAlarms;
import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.raft.runtime.Host;
import io.grpc.BindableService;

/** The parts that serve an operator's requests about the whole cluster. */
public final class Administration {
    /** The timeout for a member's alarms. It can be short, because they are served from memory. */
    private static final long ALARMS_MILLIS = 2000;

    private final Host host;
    private final AdminService service;
    private final AlarmService alarmService;

    public Administration(Host host, AlarmService alarmService) {
        this.host = host;
        this.service = new AdminService(host);
        this.alarmService = alarmService;
    }

    /** For the peer port. */
    public List<BindableService> services() {
        return List.of(service, alarmService);
    }

    /** Called once, when the replica is open. */
    public ClusterAlarms startAlarms(Replica replica, NodeAlarms here) {
        alarmService.attach(here, replica.status().clusterId());
        return new MemberAlarms(replica, replica, here, ALARMS_MILLIS);
    }

    /** Called once, when the replica is open. */
    public ClusterAdmin start(
            ClusterPlan plan, KvProperties settings, Replica replica, NodeGate gate, ClusterAlarms alarms,
            BrokenLinks links, ScheduledBackups backups) {
        LeaderAdmin leader = new LeaderAdmin(
                host, replica, plan.httpUrls(), VoterHealth.of(settings), new VoterFaults(alarms), links,
                backups::request);
        service.attach(leader, replica.status().clusterId());
        return new RoutedAdmin(host, replica, gate, leader, replica);
    }
}
