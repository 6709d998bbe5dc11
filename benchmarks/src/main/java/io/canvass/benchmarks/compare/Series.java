package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

import io.canvass.benchmarks.load.Sample;

/** The runs of one system. Runs at the same position in two series form a pair. */
record Series(String name, List<Sample> samples) {
    Series(String name) {
        this(name, new ArrayList<>());
    }

    /** Runs each contender once per round. */
    static List<Series> inTurns(int rounds, List<Contender> contenders) throws IOException, InterruptedException {
        List<Series> series = contenders.stream().map(contender -> new Series(contender.name())).toList();
        for (int round = 0; round < rounds; round++) {
            for (int i : order(round, contenders.size())) {
                series.get(i).samples().add(contenders.get(i).run().measure());
            }
        }
        return series;
    }

    /** Every other round runs in reverse, so that a drift in machine speed favours neither side. */
    static List<Integer> order(int round, int count) {
        List<Integer> indexes = IntStream.range(0, count).boxed().toList();
        return round % 2 == 0 ? indexes : indexes.reversed();
    }

    double median(ToDoubleFunction<Sample> value) {
        return Numbers.median(samples.stream().map(value::applyAsDouble).toList());
    }

    List<Double> ratios(Series peer, ToDoubleFunction<Sample> value) {
        return IntStream.range(0, samples.size())
                .mapToObj(i -> value.applyAsDouble(samples.get(i)) / value.applyAsDouble(peer.samples().get(i)))
                .toList();
    }

    long errors() {
        return samples.stream().mapToLong(Sample::errors).sum();
    }

    record Contender(String name, Run run) {}

    interface Run {
        Sample measure() throws IOException, InterruptedException;
    }
}
