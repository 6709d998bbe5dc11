package io.canvass.kv.node.support.tasks;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

class GuardedSchedulerTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(GuardedScheduler.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final GuardedScheduler scheduler = new GuardedScheduler("guarded");

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void close() {
        scheduler.shutdownNow();
        logger.detachAppender(log);
    }

    @Test
    void aPeriodicTaskKeepsRunningAndDoesNotFloodTheLog() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(11);
        var _ = scheduler.scheduleWithFixedDelay(() -> {
            runs.countDown();
            if (runs.getCount() == 10) {
                throw new StackOverflowError();
            } else if (runs.getCount() > 0) {
                throw new IllegalStateException();
            }
        }, 0, 1, TimeUnit.MILLISECONDS);
        assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(log.list).as("failures 1, 2, 4 and 8").hasSize(4);
        assertThat(log.list.getFirst().getFormattedMessage()).contains("guarded");
    }

    @Test
    void aTaskThatFailsDoesNotStopThoseThatShareItsPeriod() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(6);
        scheduler.every(Duration.ofMillis(1), () -> {
            throw new IllegalStateException();
        });
        scheduler.every(Duration.ofMillis(1), runs::countDown);

        assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void theFailureOfASingleTaskIsLogged() {
        scheduler.execute(() -> {
            throw new IllegalStateException("broken");
        });
        scheduler.close();
        assertThat(log.list).singleElement().satisfies(event -> assertThat(event.getThrowableProxy().getMessage()).isEqualTo("broken"));
    }
}
