package io.canvass.raft.progress;

import java.util.Optional;
import java.util.UUID;

import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.internal.BandwidthMeter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class BandwidthMeterTest {
    private static final long SECOND = 1_000_000_000;
    private static final ReplicaKey PARTNER = new ReplicaKey("c", new UUID(0, 3));

    /** A backup that has just begun counts as a load far above any link's rate. */
    @ParameterizedTest
    @ValueSource(longs = {125_000, 1_000_000, 12_500_000, 125_000_000})
    void aLoadFarAboveTheLinkFillsNoQueue(long linkBytesPerSecond) {
        BandwidthMeter meter = new BandwidthMeter(1 << 20);
        long now = 0;

        Optional<BandwidthMeter.Probe> probe = meter.review(10_000_000_000L, Optional.of(PARTNER), now);
        while (probe.isPresent()) {
            long nanos = probe.get().bytes() * SECOND / linkBytesPerSecond;
            assertThat(nanos).isLessThan(SECOND / 3);
            now += nanos;
            probe = meter.answered(PARTNER, now);
        }

        assertThat(meter.bytesPerSecond()).isBetween(linkBytesPerSecond * 9 / 10, linkBytesPerSecond * 11 / 10);
    }
}
