package io.canvass.benchmarks.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.canvass.benchmarks.cluster.ChildJvm;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.load.Sample;
import io.canvass.benchmarks.load.ServerMeter;
import io.canvass.benchmarks.load.Tally;

/** Drives one library. It reads commands from standard input, and exits when the input ends. */
public final class Worker {
    private static final int TIMEOUT_SECONDS = 30;

    private final RaftGroup group;
    private final int payload;
    private final SplittableRandom random = new SplittableRandom(0);
    private int leader;

    private Worker(RaftGroup group, int payload) {
        this.group = group;
        this.payload = payload;
    }

    /** The arguments are the adapter class, the data directory, the first port and the payload size. */
    public static void main(String[] args) throws Exception {
        // The libraries' threads would keep the JVM running after a failure.
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        RaftGroup group = Class.forName(args[0]).asSubclass(RaftGroup.class).getConstructor().newInstance();
        group.start(Path.of(args[1]), Integer.parseInt(args[2]));
        Worker worker = new Worker(group, Integer.parseInt(args[3]));
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            Processes.await("a leader", worker::findLeader);
            int[] numbers = Stream.of(line.split(" ", -1)).skip(1).mapToInt(Integer::parseInt).toArray();
            if (line.startsWith("sequential")) {
                worker.sequential(numbers[0]);
                IO.println(ChildJvm.REPLY + "done");
            } else {
                IO.println(ChildJvm.REPLY + worker.load(numbers[0], numbers[1], numbers[2]).encode());
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private boolean findLeader() throws IOException {
        for (leader = 0; leader < RaftGroup.REPLICAS; leader++) {
            if (group.leads(leader)) {
                return true;
            }
        }
        return false;
    }

    private void sequential(int count) throws IOException, InterruptedException, ExecutionException, TimeoutException {
        for (int i = 0; i < count; i++) {
            propose().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private Sample load(int inFlight, int warmup, int seconds) throws IOException, InterruptedException {
        proposeFor(inFlight, warmup);
        List<Long> self = List.of(ProcessHandle.current().pid());
        ServerMeter meter = new ServerMeter(self);
        long start = System.nanoTime();
        Tally tally = proposeFor(inFlight, seconds);
        double elapsed = (System.nanoTime() - start) / 1e9;
        ServerMeter.Cost cost = meter.read();
        tally.errors().forEach((error, count) -> System.err.println(count + " proposals failed with " + error));
        return Sample.of(tally, elapsed, cost);
    }

    /** Keeps a fixed number of proposals in flight, and then waits for the last ones. */
    private Tally proposeFor(int inFlight, int seconds) throws IOException, InterruptedException {
        Tally tally = new Tally();
        Semaphore slots = new Semaphore(inFlight);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - end < 0) {
            acquire(slots, 1);
            long start = System.nanoTime();
            var _ = propose().whenComplete((_, failure) -> {
                synchronized (tally) {
                    if (failure == null) {
                        tally.answered(System.nanoTime() - start);
                    } else {
                        tally.failed(Objects.requireNonNullElse(failure.getCause(), failure).getClass().getName());
                    }
                }
                slots.release();
            });
        }
        acquire(slots, inFlight);
        return tally;
    }

    private CompletableFuture<?> propose() throws IOException {
        byte[] command = new byte[payload];
        random.nextBytes(command);
        return group.propose(leader, command);
    }

    private static void acquire(Semaphore slots, int count) throws IOException, InterruptedException {
        if (!slots.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("A proposal did not complete within " + TIMEOUT_SECONDS + " s");
        }
    }
}
