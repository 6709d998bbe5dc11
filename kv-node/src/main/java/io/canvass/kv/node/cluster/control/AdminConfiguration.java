package io.canvass.kv.node.cluster.control;

import io.canvass.kv.node.cluster.reports.Surveys;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.replication.NodeAlarms;
import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.Reporter;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.transport.PeerSecurity;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates what tells others about this node, also when its replica has halted. */
@Configuration(proxyBeanMethods = false)
class AdminConfiguration {
    @Bean
    AlarmService alarmService(Host host) {
        return new AlarmService(host);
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
    Surveys surveys(
            Host host, RaftAccess raft, PeerAccess peers, NodeAlarms here, Reporter reporter, ClusterPlan plan,
            AlarmService service) {
        service.attach(reporter, raft.status().clusterId());
        return new SharedSurveys(host, raft, peers, request -> AlarmService.answer(here, reporter, request),
                plan.httpUrls(), SharedSurveys.Times.DEFAULT);
    }
}
