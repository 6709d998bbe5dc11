package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The time that {@code bin/cluster up} takes for three new nodes, against another checkout. */
record StartRow(Options options, Clusters clusters, Results results) implements Step {
    private static final List<String> SYSTEMS = List.of("canvass", "baseline");

    @Override
    public void run() throws IOException, InterruptedException {
        // The first start may build the jar and train the AOT cache.
        for (String system : SYSTEMS) {
            clusters.timeStart(system);
        }
        List<Double> ours = new ArrayList<>();
        List<Double> peer = new ArrayList<>();
        for (int round = 0; round < options.get(Setting.PAIRS); round++) {
            for (int i : Series.order(round, SYSTEMS.size())) {
                (i == 0 ? ours : peer).add(clusters.timeStart(SYSTEMS.get(i)));
            }
        }
        List<Double> ratios = IntStream.range(0, ours.size()).mapToObj(i -> ours.get(i) / peer.get(i)).toList();
        results.add(new Verdict(
                "Three nodes start together, until ready",
                Numbers.decimal(Numbers.median(ours)) + " s",
                "baseline " + Machine.commit(options.baseline.orElseThrow()) + ": " + Numbers.decimal(Numbers.median(peer)) + " s",
                Numbers.timesWithRange(ratios),
                "<= 0.33x",
                Verdict.met(3 * Numbers.median(ratios) <= 1) + options.deviations(Setting.PAIRS)));
    }
}
