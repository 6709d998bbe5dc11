package io.canvass.kv.node.cluster.membership;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.startup.Bootstrapper;
import io.canvass.raft.transport.PeerSecurity;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the beans that decide how the node starts. */
@Configuration(proxyBeanMethods = false)
class MembersConfiguration {
    @Bean
    CopiedMarker copiedMarker(KvProperties properties) {
        return new CopiedMarker(properties.copiedFile());
    }

    @Bean
    Bootstrapper begin(ClusterPlan plan, KvProperties properties, CopiedMarker copied, PeerSecurity security) {
        MembershipNotes notes = new MembershipNotes(properties.membershipFile(), properties.outsideFile());
        return new NodeBootstrapper(plan, properties, notes, copied, security);
    }
}
