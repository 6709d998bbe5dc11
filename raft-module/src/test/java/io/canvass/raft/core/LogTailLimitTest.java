package io.canvass.raft.core;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LogTailLimitTest {
    @Test
    void keepsAllUnappliedEntriesButOnlyTheNewestAppliedOnes() {
        LogTail tail = new LogTail(Integer.MAX_VALUE, 1);
        for (long index = 1; index <= 20_000; index++) {
            tail.append(new Entry(index, 1, EntryKind.COMMAND, 0, Bytes.ofUtf8("x")));
        }
        tail.evict(0);
        assertThat(tail.firstIndex()).isOne();

        tail.evict(10_000);
        assertThat(tail.firstIndex()).isEqualTo(10_001 - LogTail.MAX_APPLIED_ENTRIES);
        assertThat(tail.holds(20_000)).isTrue();
    }
}
