package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
class StoreReadsTest {
    private final StoreReads reads = new StoreReads(Host.SYSTEM);

    @Test
    void aReadOverTheLimitIsRefusedWithoutAffectingOthers() throws InterruptedException {
        CountDownLatch disk = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(BusyStoreException.LIMIT);
        try (ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<String>> answers = new ArrayList<>();
            for (int i = 0; i < BusyStoreException.LIMIT; i++) {
                answers.add(CompletableFuture.supplyAsync(() -> reads.run(() -> hang(begun, disk)), requests));
            }
            begun.await();
            CompletableFuture<String> refused = CompletableFuture.supplyAsync(() -> reads.run(() -> "read"), requests);
            assertThat(refused.handle((_, failure) -> failure).join()).hasCauseInstanceOf(BusyStoreException.class);
            assertThat(reads.run(() -> "read")).as("a thread of the node itself").isEqualTo("read");
            disk.countDown();
            assertThat(answers).allSatisfy(answer -> assertThat(answer.join()).isEqualTo("read"));
            assertThat(CompletableFuture.supplyAsync(() -> reads.run(() -> "read"), requests).join()).isEqualTo("read");
        }
    }

    private static String hang(CountDownLatch begun, CountDownLatch disk) {
        begun.countDown();
        try {
            disk.await();
            return "read";
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
