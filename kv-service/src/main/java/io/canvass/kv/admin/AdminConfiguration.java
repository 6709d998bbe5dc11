package io.canvass.kv.admin;

import io.canvass.kv.backup.schedule.ScheduledBackups;
import io.canvass.kv.config.ClusterPlan;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.overview.Surveys;
import io.canvass.kv.replica.NodeAlarms;
import io.canvass.kv.replica.NodeGate;
import io.canvass.kv.replica.PeerAccess;
import io.canvass.kv.replica.RaftAccess;
import io.canvass.kv.replica.Reporter;
import io.canvass.raft.transport.PeerSecurity;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the admin beans from this node's {@link RaftAccess} and {@link PeerAccess}. */
@Configuration(proxyBeanMethods = false)
public class AdminConfiguration {
    /** The timeout for a member's alarms. It can be short, because they are served from memory. */
    private static final long ALARMS_MILLIS = 2000;

    /** Must not depend on the replica, which needs this bean in order to open. */
    @Bean
    AdminService adminService() {
        return new AdminService();
    }

    /** Must not depend on the replica, which needs this bean in order to open. */
    @Bean
    AlarmService alarmService() {
        return new AlarmService();
    }

    @Bean(destroyMethod = "close")
    HaltedPort haltedPort(ClusterPlan plan, PeerSecurity security, AlarmService alarms) {
        return new HaltedPort(plan.bindHost(), plan.bindPort(), security, alarms);
    }

    @Bean
    LocalView localView(RaftAccess raft, NodeAlarms here) {
        return new LocalView(raft::status, here::alarms);
    }

    @Bean
    ClusterAlarms clusterAlarms(RaftAccess raft, PeerAccess peers, NodeAlarms here, Reporter reporter, AlarmService service) {
        service.attach(here, reporter, raft.status().clusterId());
        return new MemberAlarms(raft, peers, here, ALARMS_MILLIS);
    }

    @Bean
    Surveys surveys(RaftAccess raft, PeerAccess peers, NodeAlarms here, Reporter reporter, ClusterPlan plan) {
        return new SharedSurveys(
                raft, peers, request -> AlarmService.answer(here, reporter, request), plan.httpUrls(), SharedSurveys.Times.DEFAULT);
    }

    @Bean
    ClusterAdmin clusterAdmin(
            ClusterPlan plan,
            KvProperties properties,
            RaftAccess raft,
            PeerAccess peers,
            NodeGate gate,
            ClusterAlarms alarms,
            ScheduledBackups backups,
            AdminService service) {
        LeaderAdmin leader = new LeaderAdmin(
                raft, plan.httpUrls(), VoterHealth.of(properties), new VoterFaults(alarms), backups::request);
        service.attach(leader, raft.status().clusterId());
        return new RoutedAdmin(raft, gate, leader, peers);
    }
}
