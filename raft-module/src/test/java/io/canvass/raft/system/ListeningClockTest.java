package io.canvass.raft.system;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.system.ListeningClock.PERIOD_NANOS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ListeningClockTest {
    private final ListeningClock clock = new ListeningClock(100, 1000);

    @Test
    void itFollowsRealTimeWhileTheTicksArePunctual() {
        clock.tick(1100);
        clock.tick(1250);

        assertThat(clock.at(1300)).isEqualTo(1300);
    }

    @Test
    void itStandsStillBeforeTheLateTickComes() {
        assertThat(clock.at(9000)).isEqualTo(1150);
        clock.tick(9000);

        assertThat(clock.at(9010)).isEqualTo(1160);
    }

    @Test
    void itAdvancesEvenIfEveryTickIsLate() {
        clock.tick(5000);
        clock.tick(9000);

        assertThat(clock.at(9000)).isEqualTo(1300);
    }

    @Test
    void itDoesNotGoBackForAReaderThatWasPausedItself() {
        clock.tick(9000);

        assertThat(clock.at(1100)).isEqualTo(1150);
    }

    @Test
    void withoutPartiesItHasRealTimeAndNoTimerUntilOneArrives() {
        AtomicBoolean hasParties = new AtomicBoolean();
        AtomicInteger wakeups = new AtomicInteger();
        Executor counted = task -> {
            wakeups.incrementAndGet();
            task.run();
        };
        long hourNanos = TimeUnit.HOURS.toNanos(1);
        try (ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(1)) {
            ListeningClock resting = ListeningClock.of(loop, List.of(counted), hasParties::get);
            LongSupplier countedOfAPause = () -> resting.at(System.nanoTime() + hourNanos) - resting.at(System.nanoTime());

            for (int round = 0; round < 2; round++) {
                await().until(() -> loop.getActiveCount() == 0 && loop.getQueue().isEmpty());
                assertThat(countedOfAPause.getAsLong()).isGreaterThan(hourNanos / 2);

                int before = wakeups.get();
                hasParties.set(true);
                resting.resume();
                assertThat(countedOfAPause.getAsLong()).isLessThan(hourNanos / 2);
                await().until(() -> wakeups.get() > before + 1);
                hasParties.set(false);
                await().until(() -> countedOfAPause.getAsLong() > hourNanos / 2);
            }
        }
    }

    @Test
    void itWaitsForALoopThatHangsButNotPermanently() {
        Executor hung = _ -> {};
        try (ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor()) {
            ListeningClock ofBoth = ListeningClock.of(loop, List.of(hung));
            long begun = ofBoth.at(System.nanoTime());

            await().until(() -> ofBoth.at(System.nanoTime()) - begun > 4 * PERIOD_NANOS);

            long now = System.nanoTime();
            assertThat(now - ofBoth.at(now)).isGreaterThan(20 * PERIOD_NANOS);
        }
    }
}
