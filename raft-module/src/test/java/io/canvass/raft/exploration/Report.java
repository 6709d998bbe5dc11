package io.canvass.raft.exploration;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * The result of an exploration.
 *
 * @param states the number of distinct states
 * @param transitions the number of transitions, including self-loops
 * @param depth the longest shortest path, in choices
 * @param exhausted whether every state of the model was visited, without hitting the depth or state limit
 * @param replicaStates the number of distinct states of a single replica
 * @param steps the number of core steps executed; all others came from the cache
 * @param cuts how many transitions each bound cut off
 */
record Report(
        Bounds bounds,
        int states,
        long transitions,
        int depth,
        boolean exhausted,
        int replicaStates,
        int steps,
        Map<CoverageGoal, Integer> sights,
        Map<Bound, Long> cuts,
        Exploration.@Nullable Finding finding) {

    int seen(CoverageGoal sight) {
        return sights.getOrDefault(sight, 0);
    }

    /** A readable summary, without machine-dependent figures. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("| figure | |\n|---|--:|");
        lines.add("| distinct states | " + states + " |");
        lines.add("| transitions | " + transitions + " |");
        lines.add("| depth | " + depth + " |");
        lines.add("| distinct states of one replica | " + replicaStates + " |");
        lines.add("| different steps of the core | " + steps + " |");
        cuts.forEach((bound, count) -> lines.add("| not followed, for " + bound.option() + " | " + count + " |"));
        lines.add("\n| states or steps with | |\n|---|--:|");
        for (CoverageGoal sight : CoverageGoal.values()) {
            lines.add("| " + sight.words() + " | " + seen(sight) + " |");
        }
        lines.add("");
        lines.add(
                finding != null
                        ? "BROKEN after " + depth + " choices"
                        : exhausted ? "Nothing is broken; all states of this world were seen."
                                : "Nothing is broken; the search was cut off.");
        return lines;
    }
}
