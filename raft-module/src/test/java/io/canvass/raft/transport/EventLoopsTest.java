package io.canvass.raft.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

class EventLoopsTest {
    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    @Test
    void aTurnIncludesTheWorkThatKeepsAThreadFromItsSockets() {
        EventLoops loops = new EventLoops("turns");
        AtomicLong longest = new AtomicLong();
        try {
            // The core runs on this thread too.
            CompletableFuture.runAsync(() -> {
                loops.measureTurns(nanos -> longest.accumulateAndGet(nanos, Math::max));
                work();
            }, loops.first()).join();

            await().untilAsserted(() -> assertThat(longest).hasValueGreaterThanOrEqualTo(WORK_NANOS));
        } finally {
            loops.close(CLOSE_NANOS);
        }
    }

    private static void work() {
        long begunNanos = System.nanoTime();
        while (System.nanoTime() - begunNanos < WORK_NANOS) {
            Thread.onSpinWait();
        }
    }
}
