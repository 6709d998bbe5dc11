package io.canvass.kv;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.node.cluster.membership.MemberState;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.ConfigConfiguration;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.health.HealthConfiguration;
import io.canvass.kv.node.health.NodeHealth;
import io.canvass.kv.node.health.StorageSizes;
import io.canvass.kv.node.lease.LeaseTimes;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.LeadershipHandover;
import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.node.replication.WriteOutcomes;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.model.AuthState;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import io.grpc.Channel;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** The service's real wiring around a fake replica. Has no stereotype annotation, so that component scans skip it. */
@EnableAutoConfiguration
@AutoConfigurationPackage(basePackages = "io.canvass.kv.launch")
@Import({ConfigConfiguration.class, HealthConfiguration.class, StartLine.class})
class FakeNode {
    @Bean
    FakeRaft raft() {
        return new FakeRaft(Statuses.follower().get());
    }

    @Bean
    NodeGate gate() {
        return new NodeGate();
    }

    @Bean
    WriteOutcomes outcomes() {
        return new WriteOutcomes();
    }

    @Bean
    FreeSpace space(KvProperties settings) {
        return FreeSpace.watch(
                Host.SYSTEM, FreeSpace::measureDisk, List.of(settings.raftDirectory(), settings.stateDirectory()),
                settings.disk().minFree().toBytes(), settings.disk().interval());
    }

    @Bean(initMethod = "start")
    NodeHealth health(FakeRaft raft, NodeGate gate, KvReader store, ClusterPlan plan, KvProperties settings) {
        return new NodeHealth(
                Host.SYSTEM, raft, gate, MemberState.Member::new, store, plan.httpUrls(), settings, List.of());
    }

    @Bean
    LeadershipHandover handover(FakeRaft raft, KvProperties settings) {
        return new LeadershipHandover(raft, settings.raft().electionTimeout(), new GuardedScheduler("handover"));
    }

    @Bean
    PeerAccess peers() {
        return new PeerAccess() {
            @Override
            public Channel channelTo(String nodeId) {
                throw new IllegalArgumentException("no peer " + nodeId);
            }

            @Override
            public Map<String, Long> refusals() {
                return Map.of("inconsistent_cluster_id", 2L);
            }
        };
    }

    @Bean
    Security security() {
        return Rights.open(() -> AuthState.EMPTY, new AuditLog(1, false, () -> 0));
    }

    @Bean
    StorageSizes sizes() {
        return () -> Map.of("raft", 4096L, "state", 8192L);
    }

    @Bean
    KvReader store() {
        return new KvReader() {
            @Override
            public Lookup get(Bytes key) {
                return new Lookup(1044, Optional.empty());
            }

            @Override
            public long revision() {
                return 1044;
            }

            @Override
            public long compactRevision() {
                return 900;
            }
        };
    }

    @Bean
    LeaseTimes leaseTimes() {
        return new LeaseTimes(System::nanoTime);
    }

    @Bean
    QueueWatch queueWatch() {
        return new QueueWatch(Duration.ofMinutes(1), 1);
    }
}
