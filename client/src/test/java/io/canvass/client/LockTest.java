package io.canvass.client;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
class LockTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final FakeNode.Behaviour GRANTS = FakeNode.answers(200, "{\"token\":7,\"id\":\"a\",\"released\":true}");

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
        CanvassClient client = CanvassClient.builder().nodes(node.url()).timeout(LONG).build();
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

    @ParameterizedTest
    @ValueSource(strings = {"1m", "1500ms"})
    void aLongWaitIsSplitIntoStepsThatTheNodeAllows(String limit) {
        long limitMillis = limit.equals("1m") ? 60_000 : 1500;
        AtomicInteger waits = new AtomicInteger();
        CanvassClient client = client(exchange -> {
            String query = exchange.getRequestURI().getQuery();
            long asked = query == null ? 0 : Long.parseLong(query.replaceAll("\\D", ""));
            if (asked > limitMillis) {
                refuses(400, "invalid-request", "The query parameter 'wait' is '" + asked + "ms'. It must be a whole number with its"
                        + " unit: ms, s, m, h or d, such as 500ms or 30s, from 0s to " + limit + ".").answer(exchange);
            } else {
                (waits.incrementAndGet() < 3 ? refuses(409, "lock-held", "") : GRANTS).answer(exchange);
            }
        });
        assertThat(client.lock("l").acquire(LONG)).isPresent();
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
        try (Calls calls = new Calls(java.net.http.HttpClient.newBuilder(), new Nodes(List.of("http://127.0.0.1:1")), () -> "", LONG, CallObserver.NONE)) {
            long renewedNanos = System.nanoTime() - ttl.minusMinutes(11).toNanos();
            Renewal renewal = new Renewal(calls, ttl, renewedNanos, left -> new CompletableFuture<>()).start();
            CountDownLatch lost = new CountDownLatch(1);
            renewal.onLost(lost::countDown);
            assertThat(renewal.isValid()).isFalse();
            lost.await();
        }
    }
}
