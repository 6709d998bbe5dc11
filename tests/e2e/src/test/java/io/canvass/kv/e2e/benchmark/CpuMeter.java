package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import static java.util.stream.Collectors.joining;

/**
 * Measures the CPU time of some processes during one run: from the start of its first load to the end of its last.
 * So the preparation, such as granting leases, does not count. Neither does a process that ends meanwhile.
 */
final class CpuMeter {
    private static final int LISTED_THREADS = 12;

    private final Supplier<List<Long>> pids;
    private final Map<Long, Long> processesBefore = new HashMap<>();
    private final Map<Path, Use> threadsBefore = new HashMap<>();
    private final Map<String, Use> threads = new HashMap<>();
    private long nanos;
    private long calls;

    /** @param turns how often the threads of this name got a core */
    private record Use(String name, long nanos, long turns) {
        Use plus(Use other, int times) {
            return new Use(name, nanos + times * other.nanos, turns + times * other.turns);
        }
    }

    CpuMeter(Supplier<List<Long>> pids) {
        this.pids = pids;
    }

    /** Call this before each load. */
    void begin() {
        if (processesBefore.isEmpty()) {
            pids.get().forEach(pid -> processesBefore.put(pid, Store.cpuTime(pid).toNanos()));
            threadsBefore.putAll(readThreads());
        }
    }

    /** Call this after each load. */
    void end(long sentCalls) {
        calls += sentCalls;
        nanos = processesBefore.entrySet().stream()
                .mapToLong(before -> Math.max(0, Store.cpuTime(before.getKey()).toNanos() - before.getValue()))
                .sum();
        threads.clear();
        readThreads().forEach((task, now) -> threads.merge(now.name(),
                now.plus(threadsBefore.getOrDefault(task, new Use("", 0, 0)), -1), (sum, more) -> sum.plus(more, 1)));
    }

    double millisPerCall() {
        return nanos / 1e6 / calls;
    }

    /** The share of a JVM's JIT compilers in the CPU time. */
    double compilerShare() {
        long compiling = threads.values().stream().filter(use -> use.name().contains("CompilerThre")).mapToLong(Use::nanos).sum();
        return (double) compiling / Math.max(1, nanos);
    }

    /** The busiest kinds of threads, for each call. It lacks the threads that have ended. */
    String byThread() {
        return threads.values().stream()
                .sorted(Comparator.comparingLong(Use::nanos).reversed())
                .limit(LISTED_THREADS)
                .map(use -> "%s %.0f us in %.1f turns"
                        .formatted(use.name(), use.nanos() / 1e3 / calls, (double) use.turns() / calls))
                .collect(joining(", "));
    }

    private Map<Path, Use> readThreads() {
        Map<Path, Use> found = new HashMap<>();
        for (long pid : processesBefore.keySet()) {
            try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
                tasks.forEach(task -> readThread(task, found));
            } catch (IOException _) {
                // The process has ended.
            }
        }
        return found;
    }

    private static void readThread(Path task, Map<Path, Use> into) {
        try {
            String name = Files.readString(task.resolve("comm")).strip().replaceAll("[-#]\\d+", "");
            String[] times = Files.readString(task.resolve("schedstat")).strip().split(" ", -1);
            into.put(task, new Use(name, Long.parseLong(times[0]), Long.parseLong(times[2])));
        } catch (IOException _) {
            // The thread has ended.
        }
    }
}
