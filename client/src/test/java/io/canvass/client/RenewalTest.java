package io.canvass.client;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
@Tag("full")
class RenewalTest {
    private static final Duration TTL = Duration.ofMillis(300);

    private final Calls calls = new Calls(
            HttpClient.newBuilder(), new Nodes(List.of("http://127.0.0.1:1")), () -> "", Duration.ofSeconds(1), CallObserver.NONE);
    private final CountDownLatch lost = new CountDownLatch(1);

    private final Semaphore removals = new Semaphore(0);
    private volatile boolean storeIsAway = true;

    private CompletableFuture<Boolean> askStore() {
        return storeIsAway
                ? CompletableFuture.failedFuture(
                        new UnavailableException("unavailable", "No node", CanvassException.Outcome.UNKNOWN, null))
                : CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Boolean> remove() {
        CompletableFuture<Boolean> answer = askStore();
        removals.release();
        return answer;
    }

    @AfterEach
    void close() {
        calls.close();
    }

    private Renewal begin(Duration ttl, Function<Duration, CompletableFuture<Boolean>> renew) {
        Renewal renewal = new Renewal(calls, ttl, System.nanoTime(), renew, this::remove).start();
        renewal.onLost(lost::countDown);
        return renewal;
    }

    /** The first renewal is due at once, and more than half of the TTL is left before the loss. */
    private Renewal beginDue(Duration ttl, Function<Duration, CompletableFuture<Boolean>> renew) {
        Renewal renewal = new Renewal(calls, ttl, System.nanoTime() - ttl.toNanos() / 4, renew, this::remove).start();
        renewal.onLost(lost::countDown);
        return renewal;
    }

    @Test
    void renewalsRepeat() throws InterruptedException {
        CountDownLatch renewals = new CountDownLatch(2);
        beginDue(Duration.ofSeconds(15), left -> {
            renewals.countDown();
            return CompletableFuture.completedFuture(true);
        });
        assertThat(renewals.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aRenewalThatThrowsIsRetried() throws InterruptedException {
        CountDownLatch attempts = new CountDownLatch(2);
        beginDue(Duration.ofSeconds(15), left -> {
            attempts.countDown();
            throw new IllegalStateException("injected");
        });
        assertThat(attempts.await(15, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void whatWasLostInAnOutageIsRemovedWhenTheStoreReturnsButNotBeforeItsTtlIsOver() throws InterruptedException {
        long startNanos = System.nanoTime();
        begin(TTL, left -> askStore());
        removals.acquire();
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(TTL);
        lost.await();
        storeIsAway = false;
        removals.acquire();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSuspendedLockResumesOnlyIfTheStoreHasKeptIt(boolean kept) throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        Renewal renewal = new Renewal(calls, Duration.ofSeconds(2), System.nanoTime(),
                left -> askStore().thenApply(answered -> kept), this::remove);
        renewal.suspendInOutages(suspended -> events.add(suspended ? "suspended" : "resumed"));
        renewal.onLost(() -> events.add("lost"));
        renewal.start();

        for (int outages = 0; outages < (kept ? 2 : 1); outages++) {
            storeIsAway = true;
            assertThat(events.take()).isEqualTo("suspended");
            assertThat(renewal.isValid()).isFalse();
            storeIsAway = false;
            assertThat(events.take()).isEqualTo(kept ? "resumed" : "lost");
        }
        assertThat(renewal.isRenewing()).isEqualTo(kept);
        assertThat(removals.availablePermits()).isZero();
    }

    @Test
    void workIsNotResumedIfTheLockWasLostWhileItStopped() throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        Semaphore stopped = new Semaphore(0);
        Renewal renewal = new Renewal(calls, Duration.ofSeconds(2), System.nanoTime(), left -> askStore(), this::remove);
        renewal.suspendInOutages(suspended -> {
            events.add(suspended ? "suspended" : "resumed");
            stopped.acquireUninterruptibly(suspended ? 1 : 0);
        });
        renewal.onLost(() -> events.add("lost"));
        renewal.start();
        assertThat(events.take()).isEqualTo("suspended");
        storeIsAway = false;
        awaitThat(renewal::isValid);

        renewal.lose();
        stopped.release();

        assertThat(events.take()).isEqualTo("lost");
        awaitThat(() -> !renewal.hasRunningListener());
        assertThat(events).isEmpty();
    }

    @Test
    void aRejectedRenewalReportsALoss() throws InterruptedException {
        Renewal renewal = beginDue(Duration.ofHours(1), left -> CompletableFuture.completedFuture(false));
        assertThat(lost.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(renewal.isValid()).isFalse();
    }

    @Test
    void anUnansweredRenewalReportsALossAfterTheTtl() throws InterruptedException {
        Renewal renewal = begin(TTL, left -> new CompletableFuture<>());
        assertThat(lost.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(renewal.isValid()).isFalse();
    }

    @Test
    void aFailedRenewalIsTriedAgain() throws InterruptedException {
        CountDownLatch attempts = new CountDownLatch(3);
        beginDue(Duration.ofSeconds(15), left -> {
            attempts.countDown();
            return CompletableFuture.failedFuture(new IllegalStateException("No node answers"));
        });
        assertThat(attempts.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void stoppingReportsNoLoss() {
        Renewal renewal = begin(Duration.ofHours(1), left -> CompletableFuture.completedFuture(true));
        renewal.stop();
        assertThat(renewal.isValid()).isFalse();
        assertThat(lost.getCount()).isEqualTo(1);
    }

    private static void awaitThat(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(5);
        }
    }
}
