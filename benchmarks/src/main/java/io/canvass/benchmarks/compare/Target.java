package io.canvass.benchmarks.compare;

import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.ToDoubleFunction;

import io.canvass.benchmarks.load.Sample;

/** Limits for the median ratios of throughput and p99 latency. Zero means no limit. */
record Target(double minRate, double maxP99) {
    static final Target NONE = new Target(0, 0);

    static Target rate(double minRate) {
        return new Target(minRate, 0);
    }

    Verdict judge(String job, Series ours, Series peer, String deviations) {
        List<Double> rates = ours.ratios(peer, Sample::rate);
        double rate = Numbers.median(rates);
        double p99 = Numbers.median(ours.ratios(peer, Sample::p99));
        StringJoiner limits = new StringJoiner(", ").setEmptyValue("-");
        StringJoiner missed = new StringJoiner(" and ", "MISSED ", "").setEmptyValue(equals(NONE) ? "no target" : "met");
        if (minRate > 0) {
            limits.add(">= " + Numbers.times(minRate));
            if (rate < minRate) {
                missed.add("rate");
            }
        }
        if (maxP99 > 0) {
            limits.add("p99 <= " + Numbers.times(maxP99));
            if (p99 > maxP99) {
                missed.add("p99");
            }
        }
        return new Verdict(
                job,
                Numbers.whole(ours.median(Sample::rate)) + "/s",
                peer.name() + ": " + Numbers.whole(peer.median(Sample::rate)) + "/s",
                Numbers.timesWithRange(rates) + ", p99 " + Numbers.times(p99),
                limits.toString(),
                invalid(ours, peer).orElse(missed.toString()) + deviations);
    }

    /** Judges a cost of the servers, which must be at most {@code limit} times the peer's. */
    static Verdict judgeCost(String job, Series ours, Series peer, ToDoubleFunction<Sample> cost, String unit, double limit, String deviations) {
        List<Double> ratios = ours.ratios(peer, cost);
        return new Verdict(
                job,
                Numbers.whole(ours.median(cost)) + " " + unit,
                peer.name() + ": " + Numbers.whole(peer.median(cost)) + " " + unit,
                Numbers.timesWithRange(ratios),
                "<= " + Numbers.times(limit),
                invalid(ours, peer).orElse(Verdict.met(Numbers.median(ratios) <= limit)) + deviations);
    }

    private static Optional<String> invalid(Series ours, Series peer) {
        if (ours.errors() + peer.errors() > 0) {
            return Optional.of("INVALID: " + (ours.errors() + peer.errors()) + " requests failed");
        }
        boolean stalled = ours.ratios(peer, Sample::rate).stream().anyMatch(ratio -> !Double.isFinite(ratio) || ratio == 0);
        return stalled ? Optional.of("INVALID: a run completed no requests") : Optional.empty();
    }
}
