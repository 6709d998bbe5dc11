package io.canvass.kv.startup;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps {@link StartingHttp} open until the real server is about to bind the port. Its first answer ends a supervisor's startup
 * probe, so the stricter liveness probe applies to all the rest of the start.
 */
final class PortHandover implements SmartLifecycle, AutoCloseable {
    private final ApplicationEventPublisher events;
    private final AtomicReference<List<StartingHttp>> held = new AtomicReference<>(List.of());

    PortHandover(ApplicationEventPublisher events) {
        this.events = events;
    }

    /** Called at most once. */
    void hold(List<StartingHttp> temporary) {
        held.set(List.copyOf(temporary));
    }

    @Override
    public void start() {
        if (!held.get().isEmpty()) {
            // Spring Boot would report the node as broken until the end of the start.
            AvailabilityChangeEvent.publish(events, this, LivenessState.CORRECT);
            close();
        }
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
        return false;
    }

    @Override
    public int getPhase() {
        return WebServerApplicationContext.START_STOP_LIFECYCLE_PHASE - 1;
    }

    /** Also called if the start fails. */
    @Override
    public void close() {
        held.getAndSet(List.of()).forEach(StartingHttp::close);
    }
}
