package io.canvass.kv.node.service.locks;

import java.time.Duration;
import java.util.Optional;

import io.canvass.kv.node.lease.Claimant;
import io.canvass.kv.node.lease.QueueWatch;
import io.canvass.kv.node.service.DurationText;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Wait;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.Renewable;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.LockReleased;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one request for a lock or election. This node's view of the queue may be stale, so a waiter that reaches the
 * front sends another acquire command, and trusts only the result of that command. Not thread-safe.
 *
 * <p>A waiter's anonymous lease is extended by at most {@link #PLACE_TIME}, and is renewed during the wait. If this node
 * crashes, the renewals stop and its waiters soon expire.
 *
 * <p>Once the request has joined the queue, it reports "not applied" only after it has withdrawn, or with the token
 * of the place that stays.
 */
final class QueueWait {
    /** Added to the TTL of a waiter's anonymous lease. */
    static final Duration PLACE_TIME = Duration.ofSeconds(30);

    private static final long RENEWAL_NANOS = PLACE_TIME.dividedBy(3).toNanos();
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final Host host;
    private final QueueRequest claim;
    private final Writes writes;
    private final GuardedQueries queries;
    private final long deadlineNanos;

    /** The request's place in the queue. Once it is set, a failure has an unknown outcome. */
    private volatile Optional<Place> place = Optional.empty();
    /** Identifies this request in the log; 0 if it does not wait. */
    private long claimId;
    /** The result of the last acquire, or null before the first. */
    private @Nullable Result last;
    /** How much the last acquire added to the TTL. */
    private Duration longer = Duration.ZERO;
    private long askedNanos;
    /** When to renew the lease next. */
    private long renewNanos;
    /** Whether the last read of the queue failed or was stale, so that a wakeup may have been missed. */
    private boolean unread;
    /** Null unless the request may wait. */
    private @Nullable Wait sleeper;

    /** @param revision the revision that this node must apply before it can see the queue entry */
    private record Place(Ticket ticket, long revision) {}

    /** What a waiter does next. */
    private sealed interface Next {
        record End(QueueOutcome outcome) implements Next {}

        enum Go implements Next {
            ACQUIRE,
            RENEW,
            SLEEP
        }
    }

    QueueWait(Host host, QueueRequest claim, Writes writes, GuardedQueries queries) {
        this.host = host;
        this.claim = claim;
        this.writes = writes;
        this.queries = queries;
        this.claimId = claim.waitTime().isZero() ? 0 : host.random().nextLong(1, Long.MAX_VALUE);
        this.deadlineNanos = host.nanoTime() + claim.waitTime().toNanos();
    }

    /** Runs a request that does not wait. */
    QueueOutcome acquireNow() {
        return renewHeld().orElseGet(() -> {
            Result result = acquire(Duration.ZERO);
            return outcome(result, result.getLockTaken().getRenewed());
        });
    }

    /**
     * Serves the request as a renewal if its owner holds the lock. That normally needs no log entry, and a low disk
     * never refuses it. Empty if the request is not a renewal, which may show only after the attempt, because this
     * node's store can be stale.
     */
    private Optional<QueueOutcome> renewHeld() {
        Optional<Renewable> held = renewable();
        if (held.isEmpty()) {
            return Optional.empty();
        }
        Ticket ticket = held.get().ticket();
        long sentNanos = host.nanoTime();
        Command again = claim.acquire(Duration.ZERO, 0, ticket.getToken());
        // A log entry is needed to change the TTL, or to stop a waiter on a paused node from withdrawing the ticket.
        Result result = held.get().needsEntry()
                ? writes.write(again, Repeat.SAFE)
                : writes.renew(ticket.getLease(), again);
        // Check the ticket again, because a lease with other attachments outlives its ticket.
        boolean renewed = result.hasLockTaken() || (result.hasLease() && renewable().equals(held));
        return renewed ? Optional.of(new QueueOutcome.Taken(ticket, true, sentNanos)) : Optional.empty();
    }

    private Optional<Renewable> renewable() {
        return writes.renewable(claim.acquire(Duration.ZERO, 0, 0).getLockAcquire());
    }

    /** Does what is due. Returns empty if the request must sleep for {@link #sleepNanos}, or until it is woken. */
    Optional<QueueOutcome> advance(Wait wait, QueueWatch.Waiter waiter) {
        sleeper = wait;
        Result result = last;
        boolean renewed = false;
        if (result == null) {
            Optional<QueueOutcome> held = renewHeld();
            if (held.isPresent()) {
                return held;
            }
            // A waiter needs a longer lease than a holder.
            result = acquire(looksFree() ? Duration.ZERO : placeTime());
            renewed = result.getLockTaken().getRenewed();
        }
        while (result.hasLockQueued()) {
            last = result;
            waiter.follow(token(), wait::wake);
            switch (longer.isZero() && claim.lease().isEmpty() ? Next.Go.RENEW : next(wait)) {
                case Next.End(QueueOutcome outcome) -> {
                    return Optional.of(outcome);
                }
                case Next.Go.SLEEP -> {
                    return Optional.empty();
                }
                case Next.Go.ACQUIRE -> result = acquire(Duration.ZERO);
                case Next.Go.RENEW -> result = renew(result);
            }
        }
        if (result.hasLockTaken() && !longer.isZero() && claim.lease().isEmpty()) {
            result = acquire(Duration.ZERO);
        }
        return Optional.of(outcome(result, renewed));
    }

    long sleepNanos() {
        long now = host.nanoTime();
        long nanos = claim.lease().isEmpty() ? Math.min(deadlineNanos - now, renewNanos - now) : deadlineNanos - now;
        return unread ? Math.min(nanos, RETRY_NANOS) : nanos;
    }

    private QueueOutcome outcome(Result result, boolean renewed) {
        if (result.hasLockTaken()) {
            return new QueueOutcome.Taken(result.getLockTaken().getTicket(), renewed, askedNanos);
        }
        if (result.hasLockQueued()) {
            // The lock was acquired, but its lease expired before the next command.
            throw unknown("The lease expired, and the " + claim.role() + " is waiting again.");
        }
        if (!result.hasRefused()) {
            throw new IllegalStateException("Unexpected result of a lock command: " + result.getOutcomeCase());
        }
        Refused refused = result.getRefused();
        Optional<Ticket> holder = refused.hasHolder() ? Optional.of(refused.getHolder()) : Optional.empty();
        if (refused.getReason() == Refused.Reason.NOT_HOLDER) {
            return placeIsGone(holder);
        }
        if (refused.getReason() != Refused.Reason.LOCK_HELD) {
            return new QueueOutcome.Declined(refused);
        }
        if (place.isPresent()) {
            // The owner is still queued, but with another request's lease.
            giveUp();
            throw unknown(refused.getDetail());
        }
        return new QueueOutcome.Held(holder, refused.getDetail());
    }

    private Result acquire(Duration extension) {
        longer = extension;
        askedNanos = host.nanoTime();
        long token = claimId == 0 || place.isEmpty() ? 0 : token();
        Result result;
        try {
            result = writes.write(claim.acquire(extension, claimId, token), Repeat.SAFE);
        } catch (Refusal e) {
            if (place.isEmpty()) {
                throw e;
            }
            throw e.isDenial() ? leave(e) : unknown(e.detail());
        } catch (StoreException e) {
            // Proposing a command reads the store first.
            if (place.isEmpty()) {
                throw e;
            }
            throw unknown(String.valueOf(e.getMessage()));
        }
        if (result.hasLockQueued() || result.hasLockTaken()) {
            Ticket ticket = result.hasLockTaken() ? result.getLockTaken().getTicket() : result.getLockQueued().getTicket();
            place = Optional.of(new Place(ticket, result.getRevision()));
            renewNanos = askedNanos + RENEWAL_NANOS;
        }
        return result;
    }

    /** Keeps waiting if the renewal fails, because leases do not expire while there is no leader. */
    private Result renew(Result before) {
        try {
            return acquire(placeTime());
        } catch (Refusal e) {
            if (e.isDenial()) {
                throw e;
            }
            renewNanos = host.nanoTime() + RETRY_NANOS;
            return before;
        }
    }

    /** Reads local state, which may be stale. A wrong guess only costs an extra write. */
    private boolean looksFree() {
        return holder().map(holder -> Claimant.of(holder).equals(claim.claimant())).orElse(true);
    }

    private Optional<Ticket> holder() {
        try {
            return queries.lock(claim.space(), claim.name(), 1).holder();
        } catch (StoreException e) {
            // The holder only improves a guess or a message.
            return Optional.empty();
        }
    }

    private Next next(Wait wait) {
        // Check first, because reading the queue throws if the caller has lost its right.
        Optional<Wait.End> end = wait.end();
        if (end.isPresent()) {
            return over(wait, end.get());
        }
        Next seen = look();
        if (seen == Next.Go.ACQUIRE) {
            return wait.endNow().map(why -> over(wait, why)).orElse(seen);
        }
        if (seen != Next.Go.SLEEP) {
            return seen;
        }
        if (deadlineNanos - host.nanoTime() <= 0) {
            return new Next.End(timedOut());
        }
        return claim.lease().isEmpty() && host.nanoTime() - renewNanos >= 0 ? Next.Go.RENEW : Next.Go.SLEEP;
    }

    /** Reads the queue. A busy store is read again later, and any other failure ends the wait. */
    private Next look() {
        try {
            unread = false;
            return read();
        } catch (BusyStoreException e) {
            unread = true;
            return Next.Go.SLEEP;
        } catch (RuntimeException e) {
            Optional<Refusal> refusal = Refusal.from(e);
            if (refusal.isPresent()) {
                throw leave(refusal.get());
            }
            giveUp();
            throw e;
        }
    }

    private Next read() {
        KvQueries.LockQueue queue = queries.lock(claim.space(), claim.name(), 1);
        if (queue.revision() < place.orElseThrow().revision()) {
            // This node has not applied the last acquire yet. Applying a renewal wakes no waiter, so poll again.
            unread = true;
            return Next.Go.SLEEP;
        }
        if (queries.ticket(claim.space(), claim.name(), Bytes.wrap(claim.claimant().stored().toByteArray()))
                .filter(ticket -> ticket.getToken() == token())
                .isEmpty()) {
            return new Next.End(placeIsGone(queue.holder()));
        }
        return queue.holder().filter(holder -> holder.getToken() == token()).isPresent() ? Next.Go.ACQUIRE : Next.Go.SLEEP;
    }

    private QueueOutcome placeIsGone(Optional<Ticket> holder) {
        return claim.lease().isPresent() && hasEnded(claim.lease().getAsLong())
                ? new QueueOutcome.LeaseEnded(claim.lease().getAsLong())
                : new QueueOutcome.Held(holder,
                        "The request lost its place in the queue: its token was released, or its lease was revoked or expired.");
    }

    private boolean hasEnded(long lease) {
        return queries.lease(lease).filter(found -> !found.getEnding()).isEmpty();
    }

    private Next over(Wait wait, Wait.End end) {
        return switch (end) {
            case CLIENT_LEFT -> new Next.End(timedOut());
            case NODE_STOPS -> throw leave(Refusal.of(Refusal.Kind.DRAINING, "This node is stopping, so the wait for the "
                    + claim.noun() + " has ended. Send the request to another node."));
            case OUT_OF_SERVICE -> throw shed(wait).orElseThrow();
            case RIGHT_LOST, NOT_A_MEMBER -> throw leave(wait.refusal(end));
        };
    }

    /**
     * The answer of a node that cannot serve; empty until the request has a place. The place stays for a retry on
     * another node. The Java client repeats the request after "not applied", but would leave the queue after an unknown
     * outcome. Thread-safe.
     */
    Optional<Refusal> shed(Wait wait) {
        Refusal failure = wait.refusal(Wait.End.OUT_OF_SERVICE);
        return place.map(kept -> failure.detail() + " Token " + kept.ticket().getToken() + " stays in the queue.")
                .map(why -> claim.lease().isPresent() ? unknown(why) : failure.withDetail(why));
    }

    /** Tries to leave the queue, and returns the failure to report. If the queue entry remains, the failure names its token. */
    private Refusal leave(Refusal failure) {
        if (failure.isDenial() && sleeper != null && sleeper.needsNewJwt()) {
            // Not 401, because the token was valid when the request began, and a retry keeps the place.
            return Refusal.of(Refusal.Kind.OUT_OF_SERVICE, "The request's JWT ended while it waited. Send the request"
                    + " again with a new one. Token " + token() + " stays in the queue.");
        }
        LockReleased withdrawal = giveUp();
        if (!withdrawal.getKept()) {
            return failure;
        }
        String why = failure.detail() + " " + placeStays();
        return keepsLeasedPlace(withdrawal) && !failure.isDenial() ? unknown(why) : failure.withDetail(why);
    }

    /** A queue entry with the client's own lease does not expire while the client renews that lease. */
    private boolean keepsLeasedPlace(LockReleased withdrawal) {
        return withdrawal.getKept() && claim.lease().isPresent();
    }

    private String placeStays() {
        return "Token " + token() + " stays in the queue, because another request may be using it.";
    }

    private long token() {
        return place.orElseThrow().ticket().getToken();
    }

    /**
     * Withdraws this request's claim, even if the caller has lost its rights. The client may have retried at another node and
     * hold the lock by now, so only the state machine can decide whether the queue entry is removed. Without a claim ID the
     * state machine cannot decide, and the entry stays.
     */
    private LockReleased giveUp() {
        if (claimId == 0) {
            return LockReleased.newBuilder().setKept(true).build();
        }
        LockRelease release = QueueRequest.release(claim.space(), claim.name(), token());
        Result result;
        try {
            result = writes.withdraw(release.toBuilder().setClaim(claimId).build());
        } catch (Refusal e) {
            throw unknown(e.detail());
        }
        return result.getRefused().hasHolder()
                ? LockReleased.newBuilder().setHolder(result.getRefused().getHolder()).build()
                : result.getLockReleased();
    }

    private QueueOutcome timedOut() {
        LockReleased withdrawal = giveUp();
        String why = "The " + claim.noun() + " did not become free within " + DurationText.format(claim.waitTime()) + ". "
                + (withdrawal.getKept() ? placeStays() : "The request has left the queue.");
        if (keepsLeasedPlace(withdrawal)) {
            throw unknown(why);
        }
        return new QueueOutcome.Held(
                claimId == 0 ? holder() : Optional.of(withdrawal).filter(LockReleased::hasHolder).map(LockReleased::getHolder),
                why);
    }

    /** The caller may still be in the queue. */
    Refusal unknown(String why) {
        return Refusal.unknown("The " + claim.role() + " joined the queue of the " + claim.noun() + " and may still be in it. "
                + why + " Send the request again: the same " + claim.role() + " keeps its place. Otherwise it leaves the queue"
                + " when its lease expires.", Repeat.SAFE);
    }

    /** The lease extension, limited to the remaining wait. */
    private Duration placeTime() {
        Duration left = Duration.ofNanos(Math.max(1_000_000, deadlineNanos - host.nanoTime()));
        return left.compareTo(PLACE_TIME) < 0 ? left : PLACE_TIME;
    }
}
