package io.canvass.kv.node;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.OptionalLong;

import com.sun.management.OperatingSystemMXBean;
import io.canvass.kv.node.cluster.control.AlarmService;
import io.canvass.kv.node.cluster.membership.Membership;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.lease.ExpiryListener;
import io.canvass.kv.node.maintenance.backup.schedule.ScheduledBackups;
import io.canvass.kv.node.maintenance.state.HistoryLimit;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.startup.ReplicaOpener;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.transport.PeerSecurity;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Runs the {@link Node} on this machine, and offers its parts as beans. */
@Configuration(proxyBeanMethods = false)
class NodeConfiguration {
    @Bean
    Platform platform(Host host, ReplicaOpener replica, PeerSecurity security) {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return new Platform(host, replica, security, Membership.dialer(security), FreeSpace::measureDisk, () -> {
            long nanos = system.getProcessCpuTime();
            return nanos < 0 ? OptionalLong.empty() : OptionalLong.of(nanos);
        });
    }

    @Bean
    Host host() {
        return Host.SYSTEM;
    }

    @Bean
    Node node(
            Platform platform,
            KvProperties properties,
            ClusterPlan plan,
            Capacity capacity,
            Environment environment,
            ObjectProvider<Spans> spans,
            ExpiryListener expiries,
            ObjectProvider<Alarms> alarms,
            AlarmService alarmService) {
        HistoryLimit history = HistoryLimit.of(properties.history(), Binder.get(environment));
        // The scheduled backups are a part of the node, which adds their alarms itself.
        List<Alarms> outside = alarms.orderedStream(type -> type != ScheduledBackups.class).toList();
        return new Node(platform, new Node.Settings(properties, plan, capacity, history),
                new Node.Observers(spans.getIfAvailable(() -> Spans.OFF), expiries, outside, alarmService));
    }

    @Bean
    static PartsAsBeans nodeParts() {
        return new PartsAsBeans("node", Node.class, false);
    }

    /** Primary, so that components read the store with permission checks. */
    @Bean
    static PartsAsBeans serviceParts() {
        return new PartsAsBeans("node.services", ServiceLayer.class, true);
    }
}
