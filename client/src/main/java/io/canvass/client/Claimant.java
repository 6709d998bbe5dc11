package io.canvass.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The requests with which an {@link Acquisition} takes, renews and leaves a place in a queue. The store keeps the queue
 * of a {@link CanvassLock}, and that of a {@link Claim} consists of keys. It is a class, so that its methods are not public.
 */
abstract class Claimant {
    static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

    private static final Duration MIN_STALE = Duration.ofMillis(500);

    /** Returns a copy with an identity that no other acquisition has. */
    abstract Claimant newClaimant();

    /** Like {@link #newClaimant}, with an identity whose turn {@link #turns} can signal. */
    abstract Claimant newWaiter();

    abstract TurnSignals turns();

    abstract Duration ttl();

    /** The request that takes a place for {@link #placeTtl}. A node applies it at most once. */
    abstract Request join();

    /** The request that acquires the lock with its whole TTL, or gives it that TTL if this claimant holds it. */
    abstract Request claim();

    /** False if even an attempt without a wait must {@link #join} the queue first. */
    boolean canTryWithoutPlace() {
        return true;
    }

    /**
     * Reads the response to {@link #join} or {@link #claim}.
     *
     * @throws CanvassException if it gives no place
     */
    abstract Ticket ticket(Reply reply);

    /** The JSON fields that renew this place in a {@link Heartbeat}. */
    abstract Map<String, ?> renewal(String lease, long token);

    abstract Request release(long token);

    /** Whether the response to {@link #release} shows that it removed the place. */
    abstract boolean wasReleased(Reply reply);

    /** Gives up a place whose token may be unknown. Returns whether it removed one. */
    abstract CompletableFuture<Boolean> leaveQueue(Supplier<Duration> within);

    /** The TTL of a waiter's place, for which a crashed waiter can block the queue. */
    final Duration placeTtl() {
        return ttl().compareTo(DEFAULT_TTL) > 0 ? DEFAULT_TTL : ttl();
    }

    /** Whether a grant took so long that too little of its TTL is left to start the work. */
    final boolean isStale(long tookNanos) {
        return tookNanos > Math.max(ttl().toNanos() / 2, MIN_STALE.toNanos());
    }
}
