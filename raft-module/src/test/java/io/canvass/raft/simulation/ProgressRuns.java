package io.canvass.raft.simulation;

import java.util.List;
import java.util.function.Function;

import io.canvass.raft.planted.Finding;

/** Makes progress runs inside a variant until one fails. The argument is the number of seeds. */
public final class ProgressRuns implements Function<List<String>, List<String>> {
    @Override
    public List<String> apply(List<String> arguments) {
        long seeds = Long.parseLong(arguments.getFirst());
        for (long seed = 1; seed <= seeds; seed++) {
            if (Thread.currentThread().isInterrupted()) {
                return Finding.missed("not in " + (seed - 1) + " seeds").lines();
            }
            try {
                ProgressRun.run(seed);
            } catch (AssertionError e) {
                return Finding.caught("seed " + seed + ", " + e.getCause()).lines();
            }
        }
        return Finding.missed("not in " + seeds + " seeds").lines();
    }
}
