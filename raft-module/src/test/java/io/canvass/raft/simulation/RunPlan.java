package io.canvass.raft.simulation;

import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Fully determines a run: its seed, and the simplifications made while shrinking.
 *
 * @param size the number of voters, or {@link RunOptions#ANY_SIZE}
 * @param leftOut the numbers of the faults to omit
 * @param calmWeather whether the network is reliable
 * @param trueClocks whether clocks are accurate, and disks and state machines are fast
 */
record RunPlan(long seed, int size, Set<Integer> leftOut, boolean calmWeather, boolean trueClocks) {
    private static final int RUNS_PER_STEADY_LOAD = 50;

    RunPlan {
        leftOut = Set.copyOf(leftOut);
    }

    static RunPlan of(long seed, int size) {
        return new RunPlan(seed, size, Set.of(), false, false);
    }

    RunPlan leavingOut(Set<Integer> more) {
        Set<Integer> all = new TreeSet<>(leftOut);
        all.addAll(more);
        return new RunPlan(seed, size, all, calmWeather, trueClocks);
    }

    RunPlan withCalmWeather() {
        return new RunPlan(seed, size, leftOut, true, trueClocks);
    }

    RunPlan withTrueClocks() {
        return new RunPlan(seed, size, leftOut, calmWeather, true);
    }

    /** Draws the options. This must be the first use of the seed's generator. */
    RunOptions draw(SplittableRandom random) {
        RunOptions drawn = RunOptions.draw(random, size);
        if (seed % RUNS_PER_STEADY_LOAD == RUNS_PER_STEADY_LOAD - 1) {
            drawn = drawn.with(drawn.pace().withSteadyLoad());
        }
        if (calmWeather) {
            drawn = drawn.with(Network.Weather.CALM);
        }
        if (trueClocks) {
            RunOptions.Pace pace = drawn.pace();
            drawn = drawn.with(new RunOptions.Pace(
                    pace.heartbeatNanos(),
                    pace.commitDelayNanos(),
                    RunOptions.TIMEOUT_NANOS / 200,
                    RunOptions.QUICK_READ_NANOS,
                    0,
                    pace.clientPauseNanos(),
                    0));
        }
        return drawn;
    }
}
