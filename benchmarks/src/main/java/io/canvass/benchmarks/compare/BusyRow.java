package io.canvass.benchmarks.compare;

import java.io.IOException;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.Report;
import io.canvass.benchmarks.load.Sample;

/** Counts the elections under full load, while another process competes for the CPU. No node fails, so each one is needless. */
record BusyRow(Options options, Clusters clusters, Results results) implements Step {
    /** The busy process ends by itself this long after the load, in case the benchmark is killed. */
    private static final int SPARE_SECONDS = 60;

    @Override
    public void run() throws IOException, InterruptedException {
        long ours = elections("canvass");
        long limit = options.baseline.isPresent() ? elections("baseline") : 0;
        results.add(new Verdict(
                "Elections in " + options.get(Setting.BUSY_SECONDS) + " s of full load beside a busy process",
                Long.toString(ours),
                options.baseline.isPresent() ? "baseline " + Machine.commit(options.baseline.orElseThrow()) + ": " + limit : "-",
                "-",
                options.baseline.isPresent() ? "<= baseline" : "0",
                Verdict.met(ours <= limit) + options.deviations(Setting.BUSY_SECONDS, Setting.ELECTION_MS)));
    }

    /** Returns the rise of the epoch, which also counts elections that nobody won. */
    private long elections(String name) throws IOException, InterruptedException {
        Cluster cluster = clusters.forElections(name).getFirst();
        int seconds = options.get(Setting.BUSY_SECONDS);
        long before = cluster.awaitAgreement().epoch();
        ProcessHandle busy = Processes.launch(
                new ProcessBuilder("bash", "-c", "while ((SECONDS < " + (seconds + SPARE_SECONDS) + ")); do :; done"), results.file("busy.log"));
        Report report;
        try {
            report = cluster.load("--op put --connections 64", 0, seconds);
            if (!busy.isAlive() || !report.succeeded()) {
                throw new IOException("The busy process ended early, or no write succeeded");
            }
        } finally {
            busy.destroyForcibly();
        }
        long elections = cluster.awaitAgreement().epoch() - before;
        Sample sample = Sample.of(report);
        results.note("Beside a busy process, " + name + " had " + elections + " elections at " + Numbers.whole(sample.rate())
                + " writes per second. Errors: " + report.tally().errors() + ".");
        return elections;
    }
}
