package io.canvass.kv.lease;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;

import io.canvass.kv.config.Capacity;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.node.Replica;
import io.canvass.kv.node.StartupHook;
import io.canvass.kv.replica.ForwardService;
import io.canvass.kv.replica.PeerAccess;
import io.canvass.kv.replica.RaftAccess;
import io.canvass.kv.replica.SpaceGuard;
import io.canvass.kv.replica.UnloggedRenewals;
import io.canvass.kv.replica.VersionGate;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.tasks.GuardedScheduler;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the beans that time, renew and expire leases, and that wake lock waiters. */
@Configuration(proxyBeanMethods = false)
class LeaseConfiguration {
    /** Must not depend on the replica, which needs this bean in order to open. */
    @Bean
    LeaseTimes leaseTimes() {
        return new LeaseTimes(System::nanoTime);
    }

    /** Must not depend on the replica, which needs this bean in order to open. */
    @Bean
    LeaseService leaseService(LeaseTimes leases) {
        return new LeaseService(leases);
    }

    /** Registered as a store observer when the store opens. */
    @Bean
    QueueWatch queueWatch(KvProperties properties, Capacity capacity) {
        return new QueueWatch(properties.lock().maxWait(), capacity.waiters());
    }

    @Bean
    LeaseDeadlines leaseDeadlines(LeaseTimes leases, RaftAccess raft, PeerAccess peers, LeaseService service) {
        service.attach(raft.status().clusterId());
        return new LeaderLeaseDeadlines(leases, raft, peers, raft.status().clusterId());
    }

    @Bean
    UnloggedRenewals leaseRenewer(LeaseTimes leases, RaftAccess raft, PeerAccess peers) {
        return new LeaseRenewer(leases, raft, new ExtendCalls(peers, raft.status().clusterId(), ExtendCalls.TIMEOUT));
    }

    @Bean(destroyMethod = "close")
    LeaseExpirer leaseExpirer(
            Replica replica,
            VersionGate versions,
            SpaceGuard space,
            ForwardService forwards,
            LeaseTimes leases,
            KvProperties properties,
            ObjectProvider<ExpiryListener> listeners) {
        ScheduledThreadPoolExecutor executor = new GuardedScheduler("kv-leases");
        LeaseExpirer expirer = new LeaseExpirer(
                replica,
                versions,
                leases,
                () -> leases.reached().appliedEpoch(),
                () -> new LeaseExpirer.Progress(
                        Collections.max(List.of(replica.stalledFor(), forwards.stalledFor())),
                        replica.unreachedFor(),
                        space.ownShortage().isPresent()),
                new LeaseExpirer.Timing(
                        properties.lease().tick(), properties.raft().electionTimeout()),
                listeners.getIfAvailable(() -> ExpiryListener.NONE),
                executor);
        expirer.start(executor);
        return expirer;
    }

    @Bean
    StartupHook leaseObservers(LeaseTimes leases, QueueWatch queues) {
        return new StartupHook() {
            @Override
            public void beforeApply(KvStore store) {
                leases.attach(store);
                store.observe(queues);
            }
        };
    }
}
