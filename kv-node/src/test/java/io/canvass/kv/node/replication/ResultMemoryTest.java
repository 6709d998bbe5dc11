package io.canvass.kv.node.replication;

import java.time.Duration;

import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ResultMemoryTest {
    private static final long MIB = 1 << 20;

    private final ResultMemory memory = new ResultMemory(Host.SYSTEM, 16 * MIB);

    @Test
    void reservationsCannotExceedTheLimit() throws InterruptedException {
        MemoryBudget.Hold first = memory.reserveMore(0, 8 * MIB, Duration.ZERO).orElseThrow();
        MemoryBudget.Hold second = memory.reserveMore(0, 8 * MIB, Duration.ZERO).orElseThrow();
        assertThat(memory.reserveMore(0, 1, Duration.ZERO)).isEmpty();
        assertThat(memory.reserveNow(1)).isEmpty();

        first.close();
        first.close();

        assertThat(memory.reserveNow(9 * MIB)).isEmpty();
        assertThat(memory.reserveNow(8 * MIB)).isPresent();
        second.close();
    }

    @Test
    void aResultWithoutValuesNeedsNoMemory() throws InterruptedException {
        assertThat(memory.reserveMore(0, 16 * MIB, Duration.ZERO)).isPresent();
        assertThat(memory.reserveMore(0, 0, Duration.ZERO)).isPresent();
        assertThat(memory.reserveNow(0)).isPresent();
    }

    @Test
    void anOversizedResultReservesTheWholeLimit() throws InterruptedException {
        try (MemoryBudget.Hold _ = memory.reserveMore(0, 17 * MIB, Duration.ZERO).orElseThrow()) {
            assertThat(memory.reserveNow(1)).isEmpty();
        }
        assertThat(memory.reserveNow(16 * MIB)).isPresent();
    }
}
