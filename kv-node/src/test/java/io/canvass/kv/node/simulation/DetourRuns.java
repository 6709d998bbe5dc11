package io.canvass.kv.node.simulation;

import java.util.List;
import java.util.function.Function;

import io.canvass.raft.simulation.InvariantViolation;

/** Breaks the link of each {@link DetourRun} for good, and judges the healthy holders. Also checks an injected fault. */
public final class DetourRuns implements Function<List<String>, List<String>> {
    static void requireHoldersSurvive(long seed) {
        try (DetourRun run = new DetourRun(seed)) {
            run.startHolders();
            run.breakLink();
            run.pass(15_000);
            run.requireHeldLeases();
            Checks.require(run.isOnDetour(), "DetoursBegin", () -> "the follower has no detour");
        }
    }

    /** The only argument is the number of seeds. */
    @Override
    public List<String> apply(List<String> arguments) {
        long seeds = Long.parseLong(arguments.getFirst());
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                requireHoldersSurvive(seed);
            } catch (InvariantViolation e) {
                return List.of("caught", seed + " seeds, " + e.getMessage());
            }
        }
        return List.of("missed", "not in " + seeds + " seeds");
    }
}
