package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Slows the test clients while a test waits for a node to start. At full speed, they leave a starting JVM a fifth of a core.
 * Faults and stops still happen under the full load.
 */
public final class NodeStarts {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final AtomicInteger AWAITED = new AtomicInteger();

    private NodeStarts() {}

    static void await(Runnable waiting) {
        AWAITED.incrementAndGet();
        try {
            waiting.run();
        } finally {
            AWAITED.decrementAndGet();
        }
    }

    /** A client calls this between its steps. */
    public static void giveWay() {
        if (AWAITED.get() > 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
