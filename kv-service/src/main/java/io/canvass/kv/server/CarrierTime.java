package io.canvass.kv.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The CPU time of each carrier thread at one moment. Two of these tell carriers that wait for the disk from busy ones.
 *
 * @param runningNanos the time on a clock that stands still during garbage collection
 * @param cpuNanos by thread ID
 */
record CarrierTime(long runningNanos, Map<Long, Long> cpuNanos) {
    private static final String CARRIER_CLASS = "jdk.internal.misc.CarrierThread";
    private static final Path THREADS = Path.of("/proc/self/task");
    /** Linux shows a thread's name, cut to 15 characters, and then its state. */
    private static final Pattern RUNNABLE_CARRIER = Pattern.compile("\\(ForkJoinPool-[^)]*\\) R ");

    static CarrierTime now() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, Long> cpu = new HashMap<>();
        for (Thread thread : platformThreads()) {
            if (thread != null && thread.getClass().getName().equals(CARRIER_CLASS) && threads.isThreadCpuTimeSupported()) {
                cpu.put(thread.threadId(), threads.getThreadCpuTime(thread.threadId()));
            }
        }
        long pausedMillis = ManagementFactory.getGarbageCollectorMXBeans().stream()
                // A concurrent collector reports its cycles separately from its pauses.
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
        return new CarrierTime(System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(pausedMillis), cpu);
    }

    /** Whether a carrier runs or waits for a processor right now. Always false except on Linux. */
    static boolean isAnyRunnable() {
        try (Stream<Path> threads = Files.list(THREADS)) {
            return threads.anyMatch(CarrierTime::isRunnableCarrier);
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }

    private static boolean isRunnableCarrier(Path thread) {
        try {
            return RUNNABLE_CARRIER.matcher(Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1)).find();
        } catch (IOException _) {
            // The thread has ended.
            return false;
        }
    }

    private static Thread[] platformThreads() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] all = new Thread[2 * root.activeCount()];
        root.enumerate(all);
        return all;
    }

    long nanosSince(CarrierTime earlier) {
        return runningNanos - earlier.runningNanos;
    }

    /** The CPU time of all carriers together. Zero if the JVM does not report it. */
    long cpuNanosSince(CarrierTime earlier) {
        return cpuNanos.entrySet().stream()
                .mapToLong(now -> Math.max(0, now.getValue() - earlier.cpuNanos.getOrDefault(now.getKey(), 0L)))
                .sum();
    }
}
