package io.canvass.kv.assembly;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.OptionalLong;

import com.sun.management.OperatingSystemMXBean;
import io.canvass.kv.admin.AlarmService;
import io.canvass.kv.backup.schedule.ScheduledBackups;
import io.canvass.kv.config.Capacity;
import io.canvass.kv.config.ClusterPlan;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.disk.FreeSpace;
import io.canvass.kv.lease.ExpiryListener;
import io.canvass.kv.members.Membership;
import io.canvass.kv.node.ReplicaOpener;
import io.canvass.kv.replica.Alarms;
import io.canvass.kv.tracing.Spans;
import io.canvass.kv.upkeep.HistoryLimit;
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
