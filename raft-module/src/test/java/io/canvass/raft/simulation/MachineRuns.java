package io.canvass.raft.simulation;

/** Runs random simulations with a service's state machine instead of {@link Registers}. */
public final class MachineRuns {
    private MachineRuns() {}

    /**
     * @return the total number of commands applied on all replicas
     * @throws AssertionError with the run's trace, if an invariant is violated
     */
    public static long run(long firstSeed, long seeds, Machine.Kind kind) {
        long applied = 0;
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            RandomRun.Report report = RandomRun.run(RunPlan.of(seed, RunOptions.ANY_SIZE), kind);
            applied += report.tally().of(Tally.Count.COMMANDS_APPLIED);
        }
        return applied;
    }
}
