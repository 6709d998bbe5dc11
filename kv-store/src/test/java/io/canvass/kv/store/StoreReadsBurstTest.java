package io.canvass.kv.store;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Timeout(120)
class StoreReadsBurstTest {
    private final StoreReads reads = new StoreReads(Host.SYSTEM);
    private final CompletableFuture<Boolean> disk = new CompletableFuture<>();

    @Test
    void aReadBeyondTheLimitWaitsForAPlace() throws Exception {
        for (int i = 1; i < BusyStoreException.LIMIT; i++) {
            Thread.startVirtualThread(() -> reads.run(disk::join));
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> reads.inProgress().size() == BusyStoreException.LIMIT - 1);
        FutureTask<Boolean> beyond = new FutureTask<>(() -> reads.run(() -> true));

        Thread.startVirtualThread(() -> reads.run(() -> {
            Thread waiting = Thread.startVirtualThread(beyond);
            while (waiting.getState() == Thread.State.RUNNABLE) {
                LockSupport.parkNanos(1_000_000);
            }
            return disk.complete(true);
        }));

        assertThat(beyond.get()).isTrue();
    }
}
