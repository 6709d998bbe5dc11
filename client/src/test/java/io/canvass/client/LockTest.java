package io.canvass.client;

import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import com.sun.net.httpserver.HttpExchange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

@Timeout(60)
@Tag("full")
class LockTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final FakeNode.Behaviour GRANTS = FakeNode.answers(200, "{\"token\":7,\"id\":\"a\",\"released\":true}");
    private static final FakeNode.Behaviour QUEUES = FakeNode.answers(202, "{\"token\":7,\"lease\":\"a\"}");
    private static final FakeNode.Behaviour SIGNALS = FakeNode.streams("{\"event\":\"turn\"}\n");

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private CanvassClient client(FakeNode.Behaviour behaviour) {
        FakeNode node = new FakeNode(exchange -> {
            events.add(exchange.getRequestMethod());
            behaviour.answer(exchange);
        });
        CanvassClient client = CanvassClient.builder().nodes(node.url()).timeout(LONG).patience(LONG).build();
        resources.addAll(List.of(client, node));
        return client;
    }

    private static FakeNode.Behaviour refuses(int status, String type, String detail) {
        return FakeNode.answers(status, "{\"type\":\"/problems/" + type + "\",\"detail\":\"" + detail + "\"}");
    }

    private record Held(AutoCloseable handle, Consumer<Runnable> onLost) {}

    private static Held hold(CanvassClient client, String kind) {
        if (kind.equals("lease")) {
            Lease lease = client.lease(LONG);
            return new Held(lease, lease::onLost);
        }
        HeldLock lock = (kind.equals("lock") ? client.lock("l") : client.election("l")).ttl(LONG).tryAcquire().orElseThrow();
        return new Held(lock, lock::onLost);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "election", "lease"})
    void closingTheClientTellsTheHolderBeforeItReleases(String kind) {
        CanvassClient client = client(GRANTS);
        Held held = hold(client, kind);
        held.onLost().accept(() -> events.add("told"));
        client.close();
        assertThat(events).endsWith("told", "DELETE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "lease"})
    void aClosedLockOrLeaseKeepsNoListener(String kind) throws Exception {
        Held held = hold(client(GRANTS), kind);
        WeakReference<Object> job = listen(held);
        held.handle().close();
        for (int i = 0; i < 10 && job.get() != null; i++) {
            System.gc();
        }
        assertThat(job.get()).isNull();
    }

    private static WeakReference<Object> listen(Held held) {
        CountDownLatch job = new CountDownLatch(1);
        held.onLost().accept(job::countDown);
        return new WeakReference<>(job);
    }

    private static Renewal renewalOf(HeldLock held) throws ReflectiveOperationException {
        Field field = HeldLock.class.getDeclaredField("renewal");
        field.setAccessible(true);
        return (Renewal) field.get(held);
    }

    @Test
    void aRenewalThatFallsDueDuringTheReleaseIsNoLoss() throws ReflectiveOperationException {
        try (FakeNode node = new FakeNode(GRANTS); Calls calls = calls(node)) {
            HeldLock held = new CanvassClient(calls).lock("l").ttl(LONG).tryAcquire().orElseThrow();
            Renewal renewal = renewalOf(held);
            CompletableFuture<Boolean> released = new CompletableFuture<>();
            Thread releaser = new Thread(() -> released.complete(held.release()));
            // A heartbeat takes the two monitors in this order.
            synchronized (calls.heartbeat()) {
                synchronized (renewal) {
                    // The release marks the lock as closed, and then waits for this monitor to stop the renewals.
                    releaser.start();
                    while (!isBlockedInRenewal(releaser)) {
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
                    }
                    renewal.hurry();
                    renewal.renewIfNear();
                }
            }
            assertThat(released.join()).isTrue();
        }
    }

    private static boolean isBlockedInRenewal(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0 && stack[0].getClassName().equals(Renewal.class.getName());
    }

    @Test
    void aHolderCountsWithTheTtlThatTheStoreHasRenewed() throws Exception {
        AtomicInteger heartbeats = new AtomicInteger();
        FakeNode.Behaviour shortened = FakeNode.renews("{\"ttl\":\"200ms\",\"place\":\"holding\"}");
        CanvassClient client = client(exchange -> (!FakeNode.isHeartbeat(exchange) ? GRANTS
                : heartbeats.getAndIncrement() == 0 ? shortened : FakeNode.hangs()).answer(exchange));
        HeldLock held = client.lock("l").ttl(LONG).tryAcquire().orElseThrow();
        CountDownLatch lost = new CountDownLatch(1);
        held.onLost(lost::countDown);
        renewalOf(held).hurry();
        lost.await();
        assertThat(held.isHeld()).isFalse();
    }

    private static boolean isStream(HttpExchange exchange) {
        return exchange.getRequestURI().getPath().endsWith("/watch");
    }

    /** A node that queues each request for a lock. */
    private static FakeNode.Behaviour queues(FakeNode.Behaviour heartbeat, FakeNode.Behaviour stream) {
        return exchange -> (FakeNode.isHeartbeat(exchange) ? heartbeat : isStream(exchange) ? stream
                : exchange.getRequestURI().getQuery() == null ? GRANTS : QUEUES).answer(exchange);
    }

    @Test
    void theHeartbeatShowsATurnThatNoStreamSignals() {
        CanvassClient client = client(queues(FakeNode.renews("{\"place\":\"holding\"}"), refuses(404, "not-found", "")));
        assertThat(client.lock("l").acquire(LONG).orElseThrow().token()).isEqualTo(7);
        assertThat(events).doesNotContain("DELETE");
    }

    @Test
    void aWaiterKeepsItsPlaceWhileItsHeartbeatsFail() {
        AtomicInteger heartbeats = new AtomicInteger();
        FakeNode.Behaviour heartbeat = exchange -> (switch (heartbeats.incrementAndGet()) {
            case 1 -> FakeNode.disconnects();
            case 2 -> refuses(500, "internal", "");
            default -> FakeNode.renews("{\"place\":\"holding\"}");
        }).answer(exchange);
        CanvassClient client = client(queues(heartbeat, SIGNALS));
        assertThat(client.lock("l").acquire(LONG)).isPresent();
        assertThat(events).doesNotContain("DELETE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"place\":\"gone\"}", "{\"error\":{\"type\":\"/problems/lease-not-found\",\"status\":404}}"})
    void aWaiterThatHasLostItsPlaceTakesAnother(String result) {
        AtomicInteger joins = new AtomicInteger();
        FakeNode.Behaviour queue = queues(FakeNode.renews(result), SIGNALS);
        CanvassClient client = client(exchange -> {
            boolean again = "queue=true".equals(exchange.getRequestURI().getQuery()) && joins.incrementAndGet() > 1;
            (again ? GRANTS : queue).answer(exchange);
        });
        assertThat(client.lock("l").acquire(LONG)).isPresent();
        assertThat(joins).hasValue(2);
    }

    @Test
    void aLeaseThatWasLostDuringTheWaitGetsNoLock() {
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        FakeNode.Behaviour heartbeat = exchange -> {
            lost.join();
            FakeNode.renews("{\"place\":\"holding\"}").answer(exchange);
        };
        CanvassClient client = client(queues(heartbeat, SIGNALS));
        Lease lease = client.lease(Duration.ofSeconds(1));
        lease.onLost(() -> lost.complete(true));
        assertThatThrownBy(() -> client.lock("l").acquireWith(lease, LONG)).hasMessageContaining("was lost");
    }

    @Test
    void aWaitEndsAtOnceIfNoUrlLeadsToCanvass() {
        CanvassClient client = client(FakeNode.foreign(200, "<html>"));
        assertThatThrownBy(() -> client.lock("l").acquire(LONG)).hasMessageContaining("None of the URLs leads to Canvass");
    }

    @Test
    void aGrantThatTookMostOfItsTtlIsNotReturned() {
        CanvassClient client = client(exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) {
                LockSupport.parkNanos(Duration.ofMillis(900).toNanos());
            }
            GRANTS.answer(exchange);
        });
        assertThatThrownBy(() -> client.lock("l").ttl(Duration.ofSeconds(1)).tryAcquire()).hasMessageContaining("most of its TTL");
    }

    @Test
    void aGrantIsGivenBackIfItCannotBeConfirmed() throws InterruptedException {
        CountDownLatch released = new CountDownLatch(1);
        AtomicReference<String> claim = new AtomicReference<>("{}");
        CanvassClient client = client(exchange -> {
            String method = exchange.getRequestMethod();
            if (method.equals("PUT") && exchange.getRequestURI().getQuery() == null) {
                claim.set(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                FakeNode.answers(401, "{\"type\":\"/problems/unauthenticated\",\"outcome\":\"not-applied\"}").answer(exchange);
            } else if (method.equals("GET")) {
                // The claim names the owner.
                FakeNode.answers(200, String.valueOf(claim.get()).replace("}", ",\"token\":7}")).answer(exchange);
            } else {
                if (method.equals("DELETE")) {
                    released.countDown();
                }
                GRANTS.answer(exchange);
            }
        });
        assertThatThrownBy(() -> client.lock("l").ttl(LONG).acquire(LONG)).isInstanceOf(DeniedException.class);
        released.await();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGrantOrPlaceThatArrivesAfterTheCancellationIsReleased(boolean granted) throws InterruptedException {
        CountDownLatch arrived = new CountDownLatch(1);
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        CountDownLatch released = new CountDownLatch(1);
        CanvassClient client = client(exchange -> {
            arrived.countDown();
            cancelled.join();
            boolean releases = exchange.getRequestMethod().equals("DELETE");
            if (releases) {
                released.countDown();
            }
            (granted || releases ? GRANTS : QUEUES).answer(exchange);
        });
        CompletableFuture<?> waiter = client.async().acquire(client.lock("l"), LONG);
        arrived.await();
        cancelled.complete(waiter.cancel(true));
        released.await();
    }

    @Test
    void aWaiterThatFindsTheQueueFullKeepsWaiting() {
        CanvassClient client = client(exchange -> (events.size() == 1 ? refuses(409, "queue-full", "") : GRANTS).answer(exchange));
        assertThat(client.lock("l").acquire(LONG)).isPresent();
    }

    @Test
    void aTimedWaitOnAHungNodeDoesNotLastForTheClientsTimeout() throws Exception {
        CanvassClient client = client(exchange -> (exchange.getRequestMethod().equals("PUT") ? FakeNode.hangs() : GRANTS).answer(exchange));
        assertThat(client.async().acquire(client.lock("l"), Duration.ofMillis(200)).get(20, TimeUnit.SECONDS)).isEmpty();
    }

    @Test
    void aLossIsReportedWhileTheStoreStillKeepsTheLock() throws Exception {
        Duration ttl = Duration.ofHours(1);
        try (FakeNode node = new FakeNode(FakeNode.hangs()); Calls calls = calls(node)) {
            long renewedNanos = System.nanoTime() - ttl.minusMinutes(11).toNanos();
            Renewal renewal = new Renewal(calls, ttl, renewedNanos, left -> new CompletableFuture<>(),
                    CompletableFuture::new).start();
            CountDownLatch lost = new CountDownLatch(1);
            renewal.onLost(lost::countDown);
            assertThat(renewal.isValid()).isFalse();
            lost.await();
        }
    }

    private static Calls calls(FakeNode node) {
        HttpClient.Builder http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        return new Calls(http, new Nodes(List.of(node.url()), LONG), new Tokens.Fixed(""), LONG, CallObserver.NONE);
    }

    @Test
    void nothingStaysInMemoryWhenTheWaitersHaveLeft() throws InterruptedException {
        Semaphore waits = new Semaphore(0);
        FakeNode.Behaviour queue = queues(FakeNode.renews("{\"place\":\"waiting\"}"), refuses(404, "not-found", ""));
        FakeNode.Behaviour held = exchange -> {
            waits.release("queue=true".equals(exchange.getRequestURI().getQuery()) ? 1 : 0);
            queue.answer(exchange);
        };
        try (FakeNode node = new FakeNode(held); Calls calls = calls(node)) {
            CanvassClient client = new CanvassClient(calls);
            List<CompletableFuture<?>> waiters = new ArrayList<>();
            for (int i = 0; i < 11_000; i++) {
                waiters.add(client.async().acquire(client.lock("l" + i % 3), LONG));
            }
            assertThat(calls.localQueues().size()).isEqualTo(3);
            assertThat(client.lock("l0").tryAcquire()).as("ahead of the waiters").isEmpty();
            waits.acquire(3);
            waiters.forEach(waiter -> waiter.cancel(true));
            assertThat(calls.localQueues().size()).isZero();
            // Only the timer that closes the watch of the turns stays.
            while (calls.timer().getQueue().size() > 1) {
                Thread.sleep(10);
            }
            assertThat(waits.availablePermits()).as("further waits").isZero();
        }
    }

    @Test
    void closingTheClientFailsItsWaiters() {
        CanvassClient client = client(exchange -> (exchange.getRequestMethod().equals("PUT") ? FakeNode.hangs() : GRANTS).answer(exchange));
        var waiters = List.of(client.async().acquire(client.lock("l"), LONG), client.async().acquire(client.lock("l"), LONG));
        client.close();
        for (var waiter : List.of(waiters.get(0), waiters.get(1), client.async().acquire(client.lock("l"), LONG))) {
            assertThat(catchThrowableOfType(CanvassException.class, () -> Results.await(waiter)).type()).isEqualTo("client-closed");
        }
    }

    @Test
    void shutdownLeavesTheLockOfARunningThreadToExpire() throws Exception {
        CanvassClient client = client(GRANTS);
        ExecutorService job = Executors.newSingleThreadExecutor();
        try {
            HeldLock lock = job.submit(() -> client.lock("l").ttl(LONG).tryAcquire().orElseThrow()).get();
            client.shutdown(Duration.ofMillis(50));
            assertThat(lock.isHeld()).isFalse();
            assertThat(lock.release()).isFalse();
            assertThat(events).doesNotContain("DELETE");
        } finally {
            job.shutdown();
        }
    }

    @Test
    void aListenerThatBlocksOrThrowsDelaysNoOtherAndItsLockIsNotReleased() throws InterruptedException {
        CanvassClient client = client(GRANTS);
        HeldLock lock = client.lock("l").ttl(LONG).tryAcquire().orElseThrow();
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CountDownLatch told = new CountDownLatch(1);
        lock.onLost(blocked::join);
        lock.onLost(() -> {
            throw new AssertionError("injected");
        });
        lock.onLost(told::countDown);
        client.close();
        told.await();
        blocked.complete(true);
        assertThat(events).doesNotContain("DELETE");
    }

    @Test
    void aReleaseReportsALossWhenTheClusterWasReplaced() {
        CanvassClient client = client(exchange -> (events.size() == 1 ? GRANTS : refuses(409, "cluster-changed", "")).answer(exchange));
        assertThat(client.lock("l").ttl(LONG).tryAcquire().orElseThrow().release()).isFalse();
    }
}
