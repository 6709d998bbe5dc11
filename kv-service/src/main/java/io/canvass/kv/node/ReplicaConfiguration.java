package io.canvass.kv.node;

import java.net.InetSocketAddress;
import java.util.Optional;

import javax.net.ssl.SSLContext;

import io.canvass.kv.config.Capacity;
import io.canvass.kv.config.ClusterPlan;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.config.MemoryPlan;
import io.canvass.kv.replica.Alarms;
import io.canvass.kv.replica.ForwardProgress;
import io.canvass.kv.replica.ForwardService;
import io.canvass.kv.replica.NodeVitals;
import io.canvass.kv.replica.ResultMemory;
import io.canvass.kv.replica.SpaceGuard;
import io.canvass.kv.replica.VersionGate;
import io.canvass.kv.replica.WriteFates;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.LeaseReuse;
import io.canvass.kv.store.ResultSizes;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.kv.tasks.CarrierThreads;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.runtime.ElectionWarmUp;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.transport.PeerSecurity;
import io.grpc.BindableService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Creates this node's replica and exposes its state store. */
@Configuration(proxyBeanMethods = false)
public class ReplicaConfiguration {
    @Bean(destroyMethod = "close")
    Replica replica(
            ClusterPlan plan,
            KvProperties properties,
            MemoryPlan memory,
            Capacity capacity,
            Bootstrapper begin,
            PeerSecurity security,
            ForwardService forwards,
            ObjectProvider<StartupHook> hooks,
            ResultMemory results,
            VersionGate versions,
            Environment environment,
            SslBundles bundles,
            PortHandover port,
            ObjectProvider<BindableService> services,
            ObjectProvider<RaftListener> listeners) {
        HttpPorts.requireFree(environment);
        RaftListener listener = RaftListener.ofAll(listeners.orderedStream().toList());
        Replica replica = Replica.open(
                plan, properties, capacity, limits(memory), answering(begin, plan, properties, environment, bundles, port), security,
                services.orderedStream(ReplicaConfiguration::isForPeers).toList(), listener, hooks.orderedStream().toList());
        versions.know(new LeaseReuse(replica.store().queries()));
        versions.knowVersionInUse(replica.store()::versionInUse);
        forwards.limitResults(new ResultSizes(replica.store().queries())::of, results);
        forwards.attach(replica);
        Thread.ofPlatform().daemon().name("kv-warm-up").start(ElectionWarmUp::run);
        return replica;
    }

    @Bean
    NodeVitals nodeVitals(Replica replica, SpaceGuard space, ForwardProgress sending, ForwardService receiving) {
        NodeVitals vitals = new NodeVitals(space, sending, receiving);
        replica.use(vitals);
        return vitals;
    }

    @Bean
    WriteFates<Result> writeFates(Replica replica) {
        return replica.fates();
    }

    @Bean
    PortHandover portHandover(ApplicationEventPublisher events) {
        return new PortHandover(events);
    }

    /** Answers health probes during a first start that waits for other nodes, because the real HTTP server opens last. */
    private static Bootstrapper answering(
            Bootstrapper begin, ClusterPlan plan, KvProperties properties, Environment environment, SslBundles bundles,
            PortHandover port) {
        InetSocketAddress address = HttpPorts.api(environment);
        if (address.getPort() == 0 || plan.others().isEmpty() || RocksRaftStore.isFormatted(properties.raftDirectory())) {
            return begin;
        }
        Optional<SSLContext> tls = Optional.of(environment.getProperty("server.ssl.bundle", ""))
                .filter(name -> !name.isEmpty())
                .map(name -> bundles.getBundle(name).createSslContext());
        return () -> {
            port.hold(new StartingHttp(address, tls));
            return begin.formation();
        };
    }

    private static StoreLimits limits(MemoryPlan memory) {
        return new StoreLimits(memory.cacheBytes(), memory.writeBufferBytes(), StoreLimits.DEFAULT_REPLAY_BYTES);
    }

    /** Closed with the replica, which owns it. */
    @Bean(destroyMethod = "")
    KvStore kvStore(Replica replica) {
        return replica.store();
    }

    @Bean
    CarrierThreads carrierThreads(KvStore store) {
        return new CarrierThreads(store::readsInProgress);
    }

    @Bean
    Alarms refusedEntryAlarms(KvStore store) {
        return store::alarms;
    }

    @Bean
    ResultMemory resultMemory(Capacity capacity) {
        return new ResultMemory(capacity.resultBytes());
    }

    @Bean
    KvQueries kvQueries(KvStore store) {
        return store.queries();
    }

    /** The services of the etcd API belong to their own port. */
    private static boolean isForPeers(Class<?> service) {
        return !service.getPackageName().startsWith("io.canvass.kv.etcd.");
    }
}
