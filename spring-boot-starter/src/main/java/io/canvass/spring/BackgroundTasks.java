package io.canvass.spring;

import java.util.List;

import org.springframework.context.SmartLifecycle;

/** Runs each task on its own thread, and interrupts it when the application context stops. Internal to the starter. */
public final class BackgroundTasks implements SmartLifecycle {
    private static final long STOP_MILLIS = 15_000;

    private final String name;
    private final List<? extends Runnable> tasks;
    private volatile List<Thread> threads = List.of();

    public BackgroundTasks(String name, List<? extends Runnable> tasks) {
        this.name = name;
        this.tasks = tasks;
    }

    @Override
    public void start() {
        threads = tasks.stream().map(task -> new Thread(task, name)).toList();
        for (Thread thread : threads) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public void stop() {
        threads.forEach(Thread::interrupt);
        try {
            for (Thread thread : threads) {
                thread.join(STOP_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads = List.of();
    }

    @Override
    public boolean isRunning() {
        return !threads.isEmpty();
    }
}
