package io.canvass.raft.runtime;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class GuardedSchedulerTest {
    @Test
    void whatATaskThrowsIsReportedAndLaterTasksRun() {
        List<Throwable> reported = new CopyOnWriteArrayList<>();
        RuntimeException failure = new IllegalStateException("injected");
        try (GuardedScheduler loop = new GuardedScheduler(Thread.ofPlatform().uncaughtExceptionHandler((_, thrown) -> reported.add(thrown)).factory())) {
            loop.execute(() -> {
                throw failure;
            });

            assertThat(loop.submit(() -> List.copyOf(reported))).succeedsWithin(LocalGroup.PATIENCE).isEqualTo(List.of(failure));
        }
    }
}
