package io.canvass.kv.store;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.node.support.tasks.BusyCarriers;
import io.canvass.kv.node.support.tasks.CarrierThreads;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.raft.runtime.Host;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A native call pins its carrier thread, like a store read on a stalled disk. */
@Timeout(60)
@EnabledOnOs({OS.LINUX, OS.MAC})
class StalledReadsTest {
    private static final int MICROS = 10_000;

    private final AtomicBoolean hangs = new AtomicBoolean(true);
    private final StoreReads reads = new StoreReads(Host.SYSTEM);

    @Test
    void aRequestRunsWhileNativeCallsPinAllCarriers() throws InterruptedException {
        VirtualThreadSchedulerMXBean scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int usual = scheduler.getParallelism();
        int stuck = BusyStoreException.LIMIT;
        List<Thread> threads = new ArrayList<>();
        try (CarrierThreads _ = new CarrierThreads(reads::inProgress)) {
            CountDownLatch allStuck = new CountDownLatch(stuck);
            for (int i = 0; i < stuck; i++) {
                threads.add(Thread.startVirtualThread(() -> reads.run(() -> hang(allStuck))));
            }
            assertThat(allStuck.await(30, TimeUnit.SECONDS)).as("each has a carrier").isTrue();
            CountDownLatch answered = new CountDownLatch(1);
            Thread.startVirtualThread(answered::countDown);
            assertThat(answered.await(30, TimeUnit.SECONDS)).isTrue();

            hangs.set(false);
            await().until(() -> scheduler.getParallelism() == usual);
        } finally {
            hangs.set(false);
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }

    @Test
    void oneReadAmongBusyCarriersAddsCarriersOnlyIfItHangs() throws InterruptedException {
        VirtualThreadSchedulerMXBean scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int usual = scheduler.getParallelism();
        List<Integer> carriers = new CopyOnWriteArrayList<>();
        scheduler.setParallelism(2);
        try (BusyCarriers _ = new BusyCarriers();
                CarrierThreads _ = new CarrierThreads(() -> {
                    carriers.add(scheduler.getParallelism());
                    return carriers.contains(4) ? Set.of() : Set.of("the same read");
                })) {
            await().until(() -> carriers.contains(4) && carriers.getLast() == 2);

            assertThat(carriers).startsWith(2, 2, 2, 2, 2);
        } finally {
            scheduler.setParallelism(usual);
        }
    }

    @SuppressWarnings("restricted")
    private boolean hang(CountDownLatch stuck) {
        Linker linker = Linker.nativeLinker();
        MethodHandle usleep = linker.downcallHandle(
                linker.defaultLookup().find("usleep").orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        stuck.countDown();
        try {
            while (hangs.get()) {
                int _ = (int) usleep.invokeExact(MICROS);
            }
            return true;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }
}
