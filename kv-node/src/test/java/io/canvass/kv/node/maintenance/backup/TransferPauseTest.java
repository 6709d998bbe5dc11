package io.canvass.kv.node.maintenance.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A second passes each time that the transfer asks whether it must wait. */
class TransferPauseTest {
    private static final long SECOND = 1_000_000_000;
    private static final int CHUNK_BYTES = 256 << 10;

    private final List<Boolean> drained = new ArrayList<>();
    private long now;
    private long endNanos;
    private final BooleanSupplier wanted = this::isWanted;
    private final TransferPause pause = new TransferPause(wanted, () -> now);

    private boolean isWanted() {
        now += SECOND;
        drained.add(pause.hasDrained());
        return now < endNanos;
    }

    @Test
    void aTransferWaitsOnlyWhileTheLeaderWantsThat() throws InterruptedException {
        assertThat(pause.await(CHUNK_BYTES)).isZero();
        endNanos = now + 4 * SECOND;

        assertThat(pause.await(CHUNK_BYTES)).isEqualTo(3 * SECOND);
        assertThat(pause.await(CHUNK_BYTES)).isZero();
        assertThat(drained).as("the socket's buffer may still have been full").doesNotContain(true);
    }

    @Test
    void aLongPauseLetsAChunkPassEveryTenSeconds() throws InterruptedException {
        endNanos = Long.MAX_VALUE;

        assertThat(pause.await(CHUNK_BYTES)).isEqualTo(10 * SECOND);
        assertThat(drained.indexOf(true)).isEqualTo(5);
        assertThat(pause.hasDrained()).as("while the chunk is written").isFalse();
        assertThat(pause.await(CHUNK_BYTES - 1)).isZero();
        assertThat(pause.await(1)).isEqualTo(10 * SECOND);
    }
}
