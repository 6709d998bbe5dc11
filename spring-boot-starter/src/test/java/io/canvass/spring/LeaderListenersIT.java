package io.canvass.spring;

import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.spring.lock.Leadership;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

import static org.assertj.core.api.Assertions.assertThat;

/** A listener that blocks or throws must not keep the others from learning about the leadership. */
@CanvassTest
@Timeout(120)
@Tag("full")
class LeaderListenersIT {
    private final String role = UUID.randomUUID().toString();

    static class Recorder {
        final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

        @EventListener
        @Order(2)
        void record(AbstractLeaderEvent event) {
            seen.add(event instanceof OnGrantedEvent ? "granted" : "revoked");
        }
    }

    private ConfigurableApplicationContext start(Class<?> listener) {
        return Applications.start(
                listener, "canvass.leader.role=" + role, "canvass.lock.ttl=5m", "logging.level.io.canvass.spring.lock=off");
    }

    private static void expect(ConfigurableApplicationContext app, String... events) throws InterruptedException {
        for (String event : events) {
            assertThat(app.getBean(Recorder.class).seen.poll(30, TimeUnit.SECONDS)).isEqualTo(event);
        }
    }

    static class FailsOnce extends Recorder {
        private final AtomicBoolean failed = new AtomicBoolean();

        @EventListener(OnGrantedEvent.class)
        @Order(1)
        void fail() {
            if (!failed.getAndSet(true)) {
                throw new NoClassDefFoundError("injected");
            }
        }
    }

    @Test
    void anErrorEndsOnlyTheTerm() throws InterruptedException {
        try (var app = start(FailsOnce.class)) {
            expect(app, "revoked", "granted");
        }
    }

    static class FailsToStop extends Recorder {
        @EventListener(OnRevokedEvent.class)
        @Order(1)
        void fail() {
            throw new NoClassDefFoundError("injected");
        }
    }

    @Test
    void theListenersAfterOneThatThrowsLearnOfTheRevocation() throws InterruptedException {
        try (var app = start(FailsToStop.class)) {
            expect(app, "granted");
            app.getBean(Leadership.class).yield();
            expect(app, "revoked", "granted");
        }
    }

    static class WorksUntilRevoked extends Recorder {
        private final Semaphore stop = new Semaphore(0);
        private final AtomicBoolean worked = new AtomicBoolean();

        @EventListener
        @Order(1)
        void work(OnGrantedEvent event) {
            if (!worked.getAndSet(true)) {
                seen.add("working");
                stop.acquireUninterruptibly();
                Thread.interrupted();
                seen.add(CanvassServer.shared().client().election(event.getRole()).holder().isPresent() ? "stopped in time" : "too late");
            }
        }

        @EventListener(OnRevokedEvent.class)
        @Order(3)
        void stop() {
            stop.release();
        }
    }

    @Test
    void aListenerThatBlocksLearnsOfTheRevocationAndTheLastEventOfTheTermIsTheRevocation() throws InterruptedException {
        try (var app = start(WorksUntilRevoked.class)) {
            expect(app, "working");
            app.getBean(Leadership.class).yield();
            expect(app, "revoked", "stopped in time", "granted", "revoked", "granted");
        }
    }
}
