package io.canvass.kv.node.replication;

import java.util.List;
import java.util.Map;

import io.canvass.kv.node.replication.LeaseLimit.Budget;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseLimitTest {
    private static final Budget OWN = new Budget("kv-1", 500);
    private static final Budget SMALL = new Budget("kv-2", 100);
    private static final List<String> PEERS = List.of("kv-2", "kv-3");

    private final LeaseLimit limit = new LeaseLimit(OWN);

    @Test
    void theSmallestMemberCountsUntilItReportsMore() {
        limit.collected(PEERS, Map.of("kv-2", 100, "kv-3", 300));
        assertThat(limit.smallest()).isEqualTo(SMALL);

        limit.collected(PEERS, Map.of("kv-2", 900, "kv-3", 300));
        assertThat(limit.smallest()).isEqualTo(new Budget("kv-3", 300));

        limit.collected(PEERS, Map.of("kv-2", 900, "kv-3", 900));
        assertThat(limit.smallest()).isEqualTo(OWN);
    }

    @Test
    void aNewLeaderCountsASilentMemberUntilItIsRemoved() {
        limit.announced(SMALL);

        limit.collected(PEERS, Map.of("kv-3", 900));
        assertThat(limit.smallest()).isEqualTo(SMALL);

        limit.collected(List.of("kv-3"), Map.of("kv-3", 900));
        assertThat(limit.smallest()).isEqualTo(OWN);
    }

    @Test
    void anEarlierReleaseSetsNoLimit() {
        limit.announced(SMALL);
        limit.collected(PEERS, Map.of("kv-2", 0, "kv-3", 0));
        assertThat(limit.smallest()).isEqualTo(OWN);

        limit.announced(SMALL);
        limit.announced(new Budget("", 0));
        assertThat(limit.smallest()).isEqualTo(OWN);
    }

    @Test
    void aNodeWithANewHeapIgnoresItsFormerBudget() {
        limit.announced(new Budget("kv-1", 100));

        assertThat(limit.smallest()).isEqualTo(OWN);
    }
}
