package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.DoubleStream;

import static io.canvass.kv.e2e.benchmark.Comparison.progress;
import static io.canvass.kv.e2e.benchmark.SizeRuns.seconds;
import static java.util.stream.Collectors.joining;

/** Gives each store a {@link Fleet} in turn, and prints one table. */
public final class FleetComparison {
    private static final Duration WARM_UP_TTL = Duration.ofSeconds(10);
    private static final int MAX_WARM_UP_SIZE = 500;
    private static final Duration REST = Duration.ofSeconds(3);

    /** In an outage, each client would log its warnings. */
    private static final Logger CLIENT_LOG = Logger.getLogger("io.canvass.client");

    private final Options options = Options.ofProperties();
    private final int size = Integer.getInteger("canvass.bench.instances");
    private final Duration ttl = Duration.ofSeconds(Long.getLong("canvass.bench.ttl"));
    private final Fleet.Kind kind =
            Boolean.getBoolean("canvass.bench.imitated") ? Fleet.Kind.IMITATED : Fleet.Kind.REAL;
    private final Map<String, List<String>> table = new LinkedHashMap<>();

    private FleetComparison() {}

    /** @param args the JVM arguments of a node */
    public static void main(String[] args) throws IOException {
        CLIENT_LOG.setLevel(Level.OFF);
        FleetComparison run = new FleetComparison();
        // Only the generator uses the etcd port, which would otherwise take half of the memory for connections.
        Comparison.onStores(run.options, List.of(args), "--kv.etcd.max-connections=50", (_, stores) -> run.on(stores));
    }

    private void on(List<Store> stores) throws IOException, InterruptedException {
        for (Store store : stores) {
            measure(store);
        }
        String report = "%s, on %s. There are %,d instances with a TTL of %d s.\n\n| Row | %s |\n|---|%s\n%s".formatted(
                options.versions(), Comparison.machine(), size, ttl.toSeconds(),
                stores.stream().map(Store::toString).collect(joining(" | ")), "--:|".repeat(stores.size()),
                table.entrySet().stream()
                        .map(row -> "| " + row.getKey() + " | " + String.join(" | ", row.getValue()) + " |\n")
                        .collect(joining()));
        System.out.print(report);
        Files.writeString(options.out().resolve("report.md"), report);
    }

    private void measure(Store store) throws InterruptedException {
        // No store gives the memory of the warm-up back at once.
        double emptyBytes = store.meanResidentBytes();
        warmUp(store);
        double emptyMillis = Sample.median(DoubleStream.of(idleMillis(store)));
        try (Fleet fleet = Fleet.start(store, kind, size, ttl)) {
            progress("The fleet has started");
            // By then, each instance renews.
            Thread.sleep(REST.plus(ttl.dividedBy(3)));
            double[] millis = idleMillis(store);
            double bytes = store.meanResidentBytes();
            add("CPU time of a node in a second: without the fleet, with it",
                    "%.0f ms, %.0f ms".formatted(emptyMillis, Sample.median(DoubleStream.of(millis))));
            add("That CPU time for each idle instance",
                    spread("%.0f", "us", DoubleStream.of(millis).map(all -> 1000 * (all - emptyMillis) / size)));
            add("Memory of a node: without the fleet, with it",
                    "%,.0f MB, %,.0f MB".formatted(emptyBytes / 1e6, bytes / 1e6));
            add("That memory for each idle instance", "%.0f kB".formatted((bytes - emptyBytes) / 1e3 / size));
            add("Connections of an instance", "%.1f".formatted((double) fleet.openConnections() / size));
            add("A push, until all have reported it",
                    spread("%.2f", "s", DoubleStream.generate(() -> seconds(fleet::push)).limit(options.pairs())));
            add("Locks lost until then", Integer.toString(fleet.lostLocks()));
            for (Fleet.Fault fault : Fleet.Fault.values()) {
                if (options.rows().contains(fault.row)) {
                    store.recover();
                    add(fault.title, fleet.suffer(fault).toString());
                    fleet.printFailures();
                    progress("The most memory of a running node: %,.0f MB".formatted(store.peakResidentBytes() / 1e6));
                }
            }
        }
    }

    private void warmUp(Store store) throws InterruptedException {
        progress("Warming up " + store);
        Duration length = options.warmUp().dividedBy(store.servers() instanceof EtcdServers ? 6 : 1);
        long endNanos = System.nanoTime() + length.toNanos();
        try (Fleet fleet = Fleet.start(store, kind, Math.min(size, MAX_WARM_UP_SIZE), WARM_UP_TTL)) {
            while (System.nanoTime() < endNanos) {
                fleet.push();
                Thread.sleep(REST);
            }
        }
        Thread.sleep(REST);
    }

    /** A node's CPU time in a second, for each run. */
    private double[] idleMillis(Store store) throws InterruptedException {
        double[] millis = new double[options.pairs()];
        for (int i = 0; i < millis.length; i++) {
            store.resetCpu();
            store.cpu().begin();
            Thread.sleep(options.run());
            store.cpu().end(options.run().toSeconds() * store.nodes().size());
            millis[i] = store.cpu().millisPerCall();
            if (options.byThread()) {
                progress("  %.1f ms: %s".formatted(millis[i], store.cpu().byThread()));
            }
        }
        return millis;
    }

    /** The median and the range. */
    private static String spread(String format, String unit, DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return "%s %s (%s to %s)".formatted(format.formatted(Sample.median(DoubleStream.of(sorted))), unit,
                format.formatted(sorted[0]), format.formatted(sorted[sorted.length - 1]));
    }

    private void add(String row, String value) {
        progress(row + ": " + value);
        table.computeIfAbsent(row, _ -> new ArrayList<>()).add(value);
    }
}
