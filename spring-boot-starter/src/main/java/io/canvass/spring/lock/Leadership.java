package io.canvass.spring.lock;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.WeakHashMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;

import io.canvass.client.CanvassLock;
import io.canvass.client.DeniedException;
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
    private static final long MAX_NOTICE_MILLIS = 2000;

    private final CanvassLock election;
    private final String role;
    private final long noticeMillis;
    private final ApplicationEventPublisher publisher;
    /** The threads that have seen this instance as the leader. */
    private final Map<Thread, Boolean> askers = Collections.synchronizedMap(new WeakHashMap<>());
    /** The lock of the last term, while the application stops. */
    private final AtomicReference<@Nullable HeldLock> retired = new AtomicReference<>();
    private volatile boolean handedOver;
    /** The lock, while this instance leads. */
    private volatile @Nullable HeldLock term;
    /** The lock's events for the leading thread. Present also during a suspension. */
    private volatile Optional<BlockingQueue<Turn>> currentTurns = Optional.empty();
    private volatile Optional<String> denial = Optional.empty();

    private enum Turn {
        SUSPENDED,
        RESUMED,
        ENDED
    }

    Leadership(CanvassLock election, Duration ttl, String role, ApplicationEventPublisher publisher) {
        this.election = election.ttl(ttl);
        this.noticeMillis = Math.min(ttl.toMillis() / 5, MAX_NOTICE_MILLIS);
        this.role = role;
        this.publisher = publisher;
    }

    /** Returns false as soon as leadership may have been lost, even before {@link OnRevokedEvent} is published. */
    @Override
    public boolean isLeader() {
        return token().isPresent();
    }

    /** The fencing token; empty unless this instance is the leader. */
    public OptionalLong token() {
        HeldLock current = term;
        if (current == null || !current.isHeld()) {
            return OptionalLong.empty();
        }
        askers.put(Thread.currentThread(), true);
        // A shutdown that began in between may have missed this thread.
        return term == null ? OptionalLong.empty() : OptionalLong.of(current.token());
    }

    /** Gives up leadership, and joins the end of the queue. */
    @Override
    public void yield() {
        currentTurns.ifPresent(turns -> turns.add(Turn.ENDED));
    }

    @Override
    public String getRole() {
        return role;
    }

    /** Runs for election until the thread is interrupted. It then leaves its lock to {@link #handOver} or {@link #finish}. */
    void campaign() {
        handedOver = false;
        try {
            while (true) {
                try {
                    // A call that waits in the queue would not show that a denial has ended.
                    Duration wait = denial.isPresent() ? Duration.ZERO : ChronoUnit.FOREVER.getDuration();
                    Optional<HeldLock> held = election.acquire(wait);
                    denial = Optional.empty();
                    if (held.isPresent()) {
                        lead(held.get());
                    }
                } catch (DeniedException e) {
                    denied(e);
                    Thread.sleep(RETRY_MILLIS);
                } catch (RuntimeException e) {
                    Thread.sleep(RETRY_MILLIS);
                    LOG.warn("The leader election for role \"" + role + "\" failed, trying again", e);
                }
            }
        } catch (InterruptedException e) {
            // The application is stopping.
        }
    }

    private void denied(DeniedException reason) {
        String text = "This instance may not run for the role \"" + role + "\". Check canvass.lock.prefix and the"
                + " token's rights. " + reason.getMessage();
        if (denial.isEmpty()) {
            LOG.warn(text);
        }
        denial = Optional.of(text);
    }

    Optional<String> denial() {
        return denial;
    }

    /** Leads until the lock is lost or given up. A suspension ends a term, and the next one has the same token. */
    private void lead(HeldLock held) throws InterruptedException {
        BlockingQueue<Turn> turns = new LinkedBlockingQueue<>();
        currentTurns = Optional.of(turns);
        held.onSuspension(() -> turns.add(Turn.SUSPENDED), () -> turns.add(Turn.RESUMED));
        held.onLost(() -> turns.add(Turn.ENDED));
        boolean lost;
        boolean failed = false;
        Turn turn;
        do {
            LeaderEvents events = new LeaderEvents(publisher, this, () -> turns.add(Turn.ENDED));
            term = held;
            events.grant();
            turn = next(turns);
            term = null;
            lost = !held.isHeld();
            // The listeners stop their work before the next leader starts.
            events.revoke();
            failed |= events.hasFailed();
        } while (turn == Turn.SUSPENDED && awaitResumption(held, turns));
        currentTurns = Optional.empty();
        if (Thread.interrupted()) {
            retired.set(held);
            if (handedOver) {
                // The listeners took longer than the context's stop.
                handOver();
            }
            throw new InterruptedException();
        }
        try {
            if (lost) {
                // A job that asked isLeader() just before needs time to notice.
                Thread.sleep(noticeMillis);
            }
        } finally {
            Releases.release(role, held::close);
        }
        if (failed) {
            Thread.sleep(RETRY_MILLIS);
        }
    }

    /**
     * Slow listeners can make the queued events stale: the lock may have been suspended again, or lost, or given up.
     */
    private static boolean awaitResumption(HeldLock held, BlockingQueue<Turn> turns) {
        for (Turn turn = next(turns); turn != Turn.ENDED; turn = next(turns)) {
            if (turn == Turn.RESUMED && turns.isEmpty() && held.isHeld()) {
                return true;
            }
        }
        return false;
    }

    /** An interrupt ends the leadership, and stays set. */
    private static Turn next(BlockingQueue<Turn> turns) {
        try {
            return turns.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Turn.ENDED;
        }
    }

    /** Lets the next leader begin, after the campaign has ended. */
    void handOver() {
        handedOver = true;
        HeldLock held = retired.getAndSet(null);
        if (held != null) {
            Releases.release(role, held::close);
        }
    }

    /** Like {@link #handOver}, but first waits for the jobs that have seen this instance as the leader. */
    void finish(Shutdown shutdown) {
        HeldLock held = retired.get();
        if (held == null || shutdown.awaitEnd(askers, shutdown::runsJobs)) {
            handOver();
        } else {
            held.letExpire();
            LOG.warn("The application is stopping, but a job of the leader for role \"" + role
                    + "\" is still running. The leadership will expire after canvass.lock.ttl.");
        }
    }
}
