package io.canvass.benchmarks.compare;

import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;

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
        String outcome = missed.toString();
        if (ours.errors() + peer.errors() > 0) {
            outcome = "INVALID: " + (ours.errors() + peer.errors()) + " requests failed";
        } else if (rates.stream().anyMatch(ratio -> !Double.isFinite(ratio) || ratio == 0)) {
            outcome = "INVALID: a run completed no requests";
        }
        String range = " (" + Numbers.decimal(Collections.min(rates)) + " to " + Numbers.decimal(Collections.max(rates)) + ")";
        return new Verdict(
                job,
                Numbers.whole(ours.median(Sample::rate)) + "/s",
                peer.name() + ": " + Numbers.whole(peer.median(Sample::rate)) + "/s",
                Numbers.times(rate) + range + ", p99 " + Numbers.times(p99),
                limits.toString(),
                outcome + deviations);
    }
}
