package io.canvass.kv.server;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The CPU time of each carrier thread at one moment. Two of these tell carriers that wait for the disk from busy ones.
 *
 * @param runningNanos the time on a clock that stands still during garbage collection
 * @param cpuNanos by thread ID
 */
record CarrierTime(long runningNanos, Map<Long, Long> cpuNanos) {
    private static final String CARRIER_CLASS = "jdk.internal.misc.CarrierThread";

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
