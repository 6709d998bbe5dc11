package io.canvass.spring;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.spring.lock.CanvassLockRegistry;
import io.canvass.spring.lock.FencedLock;
import io.canvass.spring.lock.Leadership;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Closes applications while their jobs run. */
@CanvassTest
@Timeout(120)
@Tag("full")
class LockShutdownIT {
    /** How long a job goes on after the shutdown has begun. A lock that is released too early is gone by then. */
    private static final long JOB_MILLIS = 250;

    private static final String VIRTUAL = "spring.threads.virtual.enabled=true";

    private final CanvassClient other = CanvassServer.shared().client();
    private final String name = UUID.randomUUID().toString();
    private final CountDownLatch started = new CountDownLatch(1);
    private final CountDownLatch closing = new CountDownLatch(1);

    @ImportAutoConfiguration(TaskExecutionAutoConfiguration.class)
    static class BootExecutor {
        /** Makes Spring create the executor before the client, as a bean with {@code @Async} methods may. */
        @Bean
        String first(Executor executor) {
            return "";
        }
    }

    @EnableScheduling
    @ImportAutoConfiguration(TaskSchedulingAutoConfiguration.class)
    static class BootScheduler {}

    static class OwnScheduler {
        @Bean
        ThreadPoolTaskScheduler scheduler() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setWaitForTasksToCompleteOnShutdown(true);
            scheduler.setAwaitTerminationSeconds(60);
            return scheduler;
        }
    }

    static class PlainExecutor {
        @Bean(destroyMethod = "shutdown")
        ExecutorService executor() {
            return Executors.newCachedThreadPool();
        }
    }

    enum Guard {
        LOCK,
        LEADER,
        SHEDLOCK
    }

    static Stream<Arguments> jobs() {
        String awaits = "spring.task.execution.shutdown.await-termination=true spring.task.execution.shutdown.await-termination-period=60s";
        return Stream.of(Guard.values()).flatMap(guard -> Stream.of(
                Arguments.of(guard, BootExecutor.class, awaits),
                Arguments.of(guard, BootExecutor.class, VIRTUAL),
                Arguments.of(guard, BootScheduler.class, ""),
                Arguments.of(guard, BootScheduler.class, VIRTUAL),
                Arguments.of(guard, OwnScheduler.class, ""),
                Arguments.of(guard, PlainExecutor.class, "")));
    }

    private ConfigurableApplicationContext start(Class<?> runner, String settings) {
        ConfigurableApplicationContext app = Applications.start(runner, ("canvass.lock.ttl=5m " + settings).strip().split(" "));
        app.addApplicationListener((ApplicationListener<ContextClosedEvent>) event -> closing.countDown());
        return app;
    }

    private static <T> FutureTask<T> run(ConfigurableApplicationContext app, Callable<T> job) {
        FutureTask<T> task = new FutureTask<>(job);
        Optional.ofNullable(app.getBeanProvider(TaskScheduler.class).getIfAvailable()).ifPresentOrElse(
                scheduler -> assertThat(scheduler.schedule(task, Instant.now()).isCancelled()).isFalse(),
                () -> app.getBean(Executor.class).execute(task));
        return task;
    }

    private boolean isTaken(Guard guard) {
        return switch (guard) {
            case LOCK -> other.lock(name).holder().isPresent();
            case LEADER -> other.election(name).holder().isPresent();
            case SHEDLOCK -> Instant.parse(other.get("shedlock/" + name).orElseThrow().text()).isAfter(Instant.now());
        };
    }

    /** Returns whether the lock was still taken at the end of the work. */
    private boolean work(Guard guard) throws InterruptedException {
        started.countDown();
        closing.await();
        Thread.sleep(JOB_MILLIS);
        return isTaken(guard);
    }

    private Callable<Boolean> job(ConfigurableApplicationContext app, Guard guard) {
        CanvassLockRegistry registry = app.getBean(CanvassLockRegistry.class);
        LockProvider provider = app.getBean(LockProvider.class);
        return switch (guard) {
            case LOCK -> () -> registry.executeLocked(name, () -> work(guard));
            case LEADER -> {
                Leadership leadership = app.getBean(Leadership.class);
                await().forever().pollInterval(Duration.ofMillis(10)).until(leadership::isLeader);
                yield () -> leadership.isLeader() && work(guard);
            }
            case SHEDLOCK -> () -> {
                SimpleLock lock = provider.lock(new LockConfiguration(Instant.now(), name, Duration.ofHours(1), Duration.ZERO)).orElseThrow();
                try {
                    return work(guard);
                } finally {
                    lock.unlock();
                }
            };
        };
    }

    @ParameterizedTest
    @MethodSource("jobs")
    void aLockEndsWithItsJob(Guard guard, Class<?> runner, String settings) throws Exception {
        FutureTask<Boolean> job;
        try (var app = start(runner, (guard == Guard.LEADER ? "canvass.leader.role=" + name + " " : "") + settings)) {
            job = run(app, job(app, guard));
            started.await();
        }
        assertThat(job.get()).as("taken at the end of the job").isTrue();
        assertThat(isTaken(guard)).as("taken after the job").isFalse();
    }

    @Test
    void leadershipOutlivesAJobOnASchedulerThatIsNotABean() throws Exception {
        ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();
        FutureTask<Boolean> job;
        try (var app = start(BootExecutor.class, "canvass.leader.role=" + name)) {
            job = new FutureTask<>(job(app, Guard.LEADER));
            assertThat(new ConcurrentTaskScheduler(threads).schedule(job, Instant.now()).isCancelled()).isFalse();
            started.await();
        } finally {
            threads.shutdown();
        }
        assertThat(job.get()).as("taken at the end of the job").isTrue();
    }

    @Test
    void aJobThatNoExecutorWaitsForIsToldBeforeItsLockIsReleased() throws Exception {
        CompletableFuture<Boolean> takenWhenStopped = new CompletableFuture<>();
        try (var app = start(BootExecutor.class, VIRTUAL)) {
            FencedLock lock = app.getBean(CanvassLockRegistry.class).obtain(name);
            assertThat(run(app, () -> {
                CountDownLatch lost = new CountDownLatch(1);
                lock.lock();
                try {
                    lock.held().onLost(lost::countDown);
                    started.countDown();
                    return takenWhenStopped.complete(lost.await(20, TimeUnit.SECONDS) && work(Guard.LOCK));
                } finally {
                    lock.unlock();
                }
            }).isCancelled()).isFalse();
            started.await();
        }
        assertThat(takenWhenStopped.get()).isTrue();
        assertThat(isTaken(Guard.LOCK)).isFalse();
    }

    @Test
    void aStoppedContextGivesUpLeadershipAndRunsAgainWhenItStarts() {
        try (var app = start(BootScheduler.class, "canvass.leader.role=" + name)) {
            Leadership leadership = app.getBean(Leadership.class);
            await().forever().until(leadership::isLeader);
            app.stop();
            assertThat(isTaken(Guard.LEADER)).isFalse();
            app.start();
            await().forever().until(leadership::isLeader);
        }
    }

    static class SharedClient {
        @Bean(destroyMethod = "")
        CanvassClient client() {
            return CanvassServer.shared().client();
        }
    }

    @Test
    void aClientWithoutADestroyMethodStaysOpen() {
        try (var app = start(SharedClient.class, "canvass.leader.role=" + name)) {
            await().forever().until(app.getBean(Leadership.class)::isLeader);
        }
        assertThat(isTaken(Guard.LEADER)).isFalse();
    }
}
