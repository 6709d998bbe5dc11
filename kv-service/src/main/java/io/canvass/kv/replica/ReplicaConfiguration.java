package io.canvass.kv.replica;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;

import javax.net.ssl.SSLContext;

import io.canvass.kv.config.ClusterPlan;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.config.MemoryPlan;
import io.canvass.kv.store.CompactionPolicy;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.LeaseReuse;
import io.canvass.kv.store.ResultSizes;
import io.canvass.kv.store.StoreLimits;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.transport.PeerSecurity;
import io.grpc.BindableService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Creates this node's replica and the background tasks that depend on it. */
@Configuration(proxyBeanMethods = false)
public class ReplicaConfiguration {
    /** History may exceed its revision limit by 1/STEPS before it is compacted. */
    private static final long STEPS = 100;

    @Bean(destroyMethod = "close")
    Replica replica(
            ClusterPlan plan,
            KvProperties properties,
            MemoryPlan memory,
            Begin begin,
            PeerSecurity security,
            ForwardService forwards,
            LeaseTimes leases,
            LeaseService leaseService,
            QueueWatch queues,
            ResultMemory results,
            VersionGate versions,
            Environment environment,
            SslBundles bundles,
            ObjectProvider<BindableService> services,
            ObjectProvider<RaftListener> listeners) {
        HttpPorts.requireFree(environment);
        RaftListener listener = RaftListener.ofAll(listeners.orderedStream().toList());
        Replica replica = Replica.open(
                plan, properties, limits(memory), answering(begin, plan, properties, environment, bundles), security, services.orderedStream().toList(), listener, store -> {
                    leases.attach(store);
                    store.observe(queues);
                });
        versions.know(new LeaseReuse(replica.store().queries()));
        forwards.limitResults(new ResultSizes(replica.store())::of, results);
        forwards.attach(replica);
        leaseService.attach(replica.status().clusterId());
        return replica;
    }

    /** Answers health probes while a first start waits for other nodes, because the real HTTP server opens last. */
    private static Begin answering(
            Begin begin, ClusterPlan plan, KvProperties properties, Environment environment, SslBundles bundles) {
        InetSocketAddress address = HttpPorts.api(environment);
        if (address.getPort() == 0 || plan.others().isEmpty() || RocksRaftStore.isFormatted(properties.raftDirectory())) {
            return begin;
        }
        Optional<SSLContext> tls = Optional.of(environment.getProperty("server.ssl.bundle", ""))
                .filter(name -> !name.isEmpty())
                .map(name -> bundles.getBundle(name).createSslContext());
        return () -> {
            try (StartingHttp _ = new StartingHttp(address, tls)) {
                return begin.formation();
            }
        };
    }

    private static StoreLimits limits(MemoryPlan memory) {
        return new StoreLimits(memory.cacheBytes(), memory.writeBufferBytes(), StoreLimits.DEFAULT_REPLAY_BYTES);
    }

    @Bean(destroyMethod = "close")
    ReplicaChecks replicaChecks(
            Replica replica, KvStore store, CheckService service, SpaceGuard space, KvProperties properties) {
        OwnState own = new OwnState(store, space);
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
                1, task -> Thread.ofPlatform().name("kv-replica-checks").daemon(true).unstarted(task));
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
    HistoryCompactor historyCompactor(KvStore store, WriteAttempt.Context writes, KvProperties properties) {
        KvProperties.History bounds = properties.history();
        long timeoutNanos = properties.request().timeout().toNanos();
        HistoryCompactor compactor = new HistoryCompactor(
                store,
                new CompactionPolicy(
                        bounds.maxAge().toMillis(), bounds.maxRevisions(), bounds.maxRevisions() / STEPS),
                System::nanoTime,
                () -> writes.raft().leadership().leader().nodeId().equals(writes.nodeId()),
                command -> new WriteAttempt(writes, command, timeoutNanos).start(),
                new ScheduledThreadPoolExecutor(
                        1, task -> Thread.ofPlatform().name("kv-history").daemon(true).unstarted(task)));
        compactor.start(bounds.interval());
        return compactor;
    }

    @Bean(destroyMethod = "close")
    LeaseKeeper leaseKeeper(
            Replica replica,
            KvStore store,
            VersionGate versions,
            LeaseTimes leases,
            KvProperties properties,
            ObjectProvider<ExpiryListener> listeners) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
                1, task -> Thread.ofPlatform().name("kv-leases").daemon(true).unstarted(task));
        LeaseKeeper keeper = new LeaseKeeper(
                replica,
                versions,
                leases,
                () -> store.state().appliedEpoch(),
                new LeaseKeeper.Rhythm(
                        properties.lease().tick(), properties.raft().electionTimeout()),
                listeners.getIfAvailable(() -> ExpiryListener.NONE),
                executor);
        keeper.start(executor);
        return keeper;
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

    /** Closed with the replica, which owns it. */
    @Bean(destroyMethod = "")
    KvStore kvStore(Replica replica) {
        return replica.store();
    }

    @Bean
    Alarms refusedEntryAlarms(KvStore store) {
        return store::alarms;
    }

    @Bean
    KvQueries kvQueries(KvStore store) {
        return store.queries();
    }
}
