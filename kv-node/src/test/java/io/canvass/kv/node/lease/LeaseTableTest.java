package io.canvass.kv.node.lease;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.canvass.kv.node.lease.LeaseClock.Phase;
import io.canvass.kv.node.lease.LeaseClock.Timed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseTableTest {
    private static final int IDS = 1200;
    private static final int STEPS = 12_000;

    private final LeaseTable table = new LeaseTable();
    private final Map<Long, Timed> model = new TreeMap<>();

    /** The table grows over several pages and shrinks again. Times tie often, and overflow near the last origin. */
    @ParameterizedTest
    @CsvSource({"1, 1, 0", "2, -1, -50", "3, 9007199254740992, 0", "4, 6364136223846793005, 9223372036854775757"})
    void itAgreesWithASortedMap(long seed, long stride, long origin) {
        Random random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            long id = random.nextInt(IDS) * stride;
            boolean grows = step / (STEPS / 4) % 2 == 0;
            if (step % 2500 == 2499) {
                UnaryOperator<Timed> change = lease -> lease(lease.id(), origin, new Random(lease.renewals()));
                table.replaceAll(change);
                model.replaceAll((_, lease) -> change.apply(lease));
            } else if (random.nextInt(10) < (grows ? 9 : 1)) {
                put(lease(id, origin, random));
            } else {
                remove(random.nextBoolean() || table.byDue.isEmpty() ? id : table.byDue.first().id());
            }
            assertThat(table.get(id)).isEqualTo(model.get(id));
            if (step % 10 == 0) {
                assertAgrees(origin);
            }
        }
        model.forEach((id, lease) -> assertThat(table.get(id)).isEqualTo(lease));
        while (!model.isEmpty()) {
            remove(table.byDue.first().id());
            assertAgrees(origin);
        }
    }

    private static Timed lease(long id, long origin, Random random) {
        return new Timed(id, random.nextBoolean() ? 1 : 1L << 40, random.nextLong(), "owner" + random.nextInt(3),
                List.of(Phase.values()).get(random.nextInt(3)), random.nextLong(), origin + random.nextInt(100),
                origin + random.nextInt(100), random.nextInt(4) / 3);
    }

    private void put(Timed lease) {
        table.put(lease);
        model.put(lease.id(), lease);
    }

    private void remove(long id) {
        table.remove(id);
        model.remove(id);
    }

    private void assertAgrees(long origin) {
        assertThat(table.size()).isEqualTo(model.size());
        assertThat(table.hasRecorded()).isEqualTo(model.values().stream().anyMatch(one -> one.recordedMillis() != 0));
        assertFirst(table.byDue, model.values().stream(), lease -> lease.dueNanos() - origin);
        assertFirst(table.byIdle, model.values().stream().filter(Timed::needsCheckpoint),
                lease -> lease.idleNanos() - origin);
    }

    private static void assertFirst(LeaseTable.Order order, Stream<Timed> leases, ToLongFunction<Timed> time) {
        assertThat(order.isEmpty() ? null : order.first())
                .isEqualTo(leases.min(Comparator.comparingLong(time).thenComparingLong(Timed::id)).orElse(null));
    }

    @Test
    void anOwnerBeyondTheLimitIsUnknownUntilAnotherHasNoLeases() {
        int last = LeaseTable.MAX_OWNERS;
        for (int id = 0; id <= last; id++) {
            table.put(owned(id, "owner" + id));
        }
        table.put(owned(-1, "owner0"));
        assertThat(table.get(last)).isEqualTo(owned(last, LeaseTable.UNKNOWN_OWNER));
        assertThat(table.get(-1)).isEqualTo(owned(-1, "owner0"));

        table.remove(0);
        table.put(owned(last, "late"));
        assertThat(table.get(last)).isEqualTo(owned(last, LeaseTable.UNKNOWN_OWNER));

        table.remove(-1);
        table.put(owned(last, "late"));
        assertThat(table.get(last)).isEqualTo(owned(last, "late"));
    }

    private static Timed owned(long id, String owner) {
        return new Timed(id, 1, 0, owner, Phase.LIVE, 0, 0, 0, 0);
    }
}
