package io.canvass.kv.node.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.canvass.kv.store.LeaseChange;
import io.canvass.kv.store.LeaseOwners;
import io.canvass.kv.store.RequestLock;
import io.canvass.kv.store.RequestLock.Held;
import io.canvass.proto.kv.v1.DueLease;
import io.canvass.proto.kv.v1.IdleLease;
import io.canvass.proto.kv.v1.LeaseCheckpoint;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.RenewResponse;

/**
 * Tracks lease deadlines on the leader's monotonic clock. Every node maintains a lease clock, but only the leader proposes
 * expiries. The state machine rechecks the epoch and the renewal count, so a stale proposal has no effect.
 *
 * <ul>
 *   <li>A new leader keeps the deadlines that a {@link #checkpoint} has recorded. It gives every other lease its full
 *       TTL plus one election timeout.
 *   <li>After an outage, holders need time to find the cluster again, so {@link #grace} lets no lease end for a minute.
 *   <li>A TTL runs from the time the leader received the last renewal or, if that time is unknown, from the time the
 *       renewal was applied.
 *   <li>{@link #renew} restarts a TTL without an entry, unless an expiry or checkpoint that could end the lease may
 *       be in the log.
 *   <li>A lease therefore never expires early. Under a stable leader, it expires late by at most one tick plus the time
 *       to commit the expiry and a logged renewal.
 * </ul>
 *
 * <p>The caller supplies monotonic time in nanoseconds, with any origin. Thread-safe.
 */
public final class LeaseClock {
    /** A lease with a shorter TTL gets a checkpoint only to record its grace. */
    private static final long LONG_TTL_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** A long lease is idle after this time plus a fraction of its TTL. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final int IDLE_FRACTION = 8;
    /** Added to a recorded deadline, because the lease time runs on for a few seconds after a leader has failed. */
    private static final long MARGIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** The most that a new leader adds to a long TTL, however long its election timeout is. */
    private static final long MAX_ADDED_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long holders have after an outage. No lease gains more than this between two renewals. */
    static final long GRACE_NANOS = TimeUnit.MINUTES.toNanos(1);

    enum Phase {
        LIVE,
        /** An expiry or checkpoint with the current renewal count may be in the log. Only an entry can cancel it. */
        CONTESTED,
        /** Like {@link #CONTESTED}, but the deadline includes a grace, which the next renewal ends. */
        GRACED,
        /** Like {@link #GRACED}, but the lease was due when it got the grace. */
        SPARED,
        ENDING;

        boolean hasGrace() {
            return this == GRACED || this == SPARED;
        }
    }

    /**
     * @param deadlineNanos meaningful only while this node is the leader
     * @param dueNanos when to propose the expiry: at the deadline, and again later if the lease still exists
     * @param idleNanos when to propose a checkpoint, if the lease needs one
     * @param recordedMillis the deadline in the lease's checkpoint, or 0
     */
    record Timed(
            long id, long ttlNanos, long renewals, String owner, Phase phase, long deadlineNanos, long dueNanos,
            long idleNanos, long recordedMillis) {
        Timed until(long nanos) {
            return new Timed(id, ttlNanos, renewals, owner, phase, nanos, nanos, idleNanos, recordedMillis);
        }

        Timed dueAgain(long nanos) {
            return new Timed(id, ttlNanos, renewals, owner, phase, deadlineNanos, nanos, idleNanos, recordedMillis);
        }

        /** Changes the phase, except that an ending lease stays ending, and a grace is not replaced by CONTESTED. */
        Timed in(Phase next) {
            return phase == Phase.ENDING || (phase.hasGrace() && next == Phase.CONTESTED)
                    ? this
                    : new Timed(
                            id, ttlNanos, renewals, owner, next, deadlineNanos, dueNanos, idleNanos, recordedMillis);
        }

        Timed idleAt(long nanos) {
            return new Timed(id, ttlNanos, renewals, owner, phase, deadlineNanos, dueNanos, nanos, recordedMillis);
        }

        Timed recorded(long millis) {
            return new Timed(id, ttlNanos, renewals, owner, phase, deadlineNanos, dueNanos, idleNanos, millis);
        }

        Timed renewedUntil(long nanos) {
            return until(nanos).idleAt(nanos - ttlNanos + idleAfterNanos());
        }

        /**
         * The time from a renewal to the checkpoint. A leader that fails in between prolongs the lease by up to this
         * time.
         */
        long idleAfterNanos() {
            return IDLE_NANOS + ttlNanos / IDLE_FRACTION;
        }

        boolean needsCheckpoint() {
            return (ttlNanos >= LONG_TTL_NANOS || phase.hasGrace()) && recordedMillis == 0
                    && phase != Phase.ENDING;
        }
    }

    private final RequestLock lock = new RequestLock();
    private final LeaseTable leases = new LeaseTable();
    private final LeaseTable.Order byDue = leases.byDue;
    private final LeaseTable.Order byIdle = leases.byIdle;

    private final CheckpointClock leaseTime = new CheckpointClock();
    /** The receive time of the latest renewal that is not yet applied, by lease. */
    private final TreeMap<Long, Long> received = new TreeMap<>();

    private long epoch;
    private volatile boolean leading;
    private long repeatNanos;
    /** Whether the last checkpoint had no space for all idle leases. */
    private boolean moreIdle;

    /** Forgets all leases after a snapshot is installed. The caller then reloads them with {@link #load}. */
    public void clear() {
        try (Held _ = lock.hold()) {
            leases.clear();
            received.clear();
        }
    }

    /** Adds a stored lease at startup or after a snapshot. Call it before applying further entries. */
    public void load(LeaseInfo lease, long nowNanos) {
        try (Held _ = lock.hold()) {
            long ttlNanos = TimeUnit.MILLISECONDS.toNanos(lease.getTtlMillis());
            // A former leader's clock can still be running, and has forgotten which expiries it proposed.
            Phase phase = lease.getEnding() ? Phase.ENDING : Phase.CONTESTED;
            leases.put(new Timed(lease.getId(), ttlNanos, lease.getRenewals(), lease.getOwner(), phase, 0, 0, 0, 0)
                    .recorded(lease.getDeadlineMillis())
                    .renewedUntil(lease.getEnding() ? nowNanos : nowNanos + ttlNanos));
        }
    }

    /**
     * Called when this node is the leader, and this clock has the changes of all earlier epochs.
     *
     * @param newEpoch the epoch in which proposals from {@link #due} are valid
     * @param electionTimeoutNanos added to a restarted TTL, and used as the retry interval for proposals
     */
    public void lead(long newEpoch, long nowNanos, long electionTimeoutNanos) {
        try (Held _ = lock.hold()) {
            epoch = newEpoch;
            leading = true;
            repeatNanos = electionTimeoutNanos;
            received.clear();
            leaseTime.lead(nowNanos);
            leases.replaceAll(lease -> inherited(lease, nowNanos));
        }
    }

    private Timed inherited(Timed lease, long nowNanos) {
        if (lease.phase() == Phase.ENDING) {
            return lease.until(nowNanos);
        }
        if (leaseTime.isValid(lease.recordedMillis())) {
            // An earlier leader's grace for a long lease is not recorded, and so does not pass on.
            Phase phase = lease.ttlNanos() < LONG_TTL_NANOS ? Phase.GRACED : Phase.CONTESTED;
            return lease.in(Phase.LIVE).in(phase).until(leaseTime.nanos(lease.recordedMillis()));
        }
        long addedNanos = lease.ttlNanos() >= LONG_TTL_NANOS ? Math.min(repeatNanos, MAX_ADDED_NANOS) : repeatNanos;
        // This leader may fail soon too, so the checkpoint is due at once. Leases with the oldest renewals come first.
        long idleNanos = lease.idleNanos() - lease.idleAfterNanos();
        return lease.in(Phase.LIVE).recorded(0).until(nowNanos + addedNanos + lease.ttlNanos()).idleAt(idleNanos);
    }

    /**
     * Postpones the deadlines of the next minute. Call it after {@link #lead}, if the cluster had no leader for a long
     * time. A crash loop cannot repeat the grace: a checkpoint records a short lease's grace, and a long lease's grace
     * always counts from its recorded deadline.
     */
    public void grace(long nowNanos) {
        try (Held _ = lock.hold()) {
            leases.replaceAll(lease -> graced(lease, Phase.GRACED, nowNanos));
        }
    }

    private static Timed graced(Timed lease, Phase phase, long nowNanos) {
        boolean soon = lease.deadlineNanos() - nowNanos < GRACE_NANOS;
        if (!soon || lease.phase() == Phase.ENDING || lease.phase().hasGrace()) {
            return lease;
        }
        long fromNanos = lease.deadlineNanos() - nowNanos < 0 ? lease.deadlineNanos() : nowNanos;
        return lease.in(phase).until(fromNanos + GRACE_NANOS).idleAt(nowNanos);
    }

    private static Timed spared(Timed lease, long outageEndNanos) {
        boolean renewedSince = lease.deadlineNanos() - lease.ttlNanos() - outageEndNanos > 0;
        return renewedSince ? lease : graced(lease, Phase.SPARED, outageEndNanos);
    }

    /** Called when this node loses leadership. */
    public void resign() {
        try (Held _ = lock.hold()) {
            leading = false;
            received.clear();
        }
    }

    /**
     * Restarts the TTLs of all these leases, or of none. The result binds only the leader of its epoch, which may have been replaced.
     *
     * @param owners whose leases the caller may renew
     */
    public RenewResponse renew(List<Long> ids, Predicate<String> owners, long nowNanos) {
        try (Held _ = lock.hold()) {
            List<Timed> found = new ArrayList<>(ids.size());
            for (long id : ids) {
                Timed known = leases.get(id);
                if (!leading || known == null || known.phase() != Phase.LIVE || !owners.test(known.owner())) {
                    return RenewResponse.getDefaultInstance();
                }
                found.add(known);
            }
            RenewResponse.Builder restarted = RenewResponse.newBuilder();
            for (Timed lease : found) {
                leases.put(lease.renewedUntil(later(lease.deadlineNanos(), nowNanos + lease.ttlNanos())));
                restarted.setEpoch(epoch).addRenewals(lease.renewals());
            }
            return restarted.build();
        }
    }

    /** The TTL of a lease that has this renewal count and one of these owners, and is not ending. Works on any node. */
    public OptionalLong ttlMillis(long id, long renewals, Predicate<String> owners) {
        try (Held _ = lock.hold()) {
            Timed known = leases.get(id);
            return known != null && known.renewals() == renewals && known.phase() != Phase.ENDING && owners.test(known.owner())
                    ? OptionalLong.of(TimeUnit.NANOSECONDS.toMillis(known.ttlNanos()))
                    : OptionalLong.empty();
        }
    }

    /**
     * Records that the leader is proposing a renewal. The request may still fail, so the deadline does not move. The
     * expiry is only postponed until the outcome is known.
     */
    public void received(long lease, long nowNanos) {
        try (Held _ = lock.hold()) {
            Timed known = leases.get(lease);
            if (!leading || known == null) {
                return;
            }
            received.put(lease, nowNanos);
            if (nowNanos - known.deadlineNanos() < 0) {
                leases.put(known.dueAgain(later(known.dueNanos(), nowNanos + known.ttlNanos())));
            }
        }
    }

    /**
     * Records that the renewal finished. If it succeeded, {@link #applied} has moved the deadline. Otherwise the old
     * deadline applies again.
     *
     * @param receivedNanos the time passed to {@link #received}
     */
    public void answered(long lease, long receivedNanos) {
        try (Held _ = lock.hold()) {
            received.remove(lease, receivedNanos);
            Timed known = leases.get(lease);
            if (known != null && known.dueNanos() != known.deadlineNanos()) {
                leases.put(known.until(known.deadlineNanos()));
            }
        }
    }

    /** Whether a renewal of one of these leases is {@link #received} and not yet applied or failed. */
    public boolean isRenewingAny(List<Long> ids) {
        try (Held _ = lock.hold()) {
            return ids.stream().anyMatch(received::containsKey);
        }
    }

    /** Updates the deadlines after a batch is applied. */
    public void applied(List<LeaseChange> changes, long nowNanos) {
        // Most batches change no lease. Skip the lock, which a scan of all leases may be holding.
        if (!changes.isEmpty()) {
            change(changes, nowNanos);
        }
    }

    private void change(List<LeaseChange> changes, long nowNanos) {
        try (Held _ = lock.hold()) {
            for (LeaseChange change : changes) {
                switch (change) {
                    case LeaseChange.Renewed renewed -> renewed(renewed, nowNanos);
                    case LeaseChange.Ending ending -> Optional.ofNullable(leases.get(ending.lease()))
                            .ifPresent(lease -> leases.put(lease.in(Phase.ENDING).until(nowNanos)));
                    case LeaseChange.Checkpointed idle -> Optional.ofNullable(leases.get(idle.lease()))
                            .ifPresent(lease -> leases.put(lease.in(Phase.CONTESTED).recorded(idle.deadlineMillis())));
                    case LeaseChange.TimeReached reached -> leaseTime.reached(reached.time(), nowNanos);
                    case LeaseChange.Ended ended -> {
                        leases.remove(ended.lease());
                        received.remove(ended.lease());
                    }
                }
            }
        }
    }

    private void renewed(LeaseChange.Renewed renewed, long nowNanos) {
        long ttlNanos = TimeUnit.MILLISECONDS.toNanos(renewed.ttlMillis());
        Long receivedNanos = received.remove(renewed.lease());
        long from = receivedNanos == null ? nowNanos : receivedNanos;
        Timed known = leases.get(renewed.lease());
        long deadline = from + ttlNanos;
        // A renewal may move the deadline earlier only if it shortens the TTL, or ends a grace.
        if (known != null && known.ttlNanos() <= ttlNanos) {
            deadline = later(deadline, withoutGrace(known));
        }
        leases.put(new Timed(renewed.lease(), ttlNanos, renewed.renewals(), renewed.owner(), Phase.LIVE, 0, 0, 0, 0)
                .renewedUntil(deadline));
    }

    /**
     * Returns a command that expires the due leases, oldest first. Empty if there are none or this node is not the
     * leader. A lease is not returned again for one election timeout, unless its deletion needs further entries.
     *
     * @param outageEndNanos a due lease gets its grace now, unless it was renewed after this outage. A grace for all
     *     leases would send their renewals through the log, and so burden a cluster that is slow already
     * @param limit maximum number of leases; positive
     */
    public Optional<LeaseExpire> due(long nowNanos, OptionalLong outageEndNanos, int limit) {
        try (Held _ = lock.hold()) {
            if (!leading) {
                return Optional.empty();
            }
            LeaseExpire.Builder expire = LeaseExpire.newBuilder().setEpoch(epoch);
            while (expire.getDueCount() < limit
                    && !byDue.isEmpty()
                    && byDue.first().dueNanos() - nowNanos <= 0) {
                Timed lease = byDue.first();
                Timed spared = outageEndNanos.isPresent() ? spared(lease, outageEndNanos.getAsLong()) : lease;
                if (spared.dueNanos() - nowNanos > 0) {
                    leases.put(spared);
                    continue;
                }
                expire.addDue(DueLease.newBuilder().setLease(lease.id()).setRenewals(lease.renewals()));
                leases.put(lease.in(Phase.CONTESTED).dueAgain(nowNanos + repeatNanos));
            }
            return expire.getDueCount() == 0 ? Optional.empty() : Optional.of(expire.build());
        }
    }

    /**
     * Returns a command that records the lease time and the deadlines of idle leases, if one is due. A lease needs only
     * one checkpoint until it is renewed, so the commands do not grow with the age of the leases.
     *
     * @param lagNanos how far the recorded time must stay behind, because renewals may be waiting
     * @param limit maximum number of leases; positive
     */
    public Optional<LeaseCheckpoint> checkpoint(long nowNanos, long lagNanos, int limit) {
        try (Held _ = lock.hold()) {
            boolean due = hasIdle(nowNanos)
                    ? moreIdle || leaseTime.isDue(nowNanos)
                    : leases.hasRecorded() && leaseTime.isDue(nowNanos);
            if (!leading || !due) {
                return Optional.empty();
            }
            LeaseCheckpoint.Builder checkpoint =
                    LeaseCheckpoint.newBuilder().setEpoch(epoch).setTimeMillis(leaseTime.millis(nowNanos - lagNanos));
            while (checkpoint.getIdleCount() < limit && hasIdle(nowNanos)) {
                Timed lease = byIdle.first();
                long leftNanos = lease.deadlineNanos() - nowNanos;
                long grantedNanos = Math.max(leftNanos, Math.min(leftNanos + MARGIN_NANOS, lease.ttlNanos()));
                checkpoint.addIdle(IdleLease.newBuilder()
                        .setLease(lease.id())
                        .setRenewals(lease.renewals())
                        .setDeadlineMillis(leaseTime.millis(nowNanos + grantedNanos) + 1));
                leases.put(lease.in(Phase.CONTESTED).idleAt(nowNanos + repeatNanos));
            }
            moreIdle = hasIdle(nowNanos);
            leaseTime.proposed(nowNanos);
            return Optional.of(checkpoint.build());
        }
    }

    private boolean hasIdle(long nowNanos) {
        return !byIdle.isEmpty() && byIdle.first().idleNanos() - nowNanos <= 0;
    }

    /** The earliest deadline of the command's leases, or {@code nowNanos} if none of them still exists. */
    public long earliestDeadlineNanos(LeaseExpire expire, long nowNanos) {
        try (Held _ = lock.hold()) {
            long earliest = nowNanos;
            for (DueLease due : expire.getDueList()) {
                Timed known = leases.get(due.getLease());
                if (known != null && known.deadlineNanos() - earliest < 0) {
                    earliest = known.deadlineNanos();
                }
            }
            return earliest;
        }
    }

    /** Whether this node is the leader, whose clock decides expiry. */
    public boolean leads() {
        return leading;
    }

    /** Never blocks. */
    public int size() {
        return leases.size();
    }

    public LeaseOwners owners() {
        return leases.owners();
    }

    /**
     * The lease's remaining time, or 0 if it has expired. A grace is not included, because no holder may rely on it.
     * Empty if the lease is unknown or this node is not the leader.
     */
    public OptionalLong remainingNanos(long lease, long nowNanos) {
        try (Held _ = lock.hold()) {
            Timed known = leases.get(lease);
            return !leading || known == null
                    ? OptionalLong.empty()
                    : OptionalLong.of(Math.max(0, withoutGrace(known) - nowNanos));
        }
    }

    /** The deadline that {@link #lead} has given the lease, or that of its last renewal. */
    private long withoutGrace(Timed lease) {
        if (lease.phase() == Phase.SPARED) {
            return lease.deadlineNanos() - GRACE_NANOS;
        }
        if (lease.phase() != Phase.GRACED) {
            return lease.deadlineNanos();
        }
        return lease.ttlNanos() >= LONG_TTL_NANOS
                ? leaseTime.nanos(lease.recordedMillis())
                : lease.deadlineNanos() - Math.max(0, GRACE_NANOS - lease.ttlNanos() - repeatNanos);
    }

    /** When to call {@link #due} next; empty if there are no leases or this node is not the leader. */
    public OptionalLong nextDeadlineNanos() {
        try (Held _ = lock.hold()) {
            return !leading || byDue.isEmpty()
                    ? OptionalLong.empty()
                    : OptionalLong.of(byDue.first().dueNanos());
        }
    }

    private static long later(long one, long other) {
        return one - other >= 0 ? one : other;
    }
}
