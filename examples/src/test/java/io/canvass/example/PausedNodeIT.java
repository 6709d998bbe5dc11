package io.canvass.example;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.canvass.client.CanvassClient;
import io.canvass.client.HeldLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * When a paused node resumes, it cancels the lock requests of clients that have disconnected. This must not release locks that
 * those clients have since acquired through other nodes.
 */
@Tag("long")
class PausedNodeIT {
    /** Each client prefers a random node, so about a third wait at the paused one. */
    private static final int WAITERS = 24;
    private static final Duration LONG = Duration.ofMinutes(5);

    @Test
    void aLockTakenAtAnotherNodeStaysHeld(@TempDir Path folder) throws Exception {
        String[] urls = Deployment.urls();
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(WAITERS + 1);
        List<CanvassClient> clients = new ArrayList<>();
        try (Deployment cluster = new Deployment(folder);
                CanvassClient first = CanvassClient.builder().nodes(urls[2]).timeout(LONG).build()) {
            cluster.startNodes();
            List<HeldLock> held = new ArrayList<>();
            Map<String, Future<HeldLock>> waiting = new HashMap<>();
            for (int i = 0; i < WAITERS; i++) {
                String name = "lock-" + i;
                CanvassClient client = CanvassClient.of(urls);
                clients.add(client);
                held.add(first.lock(name).ttl(LONG).tryAcquire().orElseThrow());
                waiting.put(name, threads.submit(() -> client.lock(name).ttl(LONG).acquire(LONG).orElseThrow()));
            }
            // Time for the waiters to join the queues.
            Thread.sleep(2000);
            Future<?> released = threads.schedule(() -> held.forEach(HeldLock::close), 3, TimeUnit.SECONDS);
            cluster.pauseNode(0, Duration.ofSeconds(15));
            released.get();
            for (Future<HeldLock> lock : waiting.values()) {
                assertThat(lock.get().isHeld()).isTrue();
            }
            // Give the resumed node time to process its stale requests.
            Thread.sleep(5000);
            assertThat(waiting.keySet().stream().filter(name -> first.lock(name).tryAcquire().isPresent()))
                    .as("locks with a second holder")
                    .isEmpty();
            clients.forEach(CanvassClient::close);
        } finally {
            threads.shutdownNow();
        }
    }
}
