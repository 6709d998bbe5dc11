package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class LoadTest {
    private static final long MILLI = 1_000_000;

    /** A slow machine only lengthens the times. */
    @Test
    void aStallOfTheGeneratorCountsForEveryCallThatItDelays() throws InterruptedException {
        CountDownLatch sent = new CountDownLatch(100);
        Load.Call call = turn -> {
            if (turn == 0) {
                new CompletableFuture<String>().completeOnTimeout("", 200, TimeUnit.MILLISECONDS).join();
            }
            sent.countDown();
            return turn < 100 ? CompletableFuture.completedFuture("") : CompletableFuture.failedFuture(new IOException("not timed"));
        };
        try (ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor(); Load load = new Load(loop).evenly(1000, call)) {
            sent.await();

            assertThat(load.endAfter(Duration.ZERO).latency().value()).isGreaterThanOrEqualTo(150);
        }
    }

    @Test
    void theLoadWaitsForASecondOutcomeAndTimesItSeparately() throws InterruptedException {
        Tally second = new Tally(System.nanoTime());
        CountDownLatch sent = new CountDownLatch(1);
        try (ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor(); Load load = new Load(loop)) {
            load.evenly(1, _ -> {
                CompletableFuture<String> late = new CompletableFuture<>();
                load.timeAlso(late, second);
                var _ = loop.schedule(() -> late.complete(""), 200, TimeUnit.MILLISECONDS);
                sent.countDown();
                return CompletableFuture.completedFuture("");
            });
            sent.await();
            load.endAfter(Duration.ZERO);

            assertThat(second.latency().value()).isGreaterThanOrEqualTo(200);
        }
    }

    @Test
    void oneWrongAnswerFailsTheRun() throws InterruptedException {
        CountDownLatch sent = new CountDownLatch(3);
        Load.Call call = turn -> {
            sent.countDown();
            return CompletableFuture.completedFuture(turn).thenAccept(answer -> Tally.check(answer != 1, answer));
        };
        try (ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor(); Load load = new Load(loop).closed(1, call)) {
            sent.await();

            assertThatThrownBy(load.endAfter(Duration.ZERO)::rate).hasMessage("Wrong answer: 1");
        }
    }

    @Test
    void aFailedCallNeitherRaisesTheRateNorEndsAPause() {
        assertThat(withOneFailure().rate().value()).isEqualTo(3);
        assertThat(withOneFailure().longestPause()).isEqualTo(new Sample(890, Double.NaN, 1));
    }

    private static Tally withOneFailure() {
        Tally tally = new Tally(0);
        tally.answered(0, 10 * MILLI);
        tally.failed(new IOException("no leader"));
        tally.answered(899 * MILLI, 900 * MILLI);
        tally.answered(999 * MILLI, 1000 * MILLI);
        return tally;
    }
}
