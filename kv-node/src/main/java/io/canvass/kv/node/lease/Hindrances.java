package io.canvass.kv.node.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Measures hindrances: periods in which holders could not renew their leases. Leases must not run out meanwhile. Their
 * renewals then wait where the leader cannot see them: on followers, in sockets, before a TLS handshake, and in the
 * clients.
 *
 * <ul>
 *   <li>A short hindrance delays all expiries by more than its length. The delay stays in force for a while afterwards,
 *       so that the waiting renewals arrive first. Delays do not add up, so abandoned leases expire even if every commit
 *       is slow.
 *   <li>A hindrance of more than {@value #OUTAGE_TIMEOUTS} election timeouts is an outage. Holders back off during it,
 *       and so need the {@linkplain LeaseClock#grace grace} afterwards.
 * </ul>
 *
 * <p>The caller supplies monotonic time. Thread-safe.
 */
final class Hindrances {
    /** A shorter hindrance does not count. */
    static final long LEAST_NANOS = Duration.ofMillis(250).toNanos();

    /** An ordinary failover takes less, even with a split vote. */
    private static final int OUTAGE_TIMEOUTS = 5;

    /** A backlog of renewals can need this many log entries, each as slow as the one that stalled. */
    private static final int BACKLOG_ENTRIES = 3;

    private static final long MAX_BACKLOG_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long MAX_RECOVERY_NANOS = Duration.ofSeconds(3).toNanos();
    /** Longer than any node waits before it sends a refused renewal again. */
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private record Delay(long nanos, long untilNanos) {}

    /**
     * @param delayNanos how long ago a lease's deadline must be for the lease to expire now
     * @param outageEndNanos the last moment of an outage under this leader
     */
    record Verdict(long delayNanos, OptionalLong outageEndNanos) {}

    /** Each check for expired leases adds at most three delays. Each stays for at most {@link #MAX_RECOVERY_NANOS}. */
    private final List<Delay> delays = new ArrayList<>();

    /** When this node last knew a leader that could renew leases; empty if it has known none since its start. */
    private OptionalLong servedNanos = OptionalLong.empty();

    private OptionalLong outageEndNanos = OptionalLong.empty();
    private boolean refusing;
    private long firstRefusalNanos;
    private long lastRefusalNanos;
    /** The longest series of refusals since the last verdict. */
    private long refusedForNanos;
    /** The longest wait of a new connection at any node, since the last verdict. */
    private long doorNanos;

    /** Records that a renewal was not replicated, as during a leadership transfer or under overload. */
    synchronized void renewalFailed(long nowNanos) {
        if (!refusing || nowNanos - lastRefusalNanos > MAX_RECOVERY_NANOS) {
            firstRefusalNanos = nowNanos;
        }
        refusing = true;
        lastRefusalNanos = nowNanos;
        refusedForNanos = Math.max(refusedForNanos, nowNanos - firstRefusalNanos + RETRY_NANOS);
    }

    synchronized void renewalApplied() {
        refusing = false;
    }

    /** Records for how long a new connection has been waiting for some node. */
    synchronized void waitsAtDoor(long nanos) {
        doorNanos = Math.max(doorNanos, nanos);
    }

    /** Records a time at which the cluster had a leader. */
    synchronized void served(long atNanos) {
        servedNanos = OptionalLong.of(atNanos);
    }

    /** Call it when this node becomes the leader. Returns whether that ends an outage. */
    synchronized boolean lead(long timeoutNanos, long nowNanos) {
        outageEndNanos = OptionalLong.empty();
        return servedNanos.isEmpty() || isOutage(nowNanos - servedNanos.getAsLong(), timeoutNanos);
    }

    /**
     * Call it on every tick.
     *
     * @param stalledNanos for how long the leader has served nobody; 0 if it serves
     * @param unreachedNanos for how long one follower or one read has been waiting for the leader. That is no outage,
     *     because the other requests are served
     */
    synchronized Verdict judge(long stalledNanos, long unreachedNanos, long timeoutNanos, long nowNanos) {
        if (isOutage(Math.max(doorNanos, Math.max(stalledNanos, refusedForNanos)), timeoutNanos)) {
            outageEndNanos = OptionalLong.of(nowNanos);
        }
        delay(Math.max(stalledNanos, unreachedNanos), nowNanos);
        delay(refusedForNanos, lastRefusalNanos);
        // Any client can keep connections waiting indefinitely, so a long wait earns only the limited grace.
        delay(isOutage(doorNanos, timeoutNanos) ? 0 : doorNanos, nowNanos);
        refusedForNanos = 0;
        doorNanos = 0;
        delays.removeIf(delay -> delay.untilNanos() - nowNanos < 0);
        return new Verdict(delays.stream().mapToLong(Delay::nanos).max().orElse(0), outageEndNanos);
    }

    private static boolean isOutage(long nanos, long timeoutNanos) {
        return nanos > OUTAGE_TIMEOUTS * timeoutNanos;
    }

    private void delay(long hinderedNanos, long atNanos) {
        if (hinderedNanos >= LEAST_NANOS) {
            long backlogNanos = Math.min(BACKLOG_ENTRIES * hinderedNanos, MAX_BACKLOG_NANOS);
            delays.add(new Delay(hinderedNanos + backlogNanos, atNanos + Math.min(hinderedNanos, MAX_RECOVERY_NANOS)));
        }
    }
}
