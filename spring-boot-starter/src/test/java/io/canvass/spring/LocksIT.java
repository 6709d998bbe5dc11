package io.canvass.spring;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ConcurrentModificationException;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassLock;
import io.canvass.client.HeldLock;
import io.canvass.client.Lease;
import io.canvass.client.WriteOption;
import io.canvass.spring.lock.CanvassLockProvider;
import io.canvass.spring.lock.CanvassLockRegistry;
import io.canvass.spring.lock.FencedLock;
import io.canvass.spring.lock.Leadership;
import io.canvass.spring.lock.LockProperties;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.locks.DistributedLock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@CanvassTest
@Timeout(120)
@Tag("gate")
class LocksIT {
    private final CanvassClient client = CanvassServer.shared().client();
    private final String name = UUID.randomUUID().toString();
    private final LockProperties properties = new LockProperties("", Duration.ofMinutes(5));
    private final CanvassLockRegistry registry = new CanvassLockRegistry(client, properties);

    static class Candidate {
        final BlockingQueue<AbstractLeaderEvent> events = new LinkedBlockingQueue<>();

        @EventListener
        void on(AbstractLeaderEvent event) {
            events.add(event);
        }
    }

    private static AbstractLeaderEvent nextEvent(ApplicationContext app) throws InterruptedException {
        return app.getBean(Candidate.class).events.take();
    }

    private String send(String kind, HttpRequest.Builder request) throws Exception {
        URI uri = URI.create(CanvassServer.shared().url() + "/v1/" + kind + "/" + name);
        return HttpClient.newHttpClient().send(request.uri(uri).build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    private void awaitWaiters(String kind, int count) {
        await().forever().until(() -> send(kind, HttpRequest.newBuilder()).contains("\"waiters\":" + count));
    }

    /** Releases another owner's lock, as an operator would. */
    private void takeAway(String kind, long token) throws Exception {
        send(kind, HttpRequest.newBuilder().DELETE().header("If-Match", "\"" + token + "\""));
    }

    @Test
    void oneLockObjectOfTheClientHasOneHolder() {
        CanvassLock lock = client.lock(name).ttl(properties.ttl());
        assertThat(lock.tryAcquire()).isPresent();
        assertThat(lock.tryAcquire()).isEmpty();
    }

    @Test
    void anAsynchronousCandidateWaitsUntilItIsElectedOrCancelled() throws Exception {
        CanvassLock election = client.election(name).ttl(properties.ttl());
        HeldLock leader = client.async().acquire(election, Duration.ZERO).get().orElseThrow();
        var cancelled = client.async().acquire(election, Duration.ofHours(1));
        awaitWaiters("elections", 1);
        var next = client.async().acquire(election.owner("next"), Duration.ofHours(1));
        awaitWaiters("elections", 2);
        cancelled.cancel(true);
        awaitWaiters("elections", 1);
        assertThat(next).isNotDone();
        leader.closeAsync().get();
        assertThat(next.get().orElseThrow().token()).isGreaterThan(leader.token());
        assertThat(client.async().holder(election).get()).contains("next");
    }

    @Test
    void aLockIsReentrantAndBelongsToItsThread() throws Exception {
        FencedLock lock = registry.obtain(name);
        assertThat(lock.tryLock()).isTrue();
        long token = lock.held().token();
        assertThat(registry.executeLocked(name, () -> lock.held().token())).isEqualTo(token);
        assertThat(CompletableFuture.supplyAsync(lock::tryLock).get()).isFalse();
        assertThatThrownBy(CompletableFuture.runAsync(lock::unlock)::get).hasCauseInstanceOf(IllegalMonitorStateException.class);
        assertThat(new CanvassLockRegistry(client, properties).obtain(name).tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
        lock.unlock();
        assertThat(registry.executeLocked(name, () -> lock.held().token())).isGreaterThan(token);
    }

    @Test
    void anInterruptedWaiterLeavesTheQueue() {
        assertThat(registry.obtain(name).tryLock()).isTrue();
        FutureTask<Boolean> waiting = new FutureTask<>(() -> registry.obtain(name).tryLock(1, TimeUnit.HOURS));
        Thread waiter = new Thread(waiting);
        waiter.start();
        awaitWaiters("locks", 1);
        waiter.interrupt();
        assertThatThrownBy(waiting::get).hasCauseInstanceOf(InterruptedException.class);
        awaitWaiters("locks", 0);
    }

    @Test
    void anInterruptedThreadLocksAndUnlocks() {
        Thread.currentThread().interrupt();
        assertThat(registry.obtain(name).tryLock()).isTrue();
        registry.obtain(name).unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(client.lock(name).holder()).isEmpty();
    }

    @Test
    void aLostLockIsReportedAndItsUnlockLeavesTheNextHolderAlone() throws Exception {
        FencedLock lock = new CanvassLockRegistry(client, new LockProperties("", Duration.ofSeconds(10))).obtain(name);
        assertThat(lock.tryLock()).isTrue();
        CountDownLatch lost = new CountDownLatch(1);
        lock.held().onLost(lost::countDown);
        takeAway("locks", lock.held().token());
        assertThat(client.lock(name).owner("next").ttl(properties.ttl()).acquire(Duration.ofMinutes(1))).isPresent();
        lost.await();
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThat(client.lock(name).holder()).contains("next");
    }

    @ParameterizedTest
    @ValueSource(strings = {"free", "taken"})
    void unlockReportsALossSinceTheLastRenewal(String since) throws Exception {
        FencedLock lock = registry.obtain(name);
        assertThat(lock.tryLock()).isTrue();
        takeAway("locks", lock.held().token());
        if (since.equals("taken")) {
            assertThat(client.lock(name).ttl(properties.ttl()).tryAcquire()).isPresent();
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
    }

    @Test
    void aLockAndALeaseCloseOnAnInterruptedThread() {
        HeldLock lock = client.lock(name).ttl(properties.ttl()).tryAcquire().orElseThrow();
        Lease lease = client.lease(properties.ttl());
        client.put(name, "", WriteOption.lease(lease));
        Thread.currentThread().interrupt();
        try (lock; lease) {
            assertThat(lock.isHeld()).isTrue();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(client.lock(name).holder()).isEmpty();
        assertThat(client.get(name)).isEmpty();
    }

    @Test
    void unlockReportsNoLossIfOnlyTheResponseToItsReleaseWasLost() throws Exception {
        try (var relay = io.canvass.spring.trials.Relay.to(CanvassServer.shared().url());
                CanvassClient relayed = CanvassClient.builder().nodes(relay.url(), relay.url().replace("127.0.0.1", "localhost")).build()) {
            FencedLock lock = new CanvassLockRegistry(relayed, properties).obtain(name);
            assertThat(lock.tryLock()).isTrue();
            AtomicInteger releases = new AtomicInteger();
            relay.tap(sent -> {
                if (sent.startsWith("DELETE") && releases.incrementAndGet() == 1) {
                    relay.loseResponses();
                }
            });
            lock.unlock();
            assertThat(releases).hasValueGreaterThan(1);
            assertThat(client.lock(name).holder()).isEmpty();
        }
    }

    private long expiresInMinutes() throws Exception {
        return Long.parseLong(send("locks", HttpRequest.newBuilder()).replaceAll(".*\"expiresInMs\":([0-9]+).*\\s*", "$1")) / 60_000;
    }

    @Test
    void eachLockHasItsOwnTtl() throws Exception {
        DistributedLock lock = (DistributedLock) registry.obtain(name);
        lock.lock(Duration.ofDays(1));
        try {
            assertThat(expiresInMinutes()).isBetween(1430L, 1440L);
        } finally {
            lock.unlock();
        }
        assertThat(lock.tryLock(Duration.ofMinutes(1), Duration.ofHours(1))).isTrue();
        assertThat(expiresInMinutes()).isBetween(50L, 60L);
        lock.unlock();
        assertThat(registry.executeLocked(name, Duration.ZERO, Duration.ofHours(2), this::expiresInMinutes)).isBetween(110L, 120L);
        assertThatThrownBy(() -> lock.lock(Duration.ofMillis(999))).hasMessageContaining("between 1s and 1d");
        assertThat(client.lock(name).holder()).isEmpty();
    }

    @Test
    void aWaiterGetsItsOwnTtlInThePlaceOfAnotherWaiter() throws Exception {
        HeldLock first = client.lock(name).ttl(properties.ttl()).tryAcquire().orElseThrow();
        var cancelled = client.async().acquire(client.lock(name).ttl(Duration.ofHours(1)), Duration.ofHours(1));
        var next = client.async().acquire(client.lock(name).ttl(Duration.ofHours(2)), Duration.ofHours(1));
        awaitWaiters("locks", 1);
        cancelled.cancel(true);
        first.close();
        assertThat(next.get()).isPresent();
        assertThat(expiresInMinutes()).isBetween(110L, 120L);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1024})
    void aNameOfAnyFormWorksEvenWithAPrefix(int bytes) throws Exception {
        String start = "/" + name + "//../DOMAIN\\user?a=%2F#";
        String odd = start + "x".repeat(bytes - start.length() - "/watch".length()) + "/watch";
        try (var app = Applications.start(Candidate.class, "canvass.leader.role=" + odd, "canvass.lock.prefix=shop/", "canvass.lock.ttl=5m",
                "canvass.shedlock.hold-while-running=true")) {
            assertThat(nextEvent(app).getRole()).isEqualTo(odd);
            FencedLock lock = app.getBean(CanvassLockRegistry.class).obtain(odd);
            assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
            assertThat(CompletableFuture.supplyAsync(lock::tryLock).get()).isFalse();
            lock.unlock();
            LockProvider provider = app.getBean(LockProvider.class);
            LockConfiguration job = new LockConfiguration(Instant.now(), odd, Duration.ofHours(1), Duration.ZERO);
            SimpleLock running = provider.lock(job).orElseThrow();
            assertThat(provider.lock(job)).isEmpty();
            running.unlock();
        }
    }

    @Test
    void leadershipMovesWhenTheLeaderYieldsOrStops() throws Exception {
        String[] settings = {"canvass.leader.role=" + name, "canvass.lock.ttl=5m"};
        try (var first = Applications.start(Candidate.class, settings)) {
            assertThat(nextEvent(first)).isInstanceOf(OnGrantedEvent.class);
            try (var second = Applications.start(Candidate.class, settings)) {
                awaitWaiters("elections", 1);
                assertThat(second.getBean(Leadership.class).isLeader()).isFalse();
                first.getBean(Leadership.class).yield();
                assertThat(nextEvent(second)).isInstanceOf(OnGrantedEvent.class);
                assertThat(first.getBean(Candidate.class).events.poll()).isInstanceOf(OnRevokedEvent.class);
                assertThat(first.getBean(Leadership.class).isLeader()).isFalse();
            }
            assertThat(nextEvent(first)).isInstanceOf(OnGrantedEvent.class);
        }
    }

    @Test
    @Tag("full")
    void aLeaderThatLosesItsLockIsRevokedAndRunsAgain() throws Exception {
        try (var app = Applications.start(Candidate.class, "canvass.leader.role=" + name, "canvass.lock.ttl=10s")) {
            assertThat(nextEvent(app)).isInstanceOf(OnGrantedEvent.class);
            takeAway("elections", app.getBean(Leadership.class).token().orElse(0));
            assertThat(nextEvent(app)).isInstanceOf(OnRevokedEvent.class);
            assertThat(nextEvent(app)).isInstanceOf(OnGrantedEvent.class);
        }
    }

    private LockConfiguration job(int minutesAgo, int atLeastMinutes) {
        return new LockConfiguration(
                Instant.now().minus(Duration.ofMinutes(minutesAgo)), name, Duration.ofMinutes(30), Duration.ofMinutes(atLeastMinutes));
    }

    @Test
    void anOverdueJobLosesItsLockAndCannotReleaseTheNextOne() {
        LockProvider provider = new CanvassLockProvider(client, properties, false);
        SimpleLock overdue = provider.lock(job(60, 0)).orElseThrow();
        assertThat(provider.lock(job(0, 0))).isPresent();
        overdue.unlock();
        assertThat(provider.lock(job(0, 0))).isEmpty();
    }

    @Test
    void anOverdueJobKeepsItsLockWithHoldWhileRunning() {
        try (var app = Applications.start(Candidate.class, "canvass.shedlock.hold-while-running=true", "canvass.lock.ttl=5m")) {
            LockProvider provider = app.getBean(LockProvider.class);
            SimpleLock overdue = provider.lock(job(60, 0)).orElseThrow();
            assertThat(provider.lock(job(0, 0))).isEmpty();
            overdue.unlock();
            provider.lock(job(0, 20)).orElseThrow().unlock();
            assertThat(provider.lock(job(0, 0))).as("within lockAtLeastFor").isEmpty();
        }
    }
}
