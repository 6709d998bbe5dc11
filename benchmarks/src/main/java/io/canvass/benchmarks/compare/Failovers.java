package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.cluster.Signal;
import io.canvass.benchmarks.load.LoadOptions;

/** Repeats one fault on one cluster's leader, and keeps the times to the first acknowledged write, in election timeouts (T). */
final class Failovers {
    private static final int PROBES_PER_TIMEOUT = 100;
    private static final int HEARTBEATS_PER_TIMEOUT = 10;
    private static final int MAX_TIMEOUTS = 30;

    private final Cluster cluster;
    private final Fault fault;
    private final int writers;
    private final Duration timeout;
    private final Duration leadIn;
    private final Path file;
    private final LoadOptions put;
    private final List<Double> times = new ArrayList<>();
    private int victim;
    private long epoch;
    private long startedAtNanos = System.nanoTime();

    /** @param file gets one line for each fault */
    Failovers(Cluster cluster, Fault fault, int writers, Options options, Path file) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.fault = fault;
        this.writers = writers;
        this.file = file;
        timeout = Duration.ofMillis(options.get(Setting.ELECTION_MS));
        leadIn = Duration.ofMillis(writers == 0 ? 0 : options.get(Setting.LEAD_IN_MS));
        put = cluster.loadOptions("--op put");
        if (!Files.exists(file)) {
            Files.writeString(file, "cluster,fault,writers,old_leader,ms,timeouts,epochs\n");
        }
        settle();
    }

    /** Injects the fault and waits for a write. The returned step repairs the cluster, and must run before the next call. */
    Step measure() throws IOException, InterruptedException {
        // A Canvass node refuses pre-votes for T after its start.
        TimeUnit.NANOSECONDS.sleep(startedAtNanos + timeout.minus(leadIn).toNanos() - System.nanoTime());
        int leader = cluster.leader();
        victim = leader;
        ProcessHandle process = cluster.process(leader);
        long nanos = timeToFirstWrite(leader, process);
        times.add((double) nanos / timeout.toNanos());
        return () -> {
            long before = epoch;
            fault.repair(cluster, leader, process);
            if (fault == Fault.KILL) {
                startedAtNanos = System.nanoTime();
            }
            settle();
            if (epoch == before) {
                throw new IOException(cluster.name() + " acknowledged a write without an election");
            }
            String line = String.format(Locale.ROOT, "%s,%s,%d,%d,%.1f,%.4f,%d%n",
                    cluster.name(), fault.participle, writers, leader, nanos / 1e6, times.getLast(), epoch - before);
            Files.writeString(file, line, StandardOpenOption.APPEND);
        };
    }

    /** Returns leadership to the node of the last fault, so that the others survive the next one too. */
    void handBack() throws IOException, InterruptedException {
        cluster.transferTo(victim);
        settle();
    }

    private long timeToFirstWrite(int leader, ProcessHandle process) throws IOException, InterruptedException {
        List<URI> all = cluster.nodes().stream().map(cluster::url).toList();
        List<URI> survivors = all.stream().filter(url -> !url.equals(cluster.url(leader))).toList();
        // The first call links the native function.
        Signal.NONE.send(process);
        try (FirstWrite clients = new FirstWrite(put)) {
            for (int writer = 0; writer < writers; writer++) {
                clients.startWriter(all, writer);
            }
            // The fault falls at a random point between two heartbeats.
            Thread.sleep(leadIn.plusNanos(ThreadLocalRandom.current().nextLong(timeout.toNanos() / HEARTBEATS_PER_TIMEOUT)));
            long faultAtNanos = System.nanoTime();
            fault.inject(process);
            return clients.await(survivors, timeout.dividedBy(PROBES_PER_TIMEOUT), timeout.multipliedBy(MAX_TIMEOUTS))
                    .orElseThrow(() -> new IOException(cluster.name() + " acknowledged no write within " + MAX_TIMEOUTS + " election timeouts"))
                    - faultAtNanos;
        }
    }

    private void settle() throws IOException, InterruptedException {
        // A write sent to a node that still names the old leader could hang.
        cluster.awaitAgreement();
        try (FirstWrite clients = new FirstWrite(put)) {
            for (int node : cluster.nodes()) {
                Processes.await("a write through " + cluster.url(node), () -> clients.probe(cluster.url(node)));
            }
        }
        epoch = cluster.awaitAgreement().epoch();
    }

    String name() {
        return cluster.name();
    }

    double last() {
        return times.getLast();
    }

    double median() {
        return Numbers.median(times);
    }

    double p99() {
        return Numbers.p99(times);
    }

    String summary() {
        return String.format(Locale.ROOT, "p50 %.3f T, p99 %.3f T", median(), p99());
    }
}
