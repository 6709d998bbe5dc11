package io.canvass.raft.transport;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class GrowingLimitTest {
    private static final long SECOND = 1_000_000_000;

    private final AtomicLong now = new AtomicLong();
    private final GrowingLimit limit = new GrowingLimit(Duration.ofSeconds(2), now::get);

    @Test
    void itDoublesUpToTenSeconds() {
        for (long seconds : new long[] {2, 4, 8, 10, 10}) {
            assertThat(limit.nanos()).isEqualTo(seconds * SECOND);
            limit.ranOut(limit.nanos());
        }
    }

    @Test
    void attemptsThatRunOutTogetherDoubleItOnce() {
        limit.ranOut(2 * SECOND);
        limit.ranOut(2 * SECOND);
        assertThat(limit.nanos()).isEqualTo(4 * SECOND);
    }

    @Test
    void itReturnsToItsFirstValueAfterAMinute() {
        limit.ranOut(4 * SECOND);
        now.set(59 * SECOND);
        assertThat(limit.nanos()).isEqualTo(8 * SECOND);
        now.set(60 * SECOND);
        assertThat(limit.nanos()).isEqualTo(2 * SECOND);
    }

    @Test
    void aLongFirstLimitStays() {
        GrowingLimit patient = new GrowingLimit(Duration.ofSeconds(30), now::get);
        patient.ranOut(patient.nanos());
        assertThat(patient.nanos()).isEqualTo(30 * SECOND);
    }
}
