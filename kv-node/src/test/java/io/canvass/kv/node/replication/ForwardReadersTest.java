package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ForwardReadersTest {
    @Test
    void aHungReadKeepsAgeingWhileOthersFinish() {
        ForwardReaders readers = new ForwardReaders(Host.SYSTEM, System::nanoTime);
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        try {
            readers.execute(disk::join);
            Duration before = await().until(readers::oldest, age -> age.toMillis() > 200);

            for (int read = 0; read < 10; read++) {
                CompletableFuture.runAsync(() -> {}, readers).join();
            }

            assertThat(readers.oldest()).isGreaterThan(before);
        } finally {
            disk.complete(true);
        }
    }
}
