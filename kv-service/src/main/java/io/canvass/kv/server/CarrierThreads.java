package io.canvass.kv.server;

import java.lang.management.ManagementFactory;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.tasks.GuardedScheduler;
import io.canvass.kv.tasks.NativeThreads;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps requests running while others wait for the disk. A virtual thread that reads from RocksDB pins its carrier thread,
 * and there is only one carrier per processor. A few reads on a stalled disk could therefore block all requests, including
 * probes.
 *
 * <p>A platform thread periodically starts a virtual thread. If the virtual thread does not run in time, the scheduler gets
 * more carriers, and keeps them until they are idle again. This approach covers every native call and adds no cost to
 * requests.
 *
 * <p>Carriers that are merely busy, or wait for a processor, are not added to. More would take the processors from the
 * consensus threads and the garbage collector. In a flood of requests, the carriers even get a lower priority. Otherwise the
 * threads that send heartbeats and accept probes would fall behind too.
 */
final class CarrierThreads implements AutoCloseable {
    private static final String JDK_LIMIT = "jdk.virtualThreadScheduler.maxPoolSize";
    /** The JDK's default. It is higher than the limit on concurrent reads ({@code BusyStoreException.LIMIT}). */
    private static final int DEFAULT_JDK_LIMIT = 256;

    private static final long PATIENCE_MILLIS = 100;
    /** The carriers count as blocked if they use less than the processors divided by this number. */
    private static final int BLOCKED_SHARE = 8;

    /** This many virtual threads that wait for a carrier are a flood. */
    private static final int FLOOD = 256;

    private static final long PAUSE_MILLIS = 200;
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Logger LOG = LoggerFactory.getLogger(CarrierThreads.class);

    private final VirtualThreadSchedulerMXBean scheduler =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private final int usual = scheduler.getParallelism();
    private final int limit = Integer.getInteger(JDK_LIMIT, Math.max(DEFAULT_JDK_LIMIT, usual));
    private final GuardedScheduler watcher = new GuardedScheduler("kv-carriers");
    private final Runnable lowerPriority;
    private Set<Long> lowered = Set.of();
    private long starvedNanos = System.nanoTime();

    CarrierThreads() {
        this(() -> {
            NativeThreads.CARRIERS.lowerPriority();
            // It would take the time that the carriers give up.
            NativeThreads.OPTIMIZER.lowerPriority();
        });
    }

    CarrierThreads(Runnable lowerPriority) {
        this.lowerPriority = lowerPriority;
    }

    void start() {
        var _ = watcher.scheduleWithFixedDelay(this::watch, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void watch() {
        try {
            if (scheduler.getMountedVirtualThreadCount() > 0) {
                addUntilOneIsFree();
            }
            removeIdle();
        } catch (InterruptedException _) {
            LOG.debug("The carrier thread monitor stopped");
        }
    }

    /** Repeats at once after a delay, because further requests may be waiting for the same disk. */
    private void addUntilOneIsFree() throws InterruptedException {
        boolean delayed;
        int blocked = 0;
        do {
            delayed = false;
            CountDownLatch ran = new CountDownLatch(1);
            Thread.startVirtualThread(ran::countDown);
            CarrierTime before = CarrierTime.now();
            while (!ran.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
                CarrierTime now = CarrierTime.now();
                lowerIfFlooded(now.cpuNanos().keySet());
                // These checks take time, in which busy carriers may have finished their work.
                blocked = wereBlocked(before, now) && !NativeThreads.CARRIERS.isAnyRunnable() && ran.getCount() > 0 ? blocked + 1 : 0;
                // Busy carriers too may all wait for a moment, such as for a class to load.
                if (blocked > 1) {
                    add();
                }
                before = now;
                delayed = true;
            }
        } while (delayed);
    }

    private void lowerIfFlooded(Set<Long> carriers) {
        if (scheduler.getQueuedVirtualThreadCount() >= FLOOD && !lowered.containsAll(carriers)) {
            lowered = carriers;
            lowerPriority.run();
        }
    }

    /** An interval that was mostly garbage collection shows nothing. */
    private boolean wereBlocked(CarrierTime before, CarrierTime now) {
        long nanos = now.nanosSince(before);
        return nanos >= TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS) / 2 && now.cpuNanosSince(before) < nanos * usual / BLOCKED_SHARE;
    }

    private void add() {
        starvedNanos = System.nanoTime();
        int now = scheduler.getParallelism();
        int more = Math.min(2 * now, limit);
        if (more > now) {
            LOG.info("All request threads are waiting for the disk or for a processor. Increasing their number from {} to {}", now, more);
            scheduler.setParallelism(more);
        }
        // The scheduler starts a carrier only when work enters an empty queue. Each platform thread has its own queue, and
        // the watcher thread's queue is not empty, so submit from a new thread.
        Thread.ofPlatform().name("kv-carriers-work").daemon(true).start(() -> Thread.startVirtualThread(() -> {}));
    }

    private void removeIdle() {
        if (scheduler.getParallelism() > usual
                && System.nanoTime() - starvedNanos > CALM_NANOS
                && scheduler.getMountedVirtualThreadCount() < usual) {
            scheduler.setParallelism(usual);
        }
    }

    @Override
    public void close() {
        watcher.shutdownNow();
    }
}
