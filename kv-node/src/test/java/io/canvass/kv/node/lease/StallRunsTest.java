package io.canvass.kv.node.lease;

import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

import io.canvass.kv.node.lease.LeaseExpirer.Progress;
import io.canvass.kv.node.lease.StallRun.Fault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class StallRunsTest {
    private static final int SEEDS = Integer.getInteger("stall.seeds", 100);

    @ParameterizedTest
    @EnumSource
    void renewedLeasesLastAndAbandonedOnesExpire(Fault fault) {
        assertThat(violation(fault, UnaryOperator.identity())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"ONE_STALL", "REPEATED_STALLS", "LONG_STALL", "UNREACHABLE"})
    void anExpirerThatIgnoresTheFaultIsCaught(Fault fault) {
        assertThat(violation(fault, _ -> new Progress(Duration.ZERO, Duration.ZERO))).get().asString().contains("Lost");
    }

    @Test
    void anExpirerThatIgnoresTheDoorIsCaught() {
        assertThat(violation(Fault.CROWDED_DOOR, UnaryOperator.identity(), false)).get().asString().contains("Lost");
    }

    @Test
    void anExpirerThatWaitsForACutOffFollowerPermanentlyIsCaught() {
        assertThat(violation(Fault.FOLLOWER_CUT_OFF, real -> new Progress(real.unreachedFor(), Duration.ZERO)))
                .get().asString().contains("Kept");
    }

    private static Optional<String> violation(Fault fault, UnaryOperator<Progress> seen) {
        return violation(fault, seen, true);
    }

    private static Optional<String> violation(Fault fault, UnaryOperator<Progress> seen, boolean seesDoor) {
        return LongStream.range(0, SEEDS)
                .mapToObj(seed -> new StallRun(seed, fault, seen, seesDoor).run().map(text -> fault + ", seed " + seed + ": " + text))
                .flatMap(Optional::stream)
                .findFirst();
    }
}
