package io.canvass.spring.lock;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Releases the leadership after the executors have paused, if the context stops without closing. Otherwise {@link Shutdown} does. */
final class Handover implements SmartLifecycle {
    private final Leadership leadership;
    private final ConfigurableApplicationContext context;
    private volatile boolean running;

    Handover(Leadership leadership, ConfigurableApplicationContext context) {
        this.leadership = leadership;
        this.context = context;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        if (!context.isClosed()) {
            leadership.handOver();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}
