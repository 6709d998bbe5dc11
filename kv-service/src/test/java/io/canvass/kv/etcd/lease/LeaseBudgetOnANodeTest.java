package io.canvass.kv.etcd.lease;

import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("full")
class LeaseBudgetOnANodeTest {
    private static final LeaseGrantRequest GRANT = LeaseGrantRequest.newBuilder().setTTL(600).build();

    @Test
    void aGrantBeyondTheBudgetIsRefusedByItsNameAndCounted() {
        // A replica check would find that the smaller node is not a member.
        try (EtcdNode node = EtcdNode.start("kv.check.interval=1h")) {
            node.bean(LeaseLimit.class).announced(new LeaseLimit.Budget("small", 1));
            LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(node.channel());
            long only = leases.leaseGrant(GRANT).getID();

            assertThatThrownBy(() -> leases.leaseGrant(GRANT))
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "heap of small has space for 1 (capacity.leases)");
            assertThatThrownBy(() -> leases.leaseGrant(GRANT.toBuilder().setID(only).build()))
                    .hasMessageContaining("lease already exists");

            MeterRegistry meters = node.bean(MeterRegistry.class);
            assertThat(meters.get("kv.limit.refusals").tag("limit", "capacity.leases").counter().count()).isOne();
            assertThat(meters.get("kv.lease.count").gauge().value()).isOne();
            assertThat(meters.get("kv.capacity").tag("budget", "leases").gauge().value())
                    .isEqualTo(node.bean(Capacity.class).leases());
            leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(only).build());
            assertThat(leases.leaseGrant(GRANT).getTTL()).isEqualTo(600);
        }
    }
}
