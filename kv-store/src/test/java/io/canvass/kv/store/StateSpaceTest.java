package io.canvass.kv.store;

import java.io.IOException;
import java.util.function.LongPredicate;

import io.canvass.kv.store.model.DiskReserve;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

/** The reserve is 100 MiB. */
class StateSpaceTest {
    private static final long MIB = 1 << 20;

    private long freeBytes;
    private final StateSpace space = new StateSpace(() -> freeBytes);

    @ParameterizedTest
    @CsvSource({"5,1", "8,4", "50,25", "100,50", "124,74", "125,25", "220,120", "1000,900"})
    void onlyALowDiskLendsASnapshotHalfOfItsReserve(long freeMib, long largestMib) throws IOException {
        space.keepFree(() -> new DiskReserve(100 * MIB, Long.MAX_VALUE));
        freeBytes = freeMib * MIB;
        assertThatIOException().isThrownBy(() -> space.admit(largestMib * MIB + 1));
        assertThat(space.refusedBytes()).isEqualTo(largestMib * MIB + 1);

        // The parts that have arrived must not make it refuse the rest.
        LongPredicate healing = space.admitParts();
        for (long left = largestMib * MIB; left >= 0; left -= MIB) {
            space.admit(left);
            assertThat(healing.test(MIB)).isEqualTo(left > 0);
            freeBytes -= MIB;
        }
        assertThat(space.refusedBytes()).isZero();
    }
}
