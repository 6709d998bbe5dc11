package io.canvass.benchmarks.clients;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.canvass.benchmarks.cluster.ChildJvm;
import io.canvass.benchmarks.load.LoadOptions;
import io.canvass.benchmarks.load.Report;
import io.canvass.benchmarks.load.Sample;
import io.canvass.benchmarks.load.ServerMeter;
import io.canvass.benchmarks.load.Tally;

/**
 * Calls a client in a closed loop, with one thread for each caller. Each line of standard input has the options of
 * {@code load} for one run: {@code --connections} is the number of callers, and {@code --kind etcd} selects jetcd.
 */
public final class ClientWorker {
    private final LoadOptions options;
    private final Store store;
    private final Tally tally = new Tally();
    private final long fromNanos;
    private final long toNanos;

    private ClientWorker(LoadOptions options, Store store) {
        this.options = options;
        this.store = store;
        fromNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.warmupSeconds());
        toNanos = fromNanos + TimeUnit.SECONDS.toNanos(options.seconds());
    }

    /** Prints each run's report on standard error, and exits when the input ends. */
    public static void main(String[] args) throws InterruptedException {
        // The clients' threads would keep the JVM running after a failure.
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Map<List<URI>, Store> stores = new HashMap<>();
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            LoadOptions options = LoadOptions.parse(List.of(line.split(" ", -1)));
            Store store = stores.computeIfAbsent(options.targets(), options.kind() == LoadOptions.Kind.CANVASS ? Store::canvass : Store::jetcd);
            Report report = new ClientWorker(options, store).run();
            System.err.println(report.text());
            IO.println(ChildJvm.REPLY + Sample.of(report).encode());
        }
        Runtime.getRuntime().halt(0);
    }

    private Report run() throws InterruptedException {
        ServerMeter.Cost servers;
        ServerMeter.Cost own;
        try (ExecutorService threads = Executors.newFixedThreadPool(options.connections())) {
            for (int i = 0; i < options.connections(); i++) {
                threads.execute(this::callUntilTheEnd);
            }
            TimeUnit.NANOSECONDS.sleep(fromNanos - System.nanoTime());
            ServerMeter serverMeter = new ServerMeter(options.pids());
            ServerMeter ownMeter = new ServerMeter(List.of(ProcessHandle.current().pid()));
            TimeUnit.NANOSECONDS.sleep(toNanos - System.nanoTime());
            servers = serverMeter.read();
            own = ownMeter.read();
        }
        return new Report(options, tally, options.seconds(), servers, own.cpuSeconds());
    }

    private void callUntilTheEnd() {
        for (long start = System.nanoTime(); start - toNanos < 0; start = System.nanoTime()) {
            Optional<String> error = call();
            long now = System.nanoTime();
            if (now - fromNanos < 0) {
                continue;
            }
            synchronized (tally) {
                if (error.isPresent()) {
                    tally.failed(error.get());
                } else if (now - toNanos < 0) {
                    tally.answered(now - start);
                } else {
                    tally.answeredLate(now - start);
                }
            }
        }
    }

    /** Returns the error, if there is one. */
    private Optional<String> call() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String key = "bench/" + Integer.toString(1_000_000_000 + random.nextInt(options.keys())).substring(1);
        try {
            if (options.op() == LoadOptions.Op.GET) {
                return store.get(key) >= options.payloadBytes() ? Optional.empty() : Optional.of("value missing or short");
            }
            return store.put(key, options.randomValue()) > 0 ? Optional.empty() : Optional.of("revision missing");
        } catch (Exception e) {
            return Optional.of(e.getClass().getName());
        }
    }
}
