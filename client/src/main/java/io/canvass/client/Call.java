package io.canvass.client;

import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import javax.net.ssl.SSLHandshakeException;

import org.jspecify.annotations.Nullable;

/**
 * One request and all its attempts. If a node fails or is slow, the next node is tried immediately, and the first result is
 * used. This is safe because every write has an idempotency key and a deadline, see {@link ClusterTime}. Each node has at most
 * one attempt in flight, so attempts cannot pile up on a hung node.
 */
// Callbacks complete the result, so their own futures are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class Call {
    /** How often to check that a node is alive while a request waits there. */
    private static final Duration CHECK = Duration.ofSeconds(3);

    /** The error type used when a waiting request fails but may still be queued at a node. */
    static final String WAIT_BROKEN = "wait-broken";

    private static final String SINCE_UNKNOWN = "idempotency-since-unknown";

    /** Refusals that depend on the node or a proxy, and so say nothing about an attempt at another node. */
    private static final Pattern LOCAL_REFUSAL =
            Pattern.compile("http-.*|not-found|value-too-large|body-too-large|too-many-operations|precondition-required|idempotency-.*");

    static final long FIRST_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 1000;

    private final Calls calls;
    private final Request request;
    private final long deadlineNanos;
    private final Duration patience;
    private final ClusterTime.Moment started = ClusterTime.Moment.now();
    private final CompletableFuture<Reply> result = new CompletableFuture<>();
    // Guarded by this.
    /** The nodes without an attempt in flight, in the order they will be tried. */
    private final Deque<URI> idle;
    private final Set<URI> untrusted = new HashSet<>();
    /** The nodes that have failed since the last pause. */
    private final Set<URI> failedSincePause = new HashSet<>();
    /** The cluster's time before the first attempt that could be applied. Raising it would allow a second application. */
    private long sinceMillis;
    private int attempts;
    private boolean givenUp;
    private boolean mayBeApplied;
    private String lastFailure = "no node answered.";
    private @Nullable Throwable cause;

    Call(Calls calls, Request request, Duration within) {
        this.calls = calls;
        this.request = request;
        this.deadlineNanos = System.nanoTime() + within.toNanos();
        this.patience = calls.nodes().patience(within);
        this.idle = new ArrayDeque<>(calls.nodes().inOrder());
        this.sinceMillis = calls.clusterTime().recent(started);
    }

    CompletableFuture<Reply> start() {
        after(leftNanos(), this::timedOut);
        attempt();
        return result;
    }

    private long leftNanos() {
        return deadlineNanos - System.nanoTime();
    }

    private void after(long nanos, Runnable task) {
        try {
            var scheduled = calls.timer().schedule(task, nanos, TimeUnit.NANOSECONDS);
            result.whenComplete((reply, failure) -> scheduled.cancel(false));
        } catch (RejectedExecutionException e) {
            clientClosed();
        }
    }

    private synchronized void attempt() {
        long left = leftNanos();
        if (givenUp || result.isDone() || left <= 0 || idle.isEmpty()) {
            return;
        }
        URI node = idle.element();
        long since = sinceMillis;
        if (!request.isRead()) {
            request.header("Idempotency-Since", Long.toString(since));
        }
        CompletableFuture<Reply> exchange;
        try {
            exchange = calls.exchange(node, request, Duration.ofNanos(left));
        } catch (CanvassException e) {
            giveUp(withOutcome(e));
            return;
        }
        idle.remove();
        attempts++;
        result.whenComplete((reply, failure) -> exchange.cancel(true));
        if (request.longestWait().isZero()) {
            after(patience.toNanos(), () -> tryAnother(node, exchange));
        } else {
            after(patience.toNanos(), () -> check(node, exchange));
        }
        exchange.whenCompleteAsync((reply, failure) -> finished(node, since, reply, failure), calls::execute);
    }

    private void tryAnother(URI node, CompletableFuture<?> exchange) {
        if (!exchange.isDone()) {
            calls.nodes().failed(node);
            attempt();
        }
    }

    /** Checks that the node where a request is waiting is still alive. If it does not answer, the attempt fails. */
    private void check(URI node, CompletableFuture<?> exchange) {
        if (exchange.isDone()) {
            return;
        }
        calls.exchange(node, Request.of("GET", "/livez"), CHECK).whenComplete((reply, failure) -> {
            if (failure == null) {
                after(CHECK.toNanos(), () -> check(node, exchange));
            } else {
                exchange.cancel(true);
            }
        });
    }

    private void finished(URI node, long since, @Nullable Reply reply, @Nullable Throwable failure) {
        if (result.isDone()) {
            return;
        }
        if (reply == null) {
            failed(node, failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
            return;
        }
        reply.cluster().ifPresent(calls::answeredBy);
        Optional<Long> time = reply.clusterTime();
        time.ifPresent(millis -> calls.clusterTime().seen(millis, started));
        if (reply.status() < 300) {
            succeeded(node, reply);
        } else if (time.isPresent() && replaces(time.get(), since) && CanvassException.of(reply).type().equals(SINCE_UNKNOWN)) {
            repeatWithTime(node, time.get());
        } else {
            refused(node, reply);
        }
    }

    private void succeeded(URI node, Reply reply) {
        // A node that waited for an election was passed over as slow, and the next in line may be the hung leader.
        if (hasTriedSeveral()) {
            calls.nodes().prefer(node);
        }
        result.complete(reply);
    }

    private synchronized boolean hasTriedSeveral() {
        return attempts > 1;
    }

    /** Whether the cluster applies no attempt with this time: it is unknown, or from before the cluster was restored. */
    private static boolean replaces(long clusterMillis, long since) {
        return clusterMillis > ClusterTime.UNKNOWN && (since == ClusterTime.UNKNOWN || since > clusterMillis);
    }

    /** The node has not failed, so it gets the next attempt at once. */
    private synchronized void repeatWithTime(URI node, long clusterMillis) {
        if (replaces(clusterMillis, sinceMillis)) {
            sinceMillis = clusterMillis;
        }
        idle.addFirst(node);
        attempts--;
        attempt();
    }

    private synchronized void failed(URI node, @Nullable Throwable failure) {
        idle.add(node);
        cause = failure;
        lastFailure = Hints.describe(node, failure);
        mayBeApplied |= !(failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof SSLHandshakeException);
        if (Hints.isUntrusted(failure) && untrusted.add(node) && untrusted.size() == calls.nodes().size()) {
            giveUp(new UnavailableException("untrusted-certificate", lastFailure, outcome(), failure));
        } else {
            next(node, Optional.empty());
        }
    }

    private synchronized void refused(URI node, Reply reply) {
        idle.add(node);
        CanvassException refusal = CanvassException.of(reply);
        int status = reply.status();
        if (isTemporary(status, refusal)) {
            // Status 409 means that another attempt of this request is in flight.
            mayBeApplied |= refusal.outcome() == CanvassException.Outcome.UNKNOWN || status == 409 || status == 502 || status == 504;
            lastFailure = node + ": " + refusal.getMessage();
            next(node, Optional.of(reply));
        } else if (refusal instanceof DeniedException || status >= 500 || LOCAL_REFUSAL.matcher(refusal.type()).matches()) {
            // These errors are not stored under the idempotency key, so an earlier attempt may still have been applied.
            giveUp(withOutcome(refusal));
        } else {
            giveUp(refusal);
        }
    }

    /** Whether the same request may succeed soon, or at another node. */
    private static boolean isTemporary(int status, CanvassException refusal) {
        return switch (status) {
            case 408, 429, 502, 503, 504 -> true;
            default -> refusal.type().equals("idempotency-in-flight");
        };
    }

    /**
     * Tries the next node immediately until all nodes have failed. From then on, it pauses after each refusal, and whenever the
     * next node has already failed since the last pause.
     *
     * @param refusal empty if the connection failed
     */
    private void next(URI failed, Optional<Reply> refusal) {
        calls.nodes().failed(failed);
        failedSincePause.add(failed);
        if (mayBeApplied && !request.longestWait().isZero()) {
            // A waiting request that may have been applied is not safe to repeat: see Acquisition.leaveQueue.
            giveUp(new UnavailableException(WAIT_BROKEN, lastFailure, outcome(), cause));
            return;
        }
        int rounds = attempts / calls.nodes().size();
        if (rounds == 0 || (refusal.isEmpty() && !failedSincePause.contains(idle.element()))) {
            attempt();
            return;
        }
        failedSincePause.clear();
        long growing = Math.min(MAX_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(rounds, 10));
        long asked = refusal.flatMap(Reply::retryAfter).map(Duration::toMillis).orElse(0L);
        long pause = TimeUnit.MILLISECONDS.toNanos(calls.pauseMillis(Math.max(growing, Math.min(asked, MAX_PAUSE_MILLIS))));
        if (!isInFlight() && pause >= leftNanos()) {
            // There is no time for another attempt.
            timedOut();
        } else {
            after(pause, this::attempt);
        }
    }

    private synchronized void timedOut() {
        giveUp(new UnavailableException(
                "unavailable",
                "None of the nodes " + calls.nodes() + " served the request in time. The last failure: " + lastFailure,
                outcome(),
                cause));
    }

    synchronized void clientClosed() {
        giveUp(CanvassException.closed(outcome()));
    }

    /** The caller's callbacks must not run on the timer thread, which renews locks. */
    private void giveUp(CanvassException reason) {
        if (!givenUp) {
            givenUp = true;
            calls.execute(() -> result.completeExceptionally(reason));
        }
    }

    private boolean isInFlight() {
        return idle.size() < calls.nodes().size();
    }

    private CanvassException.Outcome outcome() {
        return !request.isRead() && (mayBeApplied || isInFlight())
                ? CanvassException.Outcome.UNKNOWN
                : CanvassException.Outcome.NOT_APPLIED;
    }

    private CanvassException withOutcome(CanvassException refusal) {
        return outcome() == CanvassException.Outcome.NOT_APPLIED || refusal.outcome() == CanvassException.Outcome.UNKNOWN
                ? refusal
                : new UnavailableException(
                        refusal.type(), refusal.getMessage() + " An earlier attempt may have been applied.", outcome(), refusal);
    }
}
