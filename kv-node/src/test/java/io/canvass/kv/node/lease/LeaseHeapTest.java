package io.canvass.kv.node.lease;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.store.LeaseChange;
import io.canvass.proto.kv.v1.DueLease;
import io.canvass.proto.kv.v1.LeaseExpire;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Measures the heap of a {@link LeaseClock}, on which the budget for leases relies. */
@Tag("full")
class LeaseHeapTest {
    private static final int LEASES = 300_000;
    private static final Duration TTL = Duration.ofHours(1);
    /** The names of owners, and what other threads allocate meanwhile. */
    private static final long OTHER_BYTES = 6 << 20;

    @ParameterizedTest
    @ValueSource(ints = {1, LEASES})
    void leasesFitTheirBudgetThroughAFailoverAndFreeItWhenAllExpire(int owners) {
        LeaseClock clock = new LeaseClock();
        long before = liveBytes();
        for (int id = 1; id <= LEASES; id++) {
            String subject = "issuer/" + "s".repeat(37) + id % owners;
            clock.applied(List.of(new LeaseChange.Renewed(id, TTL.toMillis(), 0, subject)), id);
        }
        clock.lead(2, LEASES, 1);
        assertThat(liveBytes() - before).isLessThan((long) LEASES * Capacity.LEASE_BYTES + OTHER_BYTES);

        long late = 2 * TTL.toNanos();
        for (Optional<LeaseExpire> due = clock.due(late, OptionalLong.empty(), 1000); due.isPresent(); due = clock.due(late, OptionalLong.empty(), 1000)) {
            for (DueLease lease : due.get().getDueList()) {
                clock.applied(List.of(new LeaseChange.Ended(lease.getLease())), late);
            }
        }
        assertThat(liveBytes() - before).isLessThan(OTHER_BYTES);
        assertThat(clock.size()).isZero();
    }

    private static long liveBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
