package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

class WaitTest {
    /** The apply thread wakes requests, and in a burst many of them wait for the lock of the timers. */
    @Test
    void wakingDoesNotWaitForTheTimers() throws InterruptedException {
        CompletableFuture<Boolean> scheduling = new CompletableFuture<>();
        CompletableFuture<Boolean> unlocked = new CompletableFuture<>();
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        GuardedScheduler timers = mock(GuardedScheduler.class);
        when(timers.host()).thenReturn(Host.SYSTEM);
        when(timers.after(anyLong(), any())).thenAnswer(_ -> {
            scheduling.complete(true);
            unlocked.join();
            return timer;
        });
        Waits waits = new Waits(
                mock(Replication.class), mock(Outages.class), mock(Security.class), mock(Capacity.class), timers);
        Wait wait = new Wait(waits, mock(Admitted.class), List.of(), () -> {});
        CompletableFuture<?> slept = CompletableFuture.runAsync(() -> wait.sleep(Long.MAX_VALUE).join(), Thread::startVirtualThread);
        await().until(scheduling::isDone);

        try {
            assertThat(Thread.ofPlatform().start(wait::wake).join(Duration.ofSeconds(20))).isTrue();
        } finally {
            unlocked.complete(true);
        }

        await().until(slept::isDone);
        assertThat(timer).isCancelled();
    }
}
