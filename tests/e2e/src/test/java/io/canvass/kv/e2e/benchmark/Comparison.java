package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Tempo;
import io.canvass.kv.e2e.harness.ZonedCluster;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.util.ResourceLeakDetector;

import static io.canvass.kv.e2e.harness.Namespaces.shell;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Starts both stores, and measures each row in alternating pairs of runs. */
public final class Comparison {
    /** The property with the JVM arguments of a baseline's node, one on each line. */
    static final String BASELINE_ARGUMENTS = "canvass.bench.baseline-arguments";

    private static final Duration QUIET_WINDOW = Duration.ofMillis(100);
    private static final Duration QUIET_CPU = Duration.ofMillis(30);
    /** A large store compacts for many seconds after it was loaded. */
    private static final int MAX_QUIET_WINDOWS = Keys.COUNT > Keys.FEWEST ? 600 : 10;

    /** A cold run takes up to a minute, so it gets a third of the pairs. */
    private static final int PAIRS_FOR_A_COLD_PAIR = 3;

    private final Options options;
    private final Store canvass;
    private final Store other;
    private final List<WarmUp> warmUps;
    private final Map<Row.Run, Runs> measured = new HashMap<>();

    private record Run(List<Sample> samples, double compilerShare) {}

    /** @param compilerShare see {@link Result} */
    private record Runs(List<Run> ours, List<Run> theirs, double compilerShare) {
        Result resultOf(Row row) {
            return new Result(row,
                    ours.stream().map(Run::samples).map(row.sample()).toList(),
                    theirs.stream().map(Run::samples).map(row.sample()).toList(), compilerShare);
        }
    }

    private Comparison(Options options, Store canvass, Store other) {
        this.options = options;
        this.canvass = canvass;
        this.other = other;
        warmUps = Stream.of(canvass, other).map(store -> new WarmUp(load -> step(store, load), options.warmUp())).toList();
    }

    /** What a benchmark does with the running stores. */
    interface Task {
        /** @param stores Canvass, and the other store if the options name one */
        void run(List<String> launcher, List<Store> stores) throws IOException, InterruptedException;
    }

    /** @param args the JVM arguments of a node */
    public static void main(String[] args) throws IOException {
        Options options = Options.ofProperties();
        onStores(options, List.of(args), "--server.ssl.client-auth=want",
                (launcher, stores) -> new Comparison(options, stores.getFirst(), stores.getLast()).run(launcher));
    }

    /** Starts the stores, runs the task, and ends this JVM. */
    static void onStores(Options options, List<String> application, String setting, Task task) throws IOException {
        Locale.setDefault(Locale.ROOT);
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        List<String> launcher = compileLauncher();
        // etcd's programs look up the names in the certificates. The mount is private to these namespaces.
        shell("mount --bind hosts /etc/hosts");
        ZonedCluster.runAndExit(options.voters(), launcher, Tempo.PRODUCTION, application, List.of(setting), cluster -> {
            EventLoop loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()).next();
            try {
                Files.writeString(Store.AUTHORITY, cluster.secured().authority.pem());
                EtcdTool.writeCertificate(cluster.secured().authority);
                List<Store> stores = new ArrayList<>();
                if (!options.etcd().isEmpty() || !options.baseline().isEmpty()) {
                    stores.add(new Store(startOther(options, launcher, cluster), loop));
                }
                stores.addFirst(new Store(new CanvassServers("Canvass", cluster), loop));
                task.run(launcher, stores);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static Servers startOther(Options options, List<String> launcher, ZonedCluster cluster) throws IOException {
        if (options.baseline().isEmpty()) {
            return new EtcdServers(launcher, options.etcd(), options.voters(), cluster.secured());
        }
        List<String> application = requireNonNull(System.getProperty(BASELINE_ARGUMENTS)).lines().toList();
        return new CanvassServers("baseline", cluster.formSecond(application));
    }

    private static List<String> compileLauncher() throws IOException {
        String source = "delayed-syncs.c";
        try (InputStream text = requireNonNull(Comparison.class.getResourceAsStream("/" + source), source)) {
            Files.copy(text, Path.of(source));
        }
        shell("cc -O2 -Wall -Werror -pthread -o delayed-syncs " + source);
        return List.of("./delayed-syncs", Long.toString(TimeUnit.MICROSECONDS.convert(ZonedCluster.SYNC_DELAY)));
    }

    private void run(List<String> launcher) throws IOException, InterruptedException {
        awaitQuiet();
        Floor floor = Floor.measure(launcher, canvass.nodes());
        Report report = new Report(describe(floor), other.toString());
        System.out.println(describe(floor));
        List<Row> rows = Rows.all(floor, options.tool(), options.pairs());
        for (Store store : List.of(canvass, other)) {
            store.calls().fill(store.load(), Keys.FEWEST);
        }
        System.out.print(report.header());
        for (Row row : rows.stream().filter(row -> options.rows().contains(row.name())).toList()) {
            try {
                if (!row.name().equals("load")) {
                    loadTheRest();
                }
                System.out.print(report.add(measure(row)));
            } catch (RuntimeException | AssertionError e) {
                e.printStackTrace();
                System.out.print(report.addFailure(row));
            }
            Files.writeString(options.out().resolve("report.md"), report.markdown());
            Files.writeString(options.out().resolve("ratios.svg"), Chart.svg(report.results(), other.toString()));
        }
        progress("The tables and the chart are in " + options.out());
        assertThat(report.failedRows()).as("the rows that failed").isEmpty();
    }

    private String describe(Floor floor) {
        return ("%s, on %s. A round trip takes %.2f ms, and a sync %.2f ms."
                + " There are %d voters, and %,d keys with values of %d bytes. Pairs of runs: %d, of %d s each.").formatted(
                options.versions(), machine(), floor.roundTripMillis(), floor.syncMillis(), options.voters(), Keys.COUNT,
                Keys.VALUE_BYTES, options.pairs(), options.run().toSeconds());
    }

    static String machine() {
        return "%d cores (%s) with Java %d".formatted(Runtime.getRuntime().availableProcessors(),
                shell("sed -n 's/^model name[^:]*: //p' /proc/cpuinfo; uname -m").lines().findFirst().orElseThrow(),
                Runtime.version().feature());
    }

    private static double step(Store store, Row.Run load) throws InterruptedException {
        store.resetCpu();
        try {
            load.on(store, WarmUp.STEP);
            return store.cpu().compilerShare();
        } catch (IllegalStateException e) {
            progress("A load of the warm-up failed: " + e);
            return 1;
        }
    }

    private void loadTheRest() throws InterruptedException {
        for (Store store : List.of(canvass, other)) {
            if (store.calls().missingKeys() > 0) {
                progress("Loading " + store);
                store.calls().fill(store.load(), Keys.COUNT);
            }
        }
    }

    private Result measure(Row row) throws InterruptedException {
        Runs runs = measured.containsKey(row.run()) ? measured.get(row.run()) : runPairs(row);
        measured.put(row.run(), runs);
        Result result = runs.resultOf(row);
        return row.whole().isPresent() ? result.asShareOf(measure(row.whole().get())) : result;
    }

    private Runs runPairs(Row row) throws InterruptedException {
        if (row.run() instanceof Row.Cold) {
            warmUps.forEach(WarmUp::forget);
            return runPairs(row, Math.ceilDiv(options.pairs(), PAIRS_FOR_A_COLD_PAIR), 0, 0);
        }
        progress("Warming up for " + row.name());
        double share = 0;
        for (WarmUp warmUp : warmUps) {
            share = Math.max(share, warmUp.withFullLoads(row.fullLoads()));
        }
        if (row.run() instanceof Row.Job) {
            return runPairs(row, options.pairs(), 0, share);
        }
        long sparePairs = Long.MAX_VALUE;
        for (WarmUp warmUp : warmUps) {
            sparePairs = Math.min(sparePairs, warmUp.withOwnLoad(row.run()).dividedBy(options.run()));
        }
        Runs runs = runPairs(row, options.pairs(), sparePairs, 0);
        return new Runs(runs.ours(), runs.theirs(), compilerShare(runs.ours(), runs.theirs()));
    }

    /** While the stores were not warm in the last pairs, a spare pair replaces the oldest. */
    private Runs runPairs(Row row, int pairs, long sparePairs, double compilerShare) throws InterruptedException {
        List<Store> stores = List.of(canvass, other);
        List<Run> ours = new ArrayList<>();
        List<Run> theirs = new ArrayList<>();
        for (int pair = 0; pair < pairs || (pair < pairs + sparePairs && compilerShare(ours, theirs) >= WarmUp.WARM_SHARE); pair++) {
            for (Store store : pair % 2 == 0 ? stores : stores.reversed()) {
                if (row.run() instanceof Failover) {
                    Failover.prepare(store, WarmUp.STEP);
                }
                (store == canvass ? ours : theirs).add(runOnce(row, store));
            }
            if (ours.size() > pairs) {
                ours.removeFirst();
                theirs.removeFirst();
            }
        }
        return new Runs(ours, theirs, compilerShare);
    }

    /** The mean of the runs, for the colder store. */
    private static double compilerShare(List<Run> ours, List<Run> theirs) {
        return Stream.of(ours, theirs)
                .mapToDouble(runs -> runs.stream().mapToDouble(Run::compilerShare).average().orElseThrow())
                .max()
                .orElseThrow();
    }

    private Run runOnce(Row row, Store store) throws InterruptedException {
        awaitQuiet();
        store.resetCpu();
        Duration generator = Store.cpuTime(ProcessHandle.current().pid());
        List<Sample> samples = row.run().on(store, options.run());
        double cpuMillis = store.cpu().millisPerCall();
        double compilerShare = store.cpu().compilerShare();
        String cpu = "; CPU time: nodes %.2f ms for each call, compilers %.1f%%, generator %d ms in all"
                .formatted(cpuMillis, 100 * compilerShare, Store.cpuTime(ProcessHandle.current().pid()).minus(generator).toMillis());
        String value = row.whole().orElse(row).unit().format(row.sample().apply(samples).value());
        int failed = samples.stream().mapToInt(Sample::failed).sum();
        progress("%s, %s: %s, %d failed%s".formatted(row.name(), store, value, failed, cpu));
        if (options.byThread()) {
            progress("  " + store.cpu().byThread());
        }
        return new Run(samples.stream().map(sample -> sample.withCpu(cpuMillis)).toList(), compilerShare);
    }

    /** A store that still compacts or compiles would slow the other's run. */
    private void awaitQuiet() throws InterruptedException {
        for (int i = 0; i < MAX_QUIET_WINDOWS; i++) {
            Duration before = canvass.cpuTime().plus(other.cpuTime());
            Thread.sleep(QUIET_WINDOW);
            if (canvass.cpuTime().plus(other.cpuTime()).minus(before).compareTo(QUIET_CPU) <= 0) {
                if (i >= 10) {
                    progress("Both stores were idle after " + QUIET_WINDOW.multipliedBy(i).toSeconds() + " s");
                }
                return;
            }
        }
    }

    static void progress(String text) {
        System.out.printf("%5d s  %s%n", ManagementFactory.getRuntimeMXBean().getUptime() / 1000, text);
    }
}
