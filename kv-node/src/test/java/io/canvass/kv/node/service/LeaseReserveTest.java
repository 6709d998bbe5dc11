package io.canvass.kv.node.service;

import java.util.List;

import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.store.LeaseDemand;
import io.canvass.kv.store.LeaseOwners;
import io.canvass.kv.store.model.AuthState;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.Put;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

class LeaseReserveTest {
    private record Holding(int leases) implements LeaseOwners {
        @Override
        public int leasesOf(String owner) {
            return leases;
        }

        @Override
        public List<String> names() {
            return List.of("");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1000000,       0, true",
        " 990000,       0, true",
        "1099999,       3, true",
        "1000000,  399999, true",
        "1000000,  400000, false",
        " 999999,  999999, false",
        "1100000,       0, false",
        "   5000,       0, false"
    })
    void onlyASmallHolderNearTheMillionGetsTheReserve(int all, int held, boolean gets) {
        LeaseBudget.Sources from = new LeaseBudget.Sources(new LeaseLimit(new LeaseLimit.Budget("kv-1", 1_000_000)),
                () -> all, new Holding(held), _ -> new LeaseDemand(all, 1));
        LeaseBudget budget = new LeaseBudget(Host.SYSTEM, from, mock(ReadBarrier.class),
                Rights.open(() -> AuthState.EMPTY, new AuditLog(1, false, () -> 0)));
        Command grant = Command.newBuilder().setLeaseGrant(LeaseGrant.getDefaultInstance()).build();
        Command plain = Command.newBuilder().setPut(Put.getDefaultInstance()).build();

        assertThat(budget.withReserve(grant).getUsesLeaseReserve()).isEqualTo(gets);
        assertThat(budget.withReserve(plain)).isEqualTo(plain);
    }
}
