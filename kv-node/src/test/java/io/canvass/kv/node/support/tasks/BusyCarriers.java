package io.canvass.kv.node.support.tasks;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import jdk.management.VirtualThreadSchedulerMXBean;

/** Keeps every other virtual thread from running until it is closed, as a long queue of requests does. */
public final class BusyCarriers implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean closed;

    public BusyCarriers() throws InterruptedException {
        int carriers = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism();
        CountDownLatch running = new CountDownLatch(carriers);
        for (int i = 0; i < carriers; i++) {
            threads.add(Thread.startVirtualThread(() -> {
                running.countDown();
                while (!closed) {
                    Thread.onSpinWait();
                }
            }));
        }
        running.await();
    }

    @Override
    public void close() {
        closed = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
