package io.canvass.spring.internal;

import java.util.List;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Runs each task on its own thread, restarts it if it throws, and interrupts it when the application context stops.
 * A {@link TrialStart} runs none, because the tasks follow the store, report to it or run for election.
 */
public final class BackgroundTasks implements SmartLifecycle {
    private static final long STOP_MILLIS = 15_000;
    private static final long RESTART_MILLIS = 1000;
    private static final Log LOG = LogFactory.getLog(BackgroundTasks.class);

    private final String name;
    private final List<? extends Runnable> tasks;
    private volatile List<Thread> threads = List.of();

    public BackgroundTasks(String name, List<? extends Runnable> tasks) {
        this.name = name;
        this.tasks = tasks;
    }

    @Override
    public void start() {
        if (TrialStart.current().isPresent()) {
            return;
        }
        threads = tasks.stream().map(task -> new Thread(() -> keepRunning(task), name)).toList();
        for (Thread thread : threads) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void keepRunning(Runnable task) {
        // The task's exception may have replaced an InterruptedException, so the interrupt alone does not show a stop.
        while (threads.contains(Thread.currentThread())) {
            try {
                task.run();
                return;
            } catch (RuntimeException | Error e) {
                LOG.error("The background task " + name + " failed, starting it again", e);
            }
            try {
                Thread.sleep(RESTART_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    @Override
    public void stop() {
        List<Thread> stopping = threads;
        threads = List.of();
        stopping.forEach(Thread::interrupt);
        try {
            for (Thread thread : stopping) {
                thread.join(STOP_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return !threads.isEmpty();
    }
}
