package io.canvass.client;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
@Tag("gate")
class RenewalTest {
    private static final Duration TTL = Duration.ofMillis(300);

    private final Calls calls = new Calls(
            HttpClient.newBuilder(), new Nodes(List.of("http://127.0.0.1:1")), () -> "", Duration.ofSeconds(1), CallObserver.NONE);
    private final CountDownLatch lost = new CountDownLatch(1);

    @AfterEach
    void close() {
        calls.close();
    }

    private Renewal begin(Duration ttl, Function<Duration, CompletableFuture<Boolean>> renew) {
        Renewal renewal = new Renewal(calls, ttl, System.nanoTime(), renew).start();
        renewal.onLost(lost::countDown);
        return renewal;
    }

    /** The first renewal is due at once, and more than half of the TTL is left before the loss. */
    private Renewal beginDue(Duration ttl, Function<Duration, CompletableFuture<Boolean>> renew) {
        Renewal renewal = new Renewal(calls, ttl, System.nanoTime() - ttl.toNanos() / 4, renew).start();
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
}
