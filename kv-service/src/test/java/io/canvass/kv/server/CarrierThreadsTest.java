package io.canvass.kv.server;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.assertj.core.api.Assertions.assertThat;

/** A native call pins its carrier thread, like a store read on a stalled disk. */
@Timeout(60)
@EnabledOnOs({OS.LINUX, OS.MAC})
class CarrierThreadsTest {
    private static final int MICROS = 10_000;

    private final AtomicBoolean hangs = new AtomicBoolean(true);

    @Test
    void aRequestRunsWhileNativeCallsPinAllCarriers() throws InterruptedException {
        int stuck = 2 * Runtime.getRuntime().availableProcessors() + 2;
        List<Thread> threads = new ArrayList<>();
        try (CarrierThreads carriers = new CarrierThreads()) {
            carriers.start();
            CountDownLatch allStuck = new CountDownLatch(stuck);
            for (int i = 0; i < stuck; i++) {
                threads.add(Thread.startVirtualThread(() -> hang(allStuck)));
            }
            assertThat(allStuck.await(30, TimeUnit.SECONDS)).as("each has a carrier").isTrue();
            CountDownLatch answered = new CountDownLatch(1);
            Thread.startVirtualThread(answered::countDown);
            assertThat(answered.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            hangs.set(false);
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }

    /** The rivals leave the carriers so little CPU time that it looks like a stalled disk. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void carriersThatAreBusyOrWaitForAProcessorAreNotMultiplied() throws InterruptedException {
        VirtualThreadSchedulerMXBean scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int before = scheduler.getParallelism();
        int usual = Runtime.getRuntime().availableProcessors();
        scheduler.setParallelism(usual);
        try (CarrierThreads carriers = new CarrierThreads()) {
            List<Thread> threads = new ArrayList<>();
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
            for (int i = 0; i < 20 * usual; i++) {
                threads.add(Thread.startVirtualThread(() -> workUntil(endNanos)));
            }
            for (int i = 0; i < 20 * usual; i++) {
                threads.add(Thread.ofPlatform().start(() -> workUntil(endNanos)));
            }
            carriers.start();
            for (Thread thread : threads) {
                thread.join();
            }
            assertThat(scheduler.getParallelism()).isEqualTo(usual);
        } finally {
            scheduler.setParallelism(before);
        }
    }

    @Test
    void onlyAFloodLowersThePriorityOfBusyCarriers() throws InterruptedException {
        CountDownLatch lowered = new CountDownLatch(1);
        try (BusyCarriers _ = new BusyCarriers(); CarrierThreads carriers = new CarrierThreads(lowered::countDown)) {
            carriers.start();
            assertThat(lowered.await(500, TimeUnit.MILLISECONDS)).isFalse();

            for (int i = 0; i < 1000; i++) {
                Thread.startVirtualThread(() -> {});
            }

            assertThat(lowered.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static void workUntil(long endNanos) {
        while (System.nanoTime() < endNanos) {
            Thread.onSpinWait();
        }
    }

    @SuppressWarnings("restricted")
    private void hang(CountDownLatch stuck) {
        Linker linker = Linker.nativeLinker();
        MethodHandle usleep = linker.downcallHandle(
                linker.defaultLookup().find("usleep").orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        stuck.countDown();
        try {
            while (hangs.get()) {
                int _ = (int) usleep.invokeExact(MICROS);
            }
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }
}
