package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Delays the syncs of random nodes intermittently, until closed. */
public final class SlowSyncs implements AutoCloseable {
    private static final int SYNCS_OF_A_SPELL = 5;
    private static final Duration BREAK = Duration.ofSeconds(5);
    /** Long enough for the preloaded library to notice that a fault has ended. */
    private static final Duration BETWEEN_SYNCS = Duration.ofMillis(50);

    private final FaultySync faults;
    private final List<LocalNode> nodes;
    private final Random random;
    private final Duration longest;
    private final AtomicInteger delays = new AtomicInteger();
    private final Thread thread;
    private volatile boolean closed;

    /** @param longest the maximum delay of a sync */
    public SlowSyncs(FaultySync faults, List<LocalNode> nodes, Random random, Duration longest) {
        this.faults = faults;
        this.nodes = List.copyOf(nodes);
        this.random = random;
        this.longest = longest;
        this.thread = Thread.ofPlatform().name("slow-syncs").start(this::run);
    }

    /** The number of disk stalls so far. Each delays at least one sync if the node is writing. */
    public int delays() {
        return delays.get();
    }

    /** Returns when all syncs are quick again. */
    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!closed) {
                List<LocalNode> slow = new ArrayList<>(nodes);
                Collections.shuffle(slow, random);
                slow = slow.subList(0, 1 + random.nextInt(nodes.size()));
                System.out.println("Slow syncs of " + slow);
                for (int i = 0; i < SYNCS_OF_A_SPELL && !closed; i++) {
                    delay(slow);
                }
                Thread.sleep(BREAK);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void delay(List<LocalNode> slow) throws InterruptedException {
        slow.forEach(node -> faults.begin(node, FaultySync.Kind.HANG));
        delays.addAndGet(slow.size());
        try {
            Thread.sleep(random.nextLong(longest.toMillis()));
        } finally {
            slow.forEach(faults::end);
        }
        Thread.sleep(BETWEEN_SYNCS);
    }
}
