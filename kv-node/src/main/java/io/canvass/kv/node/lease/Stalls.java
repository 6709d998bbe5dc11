package io.canvass.kv.node.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides how long the leader delays expiries because of its own stalls. During a stall, renewals wait where the leader cannot see
 * them: on followers, in sockets, and in clients that wait for the previous answer.
 *
 * <p>The delay is longer than the stall, so no lease whose deadline falls into the stall expires during it. The delay stays in force
 * for a while afterwards, so that the waiting renewals reach the log first. Delays do not add up, so abandoned leases expire even if
 * every commit is slow. The caller supplies monotonic time. Thread-safe.
 */
final class Stalls {
    private static final long MIN_STALL_NANOS = Duration.ofMillis(250).toNanos();
    /** A backlog of renewals can need several entries, each as slow as the one that stalled. */
    private static final int BACKLOG_ENTRIES = 3;

    private static final long MAX_BACKLOG_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long MAX_RECOVERY_NANOS = Duration.ofSeconds(3).toNanos();
    /** Longer than any node waits before it sends a refused renewal again. */
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private record Delay(long nanos, long untilNanos) {}

    /** At most two for each check for expired leases during the last {@link #MAX_RECOVERY_NANOS}. */
    private final List<Delay> delays = new ArrayList<>();

    private boolean refusing;
    private long firstRefusalNanos;
    private long lastRefusalNanos;
    /** The longest series of refusals since the last call of {@link #delayNanos}. */
    private long refusedForNanos;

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

    /**
     * Returns how long ago a lease's deadline must be for the lease to expire now. Call it on every tick.
     *
     * @param stalledNanos how long the current stall has lasted; 0 if there is none
     */
    synchronized long delayNanos(long stalledNanos, long nowNanos) {
        add(stalledNanos, nowNanos);
        add(refusedForNanos, lastRefusalNanos);
        refusedForNanos = 0;
        delays.removeIf(delay -> delay.untilNanos() - nowNanos < 0);
        return delays.stream().mapToLong(Delay::nanos).max().orElse(0);
    }

    private void add(long stalledNanos, long atNanos) {
        if (stalledNanos >= MIN_STALL_NANOS) {
            long backlogNanos = Math.min(BACKLOG_ENTRIES * stalledNanos, MAX_BACKLOG_NANOS);
            delays.add(new Delay(stalledNanos + backlogNanos, atNanos + Math.min(stalledNanos, MAX_RECOVERY_NANOS)));
        }
    }
}
