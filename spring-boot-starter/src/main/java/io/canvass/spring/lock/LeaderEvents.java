package io.canvass.spring.lock;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/**
 * Publishes the events of one term as the leader. Each event has a thread of its own, so that no listener can keep the others
 * from learning that the term has ended.
 */
final class LeaderEvents {
    private static final Log LOG = LogFactory.getLog(Leadership.class);
    private static final long PATIENCE_MILLIS = 100;

    private final ApplicationEventPublisher publisher;
    private final Leadership leadership;
    private final Thread granting;
    private volatile boolean revoking;
    private volatile boolean failed;

    /** @param endTerm runs if a listener of {@link OnGrantedEvent} throws */
    LeaderEvents(ApplicationEventPublisher publisher, Leadership leadership, Runnable endTerm) {
        this.publisher = publisher;
        this.leadership = leadership;
        this.granting = thread(() -> {
            try {
                publisher.publishEvent(new OnGrantedEvent(leadership, leadership, leadership.getRole()));
            } catch (RuntimeException | Error e) {
                // During the revocation, the cause is usually the interrupt.
                if (!revoking) {
                    failed = true;
                    report(OnGrantedEvent.class, e);
                    endTerm.run();
                }
            }
        });
    }

    private static Thread thread(Runnable task) {
        Thread thread = new Thread(task, "canvass-leader-events");
        thread.setDaemon(true);
        return thread;
    }

    void grant() {
        granting.start();
    }

    boolean hasFailed() {
        return failed;
    }

    /** Returns when all listeners of both events have returned. An interrupt is passed on to them, and sets this thread's flag. */
    void revoke() {
        revoking = true;
        boolean interrupted = Thread.interrupted();
        interrupted |= join(granting, PATIENCE_MILLIS);
        granting.interrupt();
        interrupted |= join(granting, PATIENCE_MILLIS);
        if (granting.isAlive()) {
            // The listener may be waiting for this event. The listeners after it have yet to get the grant, so the event is repeated.
            interrupted |= publishRevoked();
            interrupted |= awaitEnd(granting);
        }
        interrupted |= publishRevoked();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean publishRevoked() {
        Thread thread = thread(() -> {
            OnRevokedEvent event = new OnRevokedEvent(leadership, leadership, leadership.getRole());
            try {
                publisher.publishEvent(event);
            } catch (RuntimeException | Error e) {
                report(OnRevokedEvent.class, e);
                repeatForAll(event);
            }
        });
        thread.start();
        return awaitEnd(thread);
    }

    /** Spring stops at the first listener that throws, and the later ones would go on with the leader's work. */
    private void repeatForAll(ApplicationEvent event) {
        if (publisher instanceof AbstractApplicationContext context) {
            SimpleApplicationEventMulticaster all = new SimpleApplicationEventMulticaster();
            context.getApplicationListeners().forEach(all::addApplicationListener);
            all.setErrorHandler(e -> report(OnRevokedEvent.class, e));
            all.multicastEvent(event);
        }
    }

    private void report(Class<?> event, Throwable failure) {
        LOG.error("An " + event.getSimpleName() + " listener for role \"" + leadership.getRole() + "\" failed", failure);
    }

    /** Returns whether the current thread was interrupted. */
    private static boolean awaitEnd(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            interrupted |= join(thread, 0);
        }
        return interrupted;
    }

    private static boolean join(Thread thread, long millis) {
        try {
            thread.join(millis);
            return false;
        } catch (InterruptedException e) {
            thread.interrupt();
            return true;
        }
    }
}
