package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.canvass.benchmarks.raft.WorkerProcess;

/** Runs {@code bin/bench compare} and {@code bin/bench raft}. Both return the exit status. */
public final class Comparison {
    private final Options options;
    private final Path directory;
    private final Results results;
    private final Clusters clusters;
    private boolean failed;

    private Comparison(Options options, String peers, List<Setting> settings) throws IOException, InterruptedException {
        this.options = options;
        String time = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-").withZone(ZoneOffset.UTC).format(Instant.now());
        directory = Files.createTempDirectory(Files.createDirectories(options.directory), time).toRealPath();
        results = new Results(directory.resolve("report.md"), Machine.describe(options, directory, peers, settings));
        clusters = new Clusters(options, directory);
        Runtime.getRuntime().addShutdownHook(new Thread(clusters::shutDown));
    }

    public static int compare(List<String> args) throws IOException, InterruptedException {
        if (args.contains("--help")) {
            System.out.print(Options.help());
            return 0;
        }
        Options options = new Options(args);
        Comparison comparison = new Comparison(options, Machine.etcdVersion(), List.copyOf(EnumSet.range(Setting.PAIRS, Setting.PAYLOAD)));
        ColdRows cold = new ColdRows(options, comparison.clusters, comparison.results);
        for (Row row : options.rows) {
            comparison.attempt(row.id(), comparison.step(row, cold));
        }
        return comparison.finish();
    }

    public static int raft(List<String> args) throws IOException, InterruptedException {
        Options options = new Options(args);
        List<Setting> settings = List.of(Setting.PAIRS, Setting.SECONDS, Setting.WARMUP, Setting.SETTLE, Setting.PAYLOAD);
        Comparison comparison = new Comparison(options, WorkerProcess.versions(options.root), settings);
        RaftRows rows = new RaftRows(options, comparison.directory, comparison.results);
        comparison.attempt("sync", rows::sync);
        for (int inFlight : options.inFlight) {
            comparison.attempt(inFlight + " in flight", () -> rows.proposals(inFlight));
        }
        rows.destroyWorkers();
        return comparison.finish();
    }

    private Step step(Row row, ColdRows cold) {
        HotRows hot = new HotRows(options, clusters, results);
        FootprintRows footprint = new FootprintRows(options, clusters, results);
        GrpcRows grpc = new GrpcRows(options, clusters, results);
        return switch (row) {
            case IDLE -> footprint::idle;
            case SYNC -> () -> new SyncCheck(directory, results).verifyClusters(clusters, options.systems);
            case BASELINE -> hot::baseline;
            case PUT, GET -> () -> hot.gateway(row.id());
            case GRPC -> hot::grpc;
            case GRPC_PUT -> grpc::put;
            case GRPC_GET -> grpc::get;
            case CLIENT -> new ClientRow(options, clusters, results);
            case TXN -> grpc::txn;
            case WATCHERS -> grpc::watchers;
            case LEASES -> grpc::leases;
            case PAGES -> grpc::pages;
            case MILLION -> new MillionRow(options, clusters, results);
            case START -> new StartRow(options, clusters, results);
            case MEMORY -> footprint::memory;
            case SCALE -> hot::scale;
            case COLD -> cold::againstEtcd;
            case AUTH -> cold::authentication;
            case STOP -> new StopRow(options, clusters, results);
            case FAILOVER -> new FailoverRows(options, clusters, results)::againstEtcd;
            case MIXED -> new FailoverRows(options, clusters, results)::againstBaseline;
            case BUSY -> new BusyRow(options, clusters, results);
        };
    }

    /** Runs one benchmark. A failure is recorded, and does not end the comparison. */
    private void attempt(String name, Step step) throws IOException, InterruptedException {
        System.err.println("\n== " + name);
        long start = System.nanoTime();
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            failed = true;
            System.err.println(e + (e.getCause() == null ? "" : "\nCaused by " + e.getCause()));
            results.add(new Verdict(name, "-", "-", "-", "-", "FAILED: " + e.toString().lines().findFirst().orElseThrow()));
            clusters.destroyBroken();
        }
        System.err.println("== " + name + " took " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start) + " s");
    }

    private int finish() {
        System.out.print("\n" + results.render(options.markdown));
        return failed ? 1 : 0;
    }
}
