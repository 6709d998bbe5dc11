package io.canvass.kv.node.support.tasks;

import java.lang.management.ManagementFactory;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Keeps requests running while others wait for the disk. A virtual thread that reads from RocksDB keeps its carrier thread, and
 * there is only one carrier per processor. So the scheduler gets further carriers for as long as reads are stalled. In a burst,
 * the carriers get a {@link LowPriority}.
 *
 * <p>A pool for those reads would add a change of thread to each, and let values pile up before their memory is
 * reserved.
 */
public final class CarrierThreads implements AutoCloseable {
    private static final long PAUSE_MILLIS = 100;
    /** This many virtual threads that wait for a carrier are a burst. */
    private static final int BURST = 32;
    private static final int CHECKS_BETWEEN_LOWERINGS = 20;
    /** If the same reads are in progress for this long, the other carriers may be waiting for the disk outside the store. */
    private static final int CHECKS_OF_A_HANG = 10;
    /** The JDK's documented limit. It is higher than the store's limit on concurrent reads. */
    private static final int MOST = Integer.getInteger("jdk.virtualThreadScheduler.maxPoolSize", 256);

    private final VirtualThreadSchedulerMXBean scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private final int usual = scheduler.getParallelism();
    private final GuardedScheduler timer = new GuardedScheduler("kv-carriers");
    private Set<?> earlierReads = Set.of();
    private int burstChecks;
    private int unchangedChecks;

    /** @param reads returns a new set with one object for each read in progress on a virtual thread */
    public CarrierThreads(Supplier<Set<?>> reads) {
        var _ = timer.scheduleWithFixedDelay(() -> adjust(reads.get()), PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void adjust(Set<?> reads) {
        // Carriers end when they are idle, and new ones may have the usual priority.
        if (scheduler.getQueuedVirtualThreadCount() > BURST && burstChecks++ % CHECKS_BETWEEN_LOWERINGS == 0) {
            LowPriority.favorConsensus();
        }
        long stalled = reads.stream().filter(earlierReads::contains).count();
        unchangedChecks = stalled > 0 && reads.equals(earlierReads) ? unchangedChecks + 1 : 0;
        if (!earlierReads.isEmpty()) {
            // On busy processors some reads always look stalled, and further carriers would only take time from consensus.
            boolean mostAreStalled = 4 * stalled >= 3L * scheduler.getMountedVirtualThreadCount();
            int most = mostAreStalled || unchangedChecks >= CHECKS_OF_A_HANG ? MOST : scheduler.getParallelism();
            // Two for each, because further requests are probably waiting for the same disk.
            scheduler.setParallelism(Math.clamp(usual + 2 * stalled, usual, Math.max(usual, most)));
        }
        earlierReads = reads;
        if (stalled > 0) {
            // The scheduler starts a carrier only for new work, and only if the submitting thread has none queued.
            Thread.ofPlatform().name("kv-carriers-work").daemon(true).start(() -> Thread.startVirtualThread(() -> {}));
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
