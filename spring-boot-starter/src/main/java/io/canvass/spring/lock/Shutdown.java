package io.canvass.spring.lock;

import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.CustomizableThreadCreator;

/**
 * Orders the end of an application, so that no lock is released under a running job. Spring destroys the beans that use a client
 * before the client. This class then destroys the executors and schedulers, which wait for their jobs if they are set to. It waits
 * for the jobs that are still running with a lock or as the leader, and only then closes the client.
 */
final class Shutdown implements DestructionAwareBeanPostProcessor, DisposableBean, PriorityOrdered {
    /** The time for all jobs that no executor has waited for. */
    private static final Duration WAIT = Duration.ofSeconds(10);

    private static final Duration MIN_CLIENT_WAIT = Duration.ofSeconds(2);
    private static final long POLL_MILLIS = 10;

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    /** The newest first, as Spring destroys them. */
    private final Deque<Map.Entry<String, Object>> executors = new ConcurrentLinkedDeque<>();
    private final List<Runnable> afterJobs = new CopyOnWriteArrayList<>();
    // Used only by the thread that closes the context.
    private boolean begun;
    private long endNanos;

    Shutdown(ConfigurableApplicationContext context) {
        this.context = context;
        this.beans = context.getBeanFactory();
    }

    /** Adds a step that runs after the executors are destroyed, and before a client is closed. */
    void afterJobs(Runnable step) {
        afterJobs.add(step);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if ((bean instanceof Executor || bean instanceof TaskScheduler) && isSingleton(name)) {
            executors.addFirst(Map.entry(name, bean));
        }
        return bean;
    }

    private boolean isSingleton(String name) {
        return beans.containsBeanDefinition(name) && beans.getBeanDefinition(name).isSingleton();
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof CanvassClient;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        if (bean instanceof CanvassClient client && context.isClosed() && isSingleton(name)) {
            endJobs();
            // An application shares a client with other contexts by giving its bean no destroy method.
            if (!"".equals(beans.getBeanDefinition(name).getDestroyMethodName())) {
                client.shutdown(Duration.ofNanos(Math.max(endNanos - System.nanoTime(), MIN_CLIENT_WAIT.toNanos())));
            }
        }
    }

    /** For a client that this context does not destroy. */
    @Override
    public void destroy() {
        endJobs();
    }

    private void endJobs() {
        if (begun) {
            return;
        }
        begun = true;
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            executors.forEach(executor -> registry.destroySingleton(executor.getKey()));
        }
        endNanos = System.nanoTime() + WAIT.toNanos();
        afterJobs.forEach(Runnable::run);
    }

    /** Whether the thread may belong to one of the application's executors. Their idle threads end when they are destroyed. */
    boolean runsJobs(Thread thread) {
        return isInJob(thread) || executors.stream().map(Map.Entry::getValue).anyMatch(executor ->
                executor instanceof CustomizableThreadCreator named
                        ? thread.getName().startsWith(named.getThreadNamePrefix())
                        : executor instanceof ExecutorService service && service.isShutdown() && !service.isTerminated());
    }

    /** Spring also runs scheduled and asynchronous methods on executors that are not beans. */
    private static boolean isInJob(Thread thread) {
        return Stream.of(thread.getStackTrace()).map(StackTraceElement::getClassName).anyMatch(name ->
                name.startsWith("org.springframework.scheduling.") || name.startsWith("org.springframework.aop.interceptor.AsyncExecution"));
    }

    /**
     * Waits until no other thread among the keys is both alive and busy. Returns false if the time is over first.
     *
     * @param threads a synchronized map
     */
    boolean awaitEnd(Map<Thread, ?> threads, Predicate<Thread> busy) {
        boolean interrupted = false;
        try {
            while (isRunning(threads, busy)) {
                if (endNanos - System.nanoTime() <= 0) {
                    return false;
                }
                try {
                    Thread.sleep(POLL_MILLIS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean isRunning(Map<Thread, ?> threads, Predicate<Thread> busy) {
        synchronized (threads) {
            return threads.keySet().stream().anyMatch(thread -> !thread.equals(Thread.currentThread()) && thread.isAlive() && busy.test(thread));
        }
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
