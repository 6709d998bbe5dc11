package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Loads one store until its JIT compilers are nearly idle. */
final class WarmUp {
    /** A store is warm if its compilers take less than this share of its CPU time. */
    static final double WARM_SHARE = 0.03;

    static final Duration STEP = Duration.ofSeconds(2);

    /** Runs a load for one {@link #STEP}, and returns the compilers' share of the CPU time. */
    interface Stepper {
        double compilerShare(Row.Run load) throws InterruptedException;
    }

    private final Stepper stepper;
    private final long maxSteps;
    /** The share in the last step of each load. */
    private final Map<Row.Run, Double> shares = new HashMap<>();

    /** @param limit for each full load */
    WarmUp(Stepper stepper, Duration limit) {
        this.stepper = stepper;
        this.maxSteps = Math.max(1, limit.dividedBy(STEP));
    }

    /** Each load runs only for the first row that names it. Returns the highest share at which one of them ended. */
    double withFullLoads(List<Row.Run> loads) throws InterruptedException {
        for (Row.Run load : loads) {
            if (!shares.containsKey(load)) {
                repeat(load, maxSteps);
            }
        }
        return loads.stream().mapToDouble(load -> shares.getOrDefault(load, 1.0)).max().orElse(0);
    }

    /**
     * A row's own load gets a tenth of the limit, because at a low rate the compilers can stay busy for many minutes.
     * Returns the part of that time which is left.
     */
    Duration withOwnLoad(Row.Run load) throws InterruptedException {
        long steps = Math.ceilDiv(maxSteps, 10);
        return STEP.multipliedBy(steps - repeat(load, steps));
    }

    /** Call this when all nodes have restarted. */
    void forget() {
        shares.clear();
    }

    private long repeat(Row.Run load, long limit) throws InterruptedException {
        long steps = 0;
        double share;
        do {
            share = stepper.compilerShare(load);
            steps++;
        } while (share >= WARM_SHARE && steps < limit);
        shares.put(load, share);
        return steps;
    }
}
