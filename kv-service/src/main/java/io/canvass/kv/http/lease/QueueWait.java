package io.canvass.kv.http.lease;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Waits;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.lease.LeaseDeadlines;
import io.canvass.kv.lease.QueueWatch;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.LockQueue;
import io.canvass.kv.store.RequiredPermission;
import io.canvass.kv.store.Right;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.LockReleased;
import io.canvass.proto.kv.v1.LockTaken;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;

/**
 * Runs one request for a lock or election on the request's thread. This node's view of the queue may be stale, so a waiter
 * that reaches the front sends another acquire command, and trusts only the result of that command.
 *
 * <p>A waiter's anonymous lease is extended by at most {@link #PLACE_TIME}, and is renewed during the wait. If this node
 * crashes, the renewals stop and its waiters soon expire.
 */
final class QueueWait {
    /** Added to the TTL of a waiter's anonymous lease. */
    static final Duration PLACE_TIME = Duration.ofSeconds(30);

    private static final long RENEWAL_NANOS = PLACE_TIME.dividedBy(3).toNanos();
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    /** Seeded by the system, so that nodes that start together do not draw the same claim IDs. */
    private static final SecureRandom RANDOM = new SecureRandom();

    private final QueueClaim claim;
    private final Parts parts;
    private final Waits.Wait rule;
    private final long deadlineNanos;
    /** The request's place in the queue. Once it is set, a failure has an unknown outcome. */
    private Optional<Place> place = Optional.empty();

    /** Identifies this request in the log. 0 if it does not wait, or if some members do not support claims. */
    private long claimId;

    private long askedNanos;
    /** When to renew the lease next. */
    private long renewNanos;

    /** The dependencies shared by all requests. */
    record Parts(ClusterCalls cluster, KvQueries reader, QueueWatch watch, LeaseDeadlines deadlines, Waits waits) {}

    /**
     * @param renewed whether the owner held the lock before this request
     * @param askedNanos when the last acquire was sent; the TTL starts no earlier
     */
    record Taken(Ticket ticket, boolean renewed, long revision, long askedNanos) {}

    /** @param revision the revision that this node must apply before it can see the queue entry */
    private record Place(Ticket ticket, long revision) {}

    QueueWait(HttpServletRequest request, QueueClaim claim, Parts parts) {
        this.claim = claim;
        this.parts = parts;
        this.claimId = claim.waitTime().isZero() ? 0 : RANDOM.nextLong(1, Long.MAX_VALUE);
        this.rule = parts.waits().begin(request, RequiredPermission.on(Right.LOCK, claim.name()));
        this.deadlineNanos = System.nanoTime() + claim.waitTime().toNanos();
    }

    /** @throws ProblemException if the lock was not acquired: 404, 409, 503 or 504; 401 or 403 */
    Taken take() {
        if (claim.waitTime().isZero()) {
            Result result = acquire(Duration.ZERO);
            return taken(result, result.getLockTaken().getRenewed());
        }
        QueueWatch.Waiting waiting = parts.watch().enter(claim.queue())
                .orElseThrow(() -> QueueProblems.tooManyWait(parts.watch().maxWaiting()).asException());
        try (waiting) {
            return waited(waiting);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw QueueProblems.outcomeUnknown(claim.kind(), "This node stopped.").asException();
        }
    }

    private Taken waited(QueueWatch.Waiting waiting) throws InterruptedException {
        // A waiter needs a longer lease than a holder.
        Duration longer = looksFree() ? Duration.ZERO : placeTime();
        Result result = acquire(longer);
        boolean renewed = result.getLockTaken().getRenewed();
        while (!result.hasLockTaken()) {
            if (!result.hasLockQueued()) {
                throw notTaken(result);
            }
            boolean isTurn = (!longer.isZero() || claim.lease().isPresent()) && awaitTurn(waiting);
            longer = isTurn ? Duration.ZERO : placeTime();
            result = isTurn ? acquire(longer) : renew(longer, result);
        }
        if (!longer.isZero() && claim.lease().isEmpty()) {
            result = acquire(Duration.ZERO);
        }
        return taken(result, renewed);
    }

    private Taken taken(Result result, boolean renewed) {
        if (!result.hasLockTaken()) {
            throw notTaken(result);
        }
        LockTaken taken = result.getLockTaken();
        return new Taken(taken.getTicket(), renewed, result.getRevision(), askedNanos);
    }

    private ProblemException notTaken(Result result) {
        if (result.hasLockQueued()) {
            // The lock was acquired, but its lease expired before the next command.
            return QueueProblems.outcomeUnknown(claim.kind(),
                    "The lease expired, and the " + claim.kind().claimant() + " is waiting again.").asException();
        }
        if (!result.hasRefused()) {
            throw new IllegalStateException("Unexpected result of a lock command: " + result.getOutcomeCase());
        }
        Refused refused = result.getRefused();
        Optional<Ticket> holder = refused.hasHolder() ? Optional.of(refused.getHolder()) : Optional.empty();
        if (refused.getReason() == Refused.Reason.NOT_HOLDER) {
            return placeIsGone(holder);
        }
        if (refused.getReason() == Refused.Reason.LOCK_HELD && place.isPresent()) {
            // The owner is still queued, but with another request's lease.
            giveUp();
            return QueueProblems.outcomeUnknown(claim.kind(), refused.getDetail()).asException();
        }
        return (switch (refused.getReason()) {
            case LOCK_HELD -> QueueProblems.held(claim.kind(), holder, left(holder), refused.getDetail());
            case QUEUE_FULL -> QueueProblems.full(claim.kind(), refused, left(holder));
            default -> LeaseProblems.of(refused);
        }).asException();
    }

    private Result acquire(Duration longer) {
        askedNanos = System.nanoTime();
        long token = claimId == 0 || place.isEmpty() ? 0 : token();
        Result result;
        try {
            result = parts.cluster().write(claim.acquire(longer, claimId, token), Problem.Repeat.SAFE);
        } catch (ProblemException e) {
            if (claimId != 0 && isUnsupported(e)) {
                claimId = 0;
                return acquire(longer);
            }
            throw place.isEmpty() ? e : afterFailure(e);
        }
        if (result.hasLockQueued() || result.hasLockTaken()) {
            Ticket ticket = result.hasLockTaken()
                    ? result.getLockTaken().getTicket()
                    : result.getLockQueued().getTicket();
            place = Optional.of(new Place(ticket, result.getRevision()));
            renewNanos = askedNanos + RENEWAL_NANOS;
        }
        return result;
    }

    /** The request is already queued, so its outcome is unknown even if this command was not applied. */
    private ProblemException afterFailure(ProblemException failure) {
        if (isDenial(failure)) {
            return leave(failure);
        }
        return QueueProblems.outcomeUnknown(claim.kind(), failure.problem().detail()).asException();
    }

    private static boolean isUnsupported(ProblemException failure) {
        return failure.problem().status() == ProblemType.NOT_IMPLEMENTED.status();
    }

    private static boolean isDenial(ProblemException failure) {
        int status = failure.problem().status();
        return status == ProblemType.FORBIDDEN.status() || status == ProblemType.UNAUTHENTICATED.status();
    }

    /** Keeps waiting if the renewal fails, because leases do not expire while there is no leader. */
    private Result renew(Duration longer, Result before) {
        try {
            return acquire(longer);
        } catch (ProblemException e) {
            if (isDenial(e)) {
                throw e;
            }
            renewNanos = System.nanoTime() + RETRY_NANOS;
            return before;
        }
    }

    /** Reads local state, which may be stale. A wrong guess only costs an extra write. */
    private boolean looksFree() {
        return parts.reader().lock(claim.kind().space(), claim.name(), 1).holder()
                .map(holder -> holder.getOwner().toStringUtf8().equals(claim.claimant()))
                .orElse(true);
    }

    /**
     * Waits in the queue.
     *
     * @return true if this request appears to be first, or false if its lease needs renewing
     * @throws ProblemException if the wait has ended; the request has then withdrawn
     */
    private boolean awaitTurn(QueueWatch.Waiting waiting) throws InterruptedException {
        while (true) {
            // Check first, because reading the queue throws if the caller has lost its right.
            Optional<Waits.End> end = rule.end();
            if (end.isPresent()) {
                throw over(end.get());
            }
            boolean isTurn = isTurn();
            end = isTurn ? rule.endNow() : Optional.empty();
            if (end.isPresent()) {
                throw over(end.get());
            }
            if (isTurn) {
                return true;
            }
            long left = deadlineNanos - System.nanoTime();
            if (left <= 0) {
                throw timedOut(giveUp());
            }
            if (claim.lease().isEmpty() && System.nanoTime() - renewNanos >= 0) {
                return false;
            }
            waiting.await(rule.step(left));
        }
    }

    /** @throws ProblemException if the request's queue entry was removed */
    private boolean isTurn() {
        Place own = place.orElseThrow();
        LockQueue queue = parts.reader().lock(claim.kind().space(), claim.name(), 1);
        if (queue.revision() < own.revision()) {
            return false;
        }
        long token = own.ticket().getToken();
        if (parts.reader()
                .ticket(claim.kind().space(), claim.name(), Bytes.ofUtf8(claim.claimant()))
                .filter(ticket -> ticket.getToken() == token)
                .isEmpty()) {
            throw placeIsGone(queue.holder());
        }
        return queue.holder().filter(holder -> holder.getToken() == token).isPresent();
    }

    /** Reports 404 if the client's own lease has ended, and otherwise 409. */
    private ProblemException placeIsGone(Optional<Ticket> holder) {
        if (claim.lease().isPresent() && !isUsable(claim.lease().getAsLong())) {
            return LeaseProblems.notFound(claim.lease().getAsLong()).asException();
        }
        return QueueProblems.held(claim.kind(), holder, left(holder),
                        "The request lost its place in the queue: its token was released, or its lease was revoked or expired.")
                .asException();
    }

    private boolean isUsable(long lease) {
        return parts.reader().lease(lease).filter(found -> !found.getEnding()).isPresent();
    }

    private ProblemException over(Waits.End end) {
        return switch (end) {
            case CLIENT_LEFT -> timedOut(giveUp());
            case NODE_STOPS -> leave(QueueProblems.draining(claim.kind()).asException());
            case RIGHT_LOST, NOT_A_MEMBER -> leave(rule.problem(end));
        };
    }

    /** Tries to leave the queue, and returns the failure to report. If the queue entry remains, the failure names its token. */
    private ProblemException leave(ProblemException failure) {
        LockReleased withdrawal = giveUp();
        if (!withdrawal.getKept()) {
            return failure;
        }
        String why = failure.problem().detail() + " " + placeStays();
        return keepsLeasedPlace(withdrawal) && !isDenial(failure)
                ? QueueProblems.outcomeUnknown(claim.kind(), why).asException()
                : failure.problem().withDetail(why).asException();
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
        LockRelease release = QueueClaim.release(claim.kind(), claim.name(), token());
        Result result;
        try {
            result = parts.cluster().giveUp(release.toBuilder().setClaim(claimId).build());
        } catch (ProblemException e) {
            throw QueueProblems.outcomeUnknown(claim.kind(), e.problem().detail()).asException();
        }
        return result.getRefused().hasHolder()
                ? LockReleased.newBuilder().setHolder(result.getRefused().getHolder()).build()
                : result.getLockReleased();
    }

    private ProblemException timedOut(LockReleased withdrawal) {
        String why = "The " + claim.kind().noun() + " did not become free within " + Durations.format(claim.waitTime()) + ". "
                + (withdrawal.getKept() ? placeStays() : "The request has left the queue.");
        if (keepsLeasedPlace(withdrawal)) {
            return QueueProblems.outcomeUnknown(claim.kind(), why).asException();
        }
        Optional<Ticket> holder = claimId == 0
                ? parts.reader().lock(claim.kind().space(), claim.name(), 1).holder()
                : Optional.of(withdrawal).filter(LockReleased::hasHolder).map(LockReleased::getHolder);
        return QueueProblems.held(claim.kind(), holder, left(holder), why).asException();
    }

    /** The lease extension, limited to the remaining wait. */
    private Duration placeTime() {
        Duration left = Duration.ofNanos(Math.max(1_000_000, deadlineNanos - System.nanoTime()));
        return left.compareTo(PLACE_TIME) < 0 ? left : PLACE_TIME;
    }

    private Map<Long, Long> left(Optional<Ticket> holder) {
        return parts.deadlines().remainingMillis(
                holder.stream().map(Ticket::getLease).toList(), LeaseDeadlines.Whom.LEADER);
    }
}
