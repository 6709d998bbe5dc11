package io.canvass.kv.node.service;

import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.config.TestSettings;
import io.github.bucket4j.TimeMeter;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests {@code kv.request.max-rate} with a fake clock. */
class RateLimitsTest {
    private final Clock clock = new Clock();

    @Test
    void aBurstOfOneSecondIsFollowedByASteadyRate() {
        RateLimits rates = rates(4);
        assertThat(admitted(rates, "10.0.0.1", 10)).isEqualTo(4);
        clock.pass(250);
        assertThat(admitted(rates, "10.0.0.1", 10)).isEqualTo(1);
        clock.pass(10_000);
        assertThat(admitted(rates, "10.0.0.1", 10)).isEqualTo(4);
    }

    @Test
    void theLimitIsPerAddressAndZeroDisablesIt() {
        RateLimits rates = rates(2);
        assertThat(admitted(rates, "10.0.0.1", 5)).isEqualTo(2);
        assertThat(admitted(rates, "10.0.0.2", 5)).isEqualTo(2);
        assertThat(admitted(rates(0), "10.0.0.1", 1000)).isEqualTo(1000);
    }

    private RateLimits rates(int perSecond) {
        return new RateLimits(TestSettings.small("request.max-rate=" + perSecond), clock);
    }

    private static int admitted(RateLimits rates, String address, int requests) {
        int admitted = 0;
        for (int i = 0; i < requests; i++) {
            try {
                rates.admit(address);
                admitted++;
            } catch (Refusal e) {
                assertThat(e.kind()).isEqualTo(Refusal.Kind.RATE_LIMITED);
            }
        }
        return admitted;
    }

    private static final class Clock implements TimeMeter {
        private long nanos;

        void pass(long millis) {
            nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        }

        @Override
        public long currentTimeNanos() {
            return nanos;
        }

        @Override
        public boolean isWallClockBased() {
            return false;
        }
    }
}
