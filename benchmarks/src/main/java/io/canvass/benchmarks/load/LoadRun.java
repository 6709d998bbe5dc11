package io.canvass.benchmarks.load;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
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
        int threads = Math.min(options.threads(), options.connections());
        List<Loop> loops = new ArrayList<>();
        try {
            for (int i = 0; i < threads; i++) {
                loops.add(loop(targets(i, threads), keys()));
                loops.getLast().prepare();
            }
            Report report = measure(loops);
            for (Loop loop : loops) {
                loop.cleanUp();
            }
            return report;
        } finally {
            for (Loop loop : loops) {
                loop.close();
            }
        }
    }

    private Report measure(List<Loop> loops) throws IOException, InterruptedException {
        long start = System.nanoTime();
        long from = start + (eachKeyOnce ? 0 : TimeUnit.SECONDS.toNanos(options.warmupSeconds()));
        long to = from + TimeUnit.SECONDS.toNanos(eachKeyOnce ? MAX_FILL_SECONDS : options.seconds());
        EventLoop.Schedule schedule = new EventLoop.Schedule(from, to);
        try (ExecutorService executor = Executors.newFixedThreadPool(loops.size())) {
            List<Future<Tally>> running = loops.stream().map(loop -> executor.submit(() -> loop.run(schedule))).toList();
            sleepUntil(from);
            ServerMeter meter = new ServerMeter(options.pids());
            long ownBefore = ownCpuNanos();
            if (!eachKeyOnce) {
                sleepUntil(to);
            }
            double ownCpuSeconds = (ownCpuNanos() - ownBefore) / 1e9;
            ServerMeter.Cost cost = meter.read();
            Tally total = gather(running);
            double seconds = eachKeyOnce ? (System.nanoTime() - start) / 1e9 : options.seconds();
            return new Report(options, total, seconds, cost, ownCpuSeconds);
        }
    }

    private Loop loop(List<URI> targets, IntSupplier keys) throws IOException {
        if (options.kind() == LoadOptions.Kind.GRPC) {
            return new GrpcLoop(options, targets, keys);
        }
        List<Connection> connections = targets.stream().map(target -> new Connection(target, RequestTemplate.of(options, target))).toList();
        return schedule -> new EventLoop(options, schedule, connections, keys).call();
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
        int choices = options.op() == LoadOptions.Op.PAGE ? options.keys() - LoadOptions.PAGE_KEYS + 1 : options.keys();
        return () -> random.nextInt(choices);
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

    /** The connections of one thread. Only {@link #run} is measured. */
    interface Loop {
        default void prepare() throws IOException {}

        Tally run(EventLoop.Schedule schedule) throws IOException;

        /** Removes from the server what {@link #prepare} created. */
        default void cleanUp() throws IOException {}

        default void close() throws IOException {}
    }
}
