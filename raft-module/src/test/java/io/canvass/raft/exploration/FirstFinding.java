package io.canvass.raft.exploration;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.canvass.raft.planted.Finding;

/**
 * Explores the variant of the core that loaded this class (see {@code io.canvass.raft.planted.Variant#ask}). Takes the
 * options of {@code scripts/explore} and returns a {@link Finding}, with the path to any violation.
 */
public final class FirstFinding implements Function<List<String>, List<String>> {
    /** Public because {@code Variant} calls it by reflection. */
    public FirstFinding() {}

    @Override
    public List<String> apply(List<String> options) {
        Report report = new Exploration(Bounds.parse(options), line -> {}).run();
        Exploration.Finding finding = report.finding();
        if (finding == null) {
            String end = report.exhausted() ? "all of its states" : "cut off after states";
            return Finding.missed(end + ": " + report.states()).lines();
        }
        List<String> lines = new ArrayList<>(
                Finding.caught(finding.broken().invariant() + " after " + report.depth() + " choices").lines());
        lines.addAll(finding.walk().lines());
        lines.add("");
        lines.add("scripts/explore " + String.join(" ", options) + " --show \"" + finding.walk().path() + "\"");
        return lines;
    }
}
