package io.canvass.spring.trials;

import java.time.Duration;
import java.time.Instant;
import java.util.ConcurrentModificationException;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.canvass.client.CanvassException;
import io.canvass.client.HeldLock;
import io.canvass.spring.CanvassAutoConfiguration;
import io.canvass.spring.lock.CanvassLockRegistry;
import io.canvass.spring.lock.FencedLock;
import io.canvass.spring.lock.Leadership;
import io.canvass.spring.lock.LockAutoConfiguration;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The application of {@link LocksTrial}. It runs jobs under a lock, as the leader and under ShedLock, and reports on each. */
@EnableScheduling
@ImportAutoConfiguration({
    TaskExecutionAutoConfiguration.class, TaskSchedulingAutoConfiguration.class, CanvassAutoConfiguration.class, LockAutoConfiguration.class
})
class JobsApplication {
    static final Duration TTL = Duration.ofSeconds(3);
    /** The time that a holder has to stop. */
    static final Duration NOTICE = TTL.dividedBy(5);
    static final String UNEXPECTED = "UNEXPECTED ";

    private static final long TICK_MILLIS = 40;
    private static final long STALL_MILLIS = 200;
    private static final long AFTER_CLOSE_MILLIS = 350;

    record Output(Consumer<String> lines) {}

    private final Executor executor;
    private final CanvassLockRegistry locks;
    private final Leadership leadership;
    private final LockProvider shedLock;
    private final Output output;
    private final String name;
    private final Random random;
    /** Two jobs wait for the lock at a time, so that they queue locally. */
    private final Semaphore lockJobs = new Semaphore(2);
    private final Semaphore shedLockJobs = new Semaphore(1);
    private volatile long closedNanos;

    JobsApplication(
            @Qualifier("applicationTaskExecutor") Executor executor,
            CanvassLockRegistry locks,
            Leadership leadership,
            LockProvider shedLock,
            Output output,
            Environment environment) {
        this.executor = executor;
        this.locks = locks;
        this.leadership = leadership;
        this.shedLock = shedLock;
        this.output = output;
        this.name = environment.getRequiredProperty("trial.name");
        this.random = new Random(environment.getRequiredProperty("trial.seed", Long.class));
    }

    public static void main(String[] args) {
        start(System.out::println, args).registerShutdownHook();
        System.out.println("STARTED");
    }

    static ConfigurableApplicationContext start(Consumer<String> lines, String... arguments) {
        return new SpringApplicationBuilder(JobsApplication.class)
                .registerShutdownHook(false)
                .initializers(context -> context.getBeanFactory().registerSingleton("output", new Output(lines)))
                .properties("spring.main.banner-mode=off", "logging.level.root=warn", "spring.docker.compose.enabled=false", "canvass.timeout=5s")
                .properties("canvass.lock.prefix=locks-trial/", "canvass.lock.ttl=" + TTL, "canvass.leader.role=leader")
                .run(arguments);
    }

    @EventListener(ContextClosedEvent.class)
    void closing() {
        closedNanos = System.nanoTime();
    }

    @Scheduled(fixedDelay = 200)
    void submit() {
        submit(lockJobs, this::underLock);
        submit(shedLockJobs, this::underShedLock);
    }

    private void submit(Semaphore slots, Callable<Boolean> job) {
        if (closedNanos != 0 || !slots.tryAcquire()) {
            return;
        }
        try {
            executor.execute(() -> {
                try {
                    job.call();
                } catch (CanvassException | ConcurrentModificationException e) {
                    // The store was unreachable, or the lock was lost.
                } catch (Exception e) {
                    output.lines().accept(UNEXPECTED + e);
                } finally {
                    slots.release();
                }
            });
        } catch (RejectedExecutionException e) {
            // The application is closing.
        }
    }

    private boolean underLock() throws InterruptedException {
        FencedLock lock = locks.obtain("/jobs/billing");
        if (!lock.tryLock(random.nextInt(100, 4000), TimeUnit.MILLISECONDS)) {
            return false;
        }
        try {
            HeldLock held = lock.held();
            AtomicLong told = new AtomicLong();
            held.onLost(() -> told.set(System.nanoTime()));
            work("lock", held.token(), held::isHeld, told, random.nextInt(3) == 0 ? TTL : Duration.ofMillis(random.nextInt(300)));
            return true;
        } finally {
            lock.unlock();
        }
    }

    @Scheduled(fixedDelay = 50)
    void asLeader() throws InterruptedException {
        OptionalLong token = leadership.token();
        AtomicLong told = new AtomicLong();
        BooleanSupplier leads = () -> {
            boolean still = leadership.token().equals(token);
            if (!still) {
                told.compareAndSet(0, System.nanoTime());
            }
            return still;
        };
        if (token.isPresent()) {
            work("leader", token.getAsLong(), leads, told, Duration.ofMillis(random.nextInt(500, 1500)));
        }
    }

    private boolean underShedLock() throws InterruptedException {
        Thread.sleep(random.nextInt(600));
        long sureUntilNanos = System.nanoTime() + TTL.minus(NOTICE).toNanos();
        SimpleLock lock = shedLock.lock(new LockConfiguration(Instant.now(), "report", TTL, Duration.ZERO)).orElse(null);
        if (lock == null) {
            return false;
        }
        try {
            // ShedLock tells nobody: a job knows its deadline.
            work("shedlock", 0, () -> sureUntilNanos - System.nanoTime() > 0, new AtomicLong(sureUntilNanos), Duration.ofMillis(300));
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** A job goes on for a while after a loss, so that it overlaps with the next one, and after the shutdown has begun. */
    private void work(String guard, long token, BooleanSupplier held, AtomicLong told, Duration length) throws InterruptedException {
        long begin = System.nanoTime();
        if (!held.getAsBoolean()) {
            return;
        }
        long sure = begin;
        long alive = begin;
        boolean stalled = false;
        boolean closing = false;
        boolean more = true;
        while (more) {
            Thread.sleep(TICK_MILLIS);
            // The time comes first, so that a pause cannot make a job claim its lock for longer than it had it.
            long now = System.nanoTime();
            long closed = closedNanos;
            closing |= closed != 0 && sure == alive;
            stalled |= now - alive > TimeUnit.MILLISECONDS.toNanos(STALL_MILLIS);
            sure = sure == alive && held.getAsBoolean() ? now : sure;
            alive = now;
            output.lines().accept(new JobRecord(guard, name, token, begin, sure, alive, told.get(), stalled, closing).line());
            if (closed != 0) {
                more = now - closed < TimeUnit.MILLISECONDS.toNanos(AFTER_CLOSE_MILLIS);
            } else {
                more = sure == now ? now - begin < length.toNanos() : now - sure < TTL.toNanos();
            }
        }
    }
}
