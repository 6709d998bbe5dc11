package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Tests which threads a client uses, and what stops when it is closed. */
@Timeout(30)
class ThreadsTest {
    @Test
    void closingFailsCallsInFlightAndLaterCalls() {
        try (FakeNode node = new FakeNode(FakeNode.hangs())) {
            CanvassClient client = CanvassClient.builder().nodes(node.url()).timeout(Duration.ofHours(1)).build();
            CompletableFuture<Written> write = client.async().put("k", new byte[0]);
            client.close();
            assertThat(catchThrowableOfType(CanvassException.class, () -> Results.await(write)))
                    .extracting(CanvassException::type, CanvassException::outcome)
                    .containsExactly("client-closed", CanvassException.Outcome.UNKNOWN);
            assertThat(catchThrowableOfType(CanvassException.class, () -> client.put("k", "v")))
                    .extracting(CanvassException::type, CanvassException::outcome)
                    .containsExactly("client-closed", CanvassException.Outcome.NOT_APPLIED);
        }
    }

    @Test
    void closingEndsTheThreads() throws InterruptedException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (FakeNode node = new FakeNode(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"event\":\"connected\",\"revision\":4}\n".getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
        })) {
            CanvassClient client = CanvassClient.of(node.url());
            client.watch("k", (revision, changes) -> {});
            List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !before.contains(thread) && thread.getName().matches("(canvass|HttpClient)-.*"))
                    .toList();
            assertThat(threads).isNotEmpty();
            client.close();
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }

    @Test
    void aCallDoesNotNeedTheCommonPool() throws InterruptedException {
        int size = ForkJoinPool.getCommonPoolParallelism() + 2;
        Semaphore release = new Semaphore(0);
        CountDownLatch busy = new CountDownLatch(ForkJoinPool.getCommonPoolParallelism());
        try (FakeNode node = new FakeNode(FakeNode.answers(200, "{\"revision\":7}"));
                CanvassClient client = CanvassClient.of(node.url())) {
            for (int i = 0; i < size; i++) {
                ForkJoinPool.commonPool().execute(() -> {
                    busy.countDown();
                    release.acquireUninterruptibly();
                });
            }
            busy.await();
            assertThat(client.put("k", "v").revision()).isEqualTo(7);
        } finally {
            release.release(size);
        }
    }
}
