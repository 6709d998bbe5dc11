package io.canvass.benchmarks.compare;

import java.util.List;

/** One line of the result table. */
record Verdict(String job, String canvass, String peer, String ratio, String target, String outcome) {
    static final List<String> COLUMNS = List.of("Job", "Canvass", "Peer", "Ratio", "Target", "Verdict");

    static String met(boolean met) {
        return met ? "met" : "MISSED";
    }

    List<String> cells() {
        return List.of(job, canvass, peer, ratio, target, outcome);
    }
}
