package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class WarmUpTest {
    private static final List<Row.Run> LOADS = List.of(Workloads.WRITES);

    /** The compilers' share in each coming step. */
    private final Queue<Double> shares = new ArrayDeque<>();

    @Test
    void aFullLoadEndsWithItsFirstWarmStepAndRunsAgainOnlyAfterARestart() throws InterruptedException {
        WarmUp warmUp = warmUp(60, 0.5, 0.03, 0.02, 0.01);

        assertThat(warmUp.withFullLoads(LOADS)).isEqualTo(0.02);
        assertThat(warmUp.withFullLoads(LOADS)).isEqualTo(0.02);
        warmUp.forget();
        assertThat(warmUp.withFullLoads(LOADS)).isEqualTo(0.01);
    }

    @Test
    void aFullLoadEndsAtTheLimit() throws InterruptedException {
        assertThat(warmUp(6, 0.5, 0.4, 0.3, 0.2).withFullLoads(LOADS)).isEqualTo(0.3);
    }

    @Test
    void aRowsOwnLoadGetsATenthOfTheLimit() throws InterruptedException {
        WarmUp warmUp = warmUp(60, 0.0, 0.5, 0.4, 0.3, 0.2);

        assertThat(warmUp.withOwnLoad(Workloads.WRITES)).hasSeconds(4);
        assertThat(warmUp.withOwnLoad(Workloads.READS)).isZero();
        assertThat(shares).containsExactly(0.2);
    }

    private WarmUp warmUp(int limitSeconds, Double... steps) {
        shares.addAll(List.of(steps));
        return new WarmUp(_ -> shares.remove(), Duration.ofSeconds(limitSeconds));
    }
}
