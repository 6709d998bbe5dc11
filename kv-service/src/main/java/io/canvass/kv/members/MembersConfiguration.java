package io.canvass.kv.members;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;

import io.canvass.kv.config.ClusterPlan;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.node.Bootstrapper;
import io.canvass.kv.node.Replica;
import io.canvass.kv.replica.Alarms;
import io.canvass.kv.replica.NodeGate;
import io.canvass.kv.replica.PeerAccess;
import io.canvass.raft.transport.PeerSecurity;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the beans for bootstrap and membership management. */
@Configuration(proxyBeanMethods = false)
public class MembersConfiguration {
    @Bean
    MembershipStatus members() {
        return new MembershipStatus();
    }

    @Bean
    MembershipNotes membershipNotes(KvProperties properties) {
        return new MembershipNotes(properties.membershipFile(), properties.outsideFile());
    }

    @Bean
    CopiedMarker copiedMarker(KvProperties properties) {
        return new CopiedMarker(properties.copiedFile());
    }

    @Bean
    Bootstrapper begin(
            ClusterPlan plan,
            KvProperties properties,
            MembershipStatus membership,
            MembershipNotes notes,
            CopiedMarker copied,
            PeerSecurity security) {
        return new NodeBootstrapper(plan, properties, membership, notes, copied, security);
    }

    @Bean
    Alarms membershipAlarms(MembersNode node) {
        return node::alarms;
    }

    /** Must not depend on the replica, which needs this bean in order to open. */
    @Bean
    MembersService membersService() {
        return new MembersService();
    }

    @Bean(destroyMethod = "close")
    MembersNode membersNode(
            ClusterPlan plan,
            KvProperties properties,
            Replica replica,
            NodeGate gate,
            MembershipStatus membership,
            MembershipNotes notes,
            MembersService service,
            PeerSecurity security) {
        noteFormatted(notes);
        MemberMetadata self = MemberMetadata.self(plan, properties);
        boolean autoJoin = properties.cluster().autoJoin();
        MemberCalls calls = new MemberCalls(security);
        PendingJoins joins = new PendingJoins(calls::discover, autoJoin, properties.cluster().replaceAfter(), System::nanoTime);
        MembershipController controller = new MembershipController(
                replica,
                joins,
                new PeerInfoCache(calls::discover, System::nanoTime),
                plan.address(),
                self,
                properties.raft().promotion().maxLag(),
                System::nanoTime);
        boolean founder = MembershipController.memberOf(replica.bootstrap(), plan.nodeId()).isPresent();
        MembersNode node = new MembersNode(
                new MembersNode.Parts(
                        plan,
                        self,
                        replica,
                        gate,
                        membership,
                        new RemovedMarker(properties.removedFile()),
                        notes,
                        calls,
                        controller,
                        joins,
                        new Joiner(replica, calls::join, plan.address(), self, notes, autoJoin, founder),
                        new RemovalInquiry(replica, calls::discover, System::nanoTime, founder),
                        new ForeignClusters(
                                (address, info) -> calls.discover(address, Optional.of(info)), System::nanoTime)),
                replica.bootstrap());
        service.attach(node);
        node.start();
        return node;
    }

    /** Must not depend on the replica, which needs this bean in order to open. */
    @Bean
    EtcdUrlService etcdUrlService() {
        return new EtcdUrlService();
    }

    @Bean(destroyMethod = "close")
    EtcdUrls etcdUrls(KvProperties properties, Replica replica, PeerAccess peers, MembershipNotes notes, EtcdUrlService service) {
        EtcdUrls urls = new EtcdUrls(replica::status, peers, notes, service, new EtcdUrls.Timing(System::nanoTime, Duration.ofSeconds(1)));
        if (!properties.etcd().isOn()) {
            urls.advertiseNone();
        }
        return urls;
    }

    private static void noteFormatted(MembershipNotes notes) {
        try {
            notes.formatted();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write this node's membership file", e);
        }
    }
}
