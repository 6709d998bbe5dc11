package io.canvass.benchmarks.load;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** Runs {@code load} once, and measures the servers' resource usage. */
public final class LoadRun {
    /** Ends a fill if the server stops responding. */
    private static final int MAX_FILL_SECONDS = 120;

    private final LoadOptions options;
    private final boolean eachKeyOnce;
    private final AtomicInteger nextKey = new AtomicInteger();

    public LoadRun(LoadOptions options) {
        this(options, options.op() == LoadOptions.Op.FILL);
    }

    /** @param eachKeyOnce whether the run ends after the last key instead of after a fixed time */
    LoadRun(LoadOptions options, boolean eachKeyOnce) {
        this.options = options;
        this.eachKeyOnce = eachKeyOnce;
    }

    public Report run() throws IOException, InterruptedException {
        long start = System.nanoTime();
        long from = start + (eachKeyOnce ? 0 : TimeUnit.SECONDS.toNanos(options.warmupSeconds()));
        long to = from + TimeUnit.SECONDS.toNanos(eachKeyOnce ? MAX_FILL_SECONDS : options.seconds());
        EventLoop.Schedule schedule = new EventLoop.Schedule(from, to);
        int threads = Math.min(options.threads(), options.connections());
        try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
            List<Future<Tally>> loops = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                loops.add(executor.submit(loop(schedule, targets(i, threads), keys())));
            }
            sleepUntil(from);
            ServerUsage before = ServerUsage.of(options.pids());
            long ownBefore = ownCpuNanos();
            if (!eachKeyOnce) {
                sleepUntil(to);
            }
            ServerUsage after = ServerUsage.of(options.pids());
            double ownCpuSeconds = (ownCpuNanos() - ownBefore) / 1e9;
            Tally total = gather(loops);
            double seconds = eachKeyOnce ? (System.nanoTime() - start) / 1e9 : options.seconds();
            return new Report(
                    options, total, seconds, after.cpuSecondsSince(before), after.residentBytes(), ownCpuSeconds);
        }
    }

    private Callable<Tally> loop(EventLoop.Schedule schedule, List<URI> targets, IntSupplier keys) throws IOException {
        if (options.kind() == LoadOptions.Kind.GRPC) {
            return new GrpcLoop(options, schedule, targets, keys);
        }
        List<Connection> connections = targets.stream().map(target -> new Connection(target, RequestTemplate.of(options, target))).toList();
        return new EventLoop(options, schedule, connections, keys);
    }

    /** Returns the server URL for each connection in one event loop. */
    private List<URI> targets(int loop, int loops) {
        List<URI> targets = new ArrayList<>();
        for (int i = loop; i < options.connections(); i += loops) {
            targets.add(options.targets().get(i % options.targets().size()));
        }
        return targets;
    }

    private IntSupplier keys() {
        if (eachKeyOnce) {
            return () -> {
                int key = nextKey.getAndIncrement();
                return key < options.keys() ? key : Connection.NO_KEY;
            };
        }
        // Not seeded: a run that repeated the keys of an earlier run would find them in the server's caches.
        SplittableRandom random = new SplittableRandom();
        return () -> random.nextInt(options.keys());
    }

    private static Tally gather(List<Future<Tally>> loops) throws IOException, InterruptedException {
        Tally total = new Tally();
        for (Future<Tally> loop : loops) {
            try {
                total.add(loop.get());
            } catch (ExecutionException e) {
                throw new IOException("An event loop failed: " + e.getCause(), e);
            }
        }
        return total;
    }

    private static void sleepUntil(long nanos) throws InterruptedException {
        long rest = nanos - System.nanoTime();
        if (rest > 0) {
            TimeUnit.NANOSECONDS.sleep(rest);
        }
    }

    private static long ownCpuNanos() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? system.getProcessCpuTime()
                : 0;
    }
}
