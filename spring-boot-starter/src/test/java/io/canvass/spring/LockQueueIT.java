package io.canvass.spring;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.client.CanvassClient;
import io.canvass.client.HeldLock;
import io.canvass.spring.lock.CanvassLockRegistry;
import io.canvass.spring.lock.LockProperties;
import io.canvass.spring.trials.Relay;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.task.VirtualThreadTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Many waiters of one application, and one lock. */
@CanvassTest
@Timeout(300)
@Tag("full")
class LockQueueIT {
    private static final Duration LONG = Duration.ofMinutes(5);

    /** How many of the threads wait until they get the lock. Each turn costs three writes. */
    private static final int TURNS = Integer.getInteger("canvass.lock.turns", 20);

    private final String name = UUID.randomUUID().toString();
    private final Relay relay = Relay.to(CanvassServer.shared().url());
    private final CanvassClient client = CanvassClient.builder().nodes(relay.url()).timeout(LONG).build();
    private final CanvassClient other = CanvassServer.shared().client();
    private final HttpClient http = HttpClient.newHttpClient();

    @AfterEach
    void close() throws Exception {
        client.close();
        relay.close();
    }

    private void awaitPlaces(int count) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(CanvassServer.shared().url() + "/v1/locks/" + name)).build();
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() ->
                assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body()).contains("\"waiters\":" + count + ","));
    }

    @ParameterizedTest
    @ValueSource(ints = {1_100, 11_000})
    void threadsShareOnePlaceWhileTheyTimeOutAreInterruptedOrTakeTurns(int count) throws Exception {
        CanvassLockRegistry registry = new CanvassLockRegistry(client, new LockProperties("", LONG));
        HeldLock first = other.lock(name).ttl(LONG).tryAcquire().orElseThrow();
        ThreadFactory virtual = new VirtualThreadTaskExecutor().getVirtualThreadFactory();
        AtomicInteger inside = new AtomicInteger();
        List<FutureTask<Boolean>> patient = new ArrayList<>();
        List<FutureTask<Boolean>> timed = new ArrayList<>();
        List<Thread> interrupted = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            boolean times = i >= TURNS && i % 2 == 0;
            FutureTask<Boolean> task = new FutureTask<>(() -> times
                    ? registry.obtain(name).tryLock(300, TimeUnit.MILLISECONDS)
                    : registry.executeLocked(name, () -> {
                        boolean alone = inside.incrementAndGet() == 1;
                        Thread.sleep(1);
                        return inside.decrementAndGet() == 0 && alone;
                    }));
            Thread thread = virtual.newThread(task);
            thread.start();
            if (i < TURNS) {
                patient.add(task);
            } else if (times) {
                timed.add(task);
            } else {
                interrupted.add(thread);
            }
        }
        for (FutureTask<Boolean> task : timed) {
            assertThat(task.get()).isFalse();
        }
        awaitPlaces(1);
        interrupted.forEach(Thread::interrupt);
        for (Thread thread : interrupted) {
            thread.join();
        }
        assertThat(relay.accepted()).as("connections").isLessThan(50);
        first.close();
        for (FutureTask<Boolean> task : patient) {
            assertThat(task.get()).isTrue();
        }
        assertThat(other.lock(name).holder()).isEmpty();
    }

    @Test
    void waitersAreServedInOrderAndAnotherApplicationGetsItsTurn() {
        HeldLock first = other.lock(name).ttl(LONG).tryAcquire().orElseThrow();
        List<String> order = new CopyOnWriteArrayList<>();
        // The place of a waiter that leaves goes to the next one.
        var cancelled = client.async().acquire(client.lock(name).ttl(LONG), LONG);
        List<CompletableFuture<?>> turns = new ArrayList<>();
        List.of("a", "b", "c").forEach(waiter -> turns.add(takeTurn(client, waiter, order)));
        awaitPlaces(1);
        turns.add(takeTurn(other, "other", order));
        awaitPlaces(2);
        cancelled.cancel(true);
        first.close();
        turns.forEach(CompletableFuture::join);
        assertThat(order).containsExactly("a", "other", "b", "c");
    }

    private CompletableFuture<?> takeTurn(CanvassClient of, String waiter, List<String> order) {
        return of.async().acquire(of.lock(name).ttl(LONG), LONG).thenAccept(held -> {
            order.add(waiter);
            held.orElseThrow().close();
        });
    }

    @Test
    void aGrantThatIsLostOnASilentConnectionIsAskedForAgain() throws Exception {
        HeldLock first = other.lock(name).ttl(LONG).tryAcquire().orElseThrow();
        var waiting = client.async().acquire(client.lock(name).ttl(LONG), LONG);
        awaitPlaces(1);
        relay.loseResponses();
        first.close();
        assertThat(waiting.get(1, TimeUnit.MINUTES)).isPresent();
    }
}
