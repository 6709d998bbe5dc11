package io.canvass.spring.internal;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class BackgroundTasksTest {
    @Test
    void aTaskThatThrowsIsStartedAgain() throws InterruptedException {
        CountDownLatch starts = new CountDownLatch(2);
        BackgroundTasks tasks = new BackgroundTasks("failing", List.<Runnable>of(() -> {
            starts.countDown();
            throw new NoClassDefFoundError("injected");
        }));
        tasks.start();
        try {
            assertThat(starts.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            tasks.stop();
        }
        assertThat(tasks.isRunning()).isFalse();
    }
}
