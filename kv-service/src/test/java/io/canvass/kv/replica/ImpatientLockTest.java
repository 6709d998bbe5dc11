package io.canvass.kv.replica;

import java.time.Duration;

import io.canvass.kv.server.BusyCarriers;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ImpatientLockTest {
    private final ImpatientLock lock = new ImpatientLock();

    @Test
    void aPlatformThreadPassesAVirtualThreadThatCannotRun() throws InterruptedException {
        lock.lock();
        Thread request = Thread.startVirtualThread(this::pass);
        awaitBlocked(request);
        Thread loop = Thread.ofPlatform().start(this::pass);
        awaitBlocked(loop);

        try (BusyCarriers _ = new BusyCarriers()) {
            lock.unlock();
            assertThat(loop.join(Duration.ofSeconds(30))).isTrue();
        }
        assertThat(request.join(Duration.ofSeconds(30))).isTrue();
    }

    private void pass() {
        lock.lock();
        lock.unlock();
    }

    private static void awaitBlocked(Thread thread) {
        await().until(() -> thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING);
    }
}
