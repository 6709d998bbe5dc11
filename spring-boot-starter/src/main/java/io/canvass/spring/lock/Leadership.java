package io.canvass.spring.lock;

import java.time.temporal.ChronoUnit;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;

import io.canvass.client.CanvassLock;
import io.canvass.client.HeldLock;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** This instance's candidacy in an election. It publishes Spring Integration's {@link OnGrantedEvent} and {@link OnRevokedEvent}. Thread-safe. */
public final class Leadership implements Context {
    private static final Log LOG = LogFactory.getLog(Leadership.class);
    private static final long RETRY_MILLIS = 1000;

    private final CanvassLock election;
    private final String role;
    private final ApplicationEventPublisher events;
    private volatile @Nullable Term term;

    private record Term(HeldLock held, CountDownLatch end) {}

    Leadership(CanvassLock election, String role, ApplicationEventPublisher events) {
        this.election = election;
        this.role = role;
        this.events = events;
    }

    /** Returns false as soon as leadership may have been lost, even before {@link OnRevokedEvent} is published. */
    @Override
    public boolean isLeader() {
        return token().isPresent();
    }

    /** The fencing token; empty unless this instance is the leader. */
    public OptionalLong token() {
        Term current = term;
        return current != null && current.held().isHeld() ? OptionalLong.of(current.held().token()) : OptionalLong.empty();
    }

    /** Gives up leadership, and joins the end of the queue. */
    @Override
    public void yield() {
        Term current = term;
        if (current != null) {
            current.end().countDown();
        }
    }

    @Override
    public String getRole() {
        return role;
    }

    /** Runs for election until the thread is interrupted. */
    void campaign() {
        try {
            while (true) {
                try {
                    lead(election.acquire(ChronoUnit.FOREVER.getDuration()).orElseThrow());
                } catch (RuntimeException e) {
                    Thread.sleep(RETRY_MILLIS);
                    LOG.warn("The leader election for role \"" + role + "\" or one of its listeners failed, trying again", e);
                }
            }
        } catch (InterruptedException e) {
            // The application is stopping.
        }
    }

    private void lead(HeldLock held) throws InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        held.onLost(end::countDown);
        term = new Term(held, end);
        try {
            events.publishEvent(new OnGrantedEvent(this, this, role));
            end.await();
        } finally {
            term = null;
            try {
                // Publish before releasing, so that the listeners stop their work before the next leader starts.
                events.publishEvent(new OnRevokedEvent(this, this, role));
            } catch (RuntimeException e) {
                // A listener's exception must not replace the InterruptedException that ends the campaign.
                LOG.error("An OnRevokedEvent listener failed when this application's leadership of role \"" + role
                        + "\" ended", e);
            } finally {
                Releases.release(role, held::close);
            }
        }
    }
}
