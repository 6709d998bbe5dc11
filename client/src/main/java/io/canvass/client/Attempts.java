package io.canvass.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import org.jspecify.annotations.Nullable;

/** The attempts of one {@link Call}: which are open, and where the next one goes. The call's lock guards it. */
final class Attempts {
    /** The most open attempts, unless there are more routes than this. */
    private static final int MAX_OPEN = 4;
    /** A route with an open attempt is tried again after this many others. Only that one connection may be silent. */
    private static final int PASSED_OVER = 5;
    /** Each part of a body of this size extends the wait for a response by one patience. */
    private static final int UPLOAD_STEP_BYTES = 32 << 10;

    private final Calls calls;
    private final Request request;
    private final Duration timeout;
    private final List<Attempt> open = new ArrayList<>();
    /** The number of each route's latest attempt. */
    private final Map<URI, Integer> latest = new HashMap<>();
    /** For each route whose connections may be silent, what replaces them. */
    private final Map<URI, Runnable> suspects = new HashMap<>();
    private final Set<URI> failedSincePause = new HashSet<>();
    private int count;
    private boolean mayBeApplied;

    Attempts(Calls calls, Request request, Duration timeout) {
        this.calls = calls;
        this.request = request;
        this.timeout = timeout;
    }

    /** An attempt is open from the request for its token until its response or failure. */
    static final class Attempt {
        private final URI route;
        private final boolean detour;
        private final Arrival arrival;
        private long sentNanos;
        private Runnable distrust = () -> {};
        private @Nullable CompletableFuture<Reply> exchange;

        private Attempt(URI route, boolean detour, Arrival arrival) {
            this.arrival = arrival;
            this.route = route;
            this.detour = detour;
        }

        /** Whether the attempt left the client's usual route only to reach the leader. */
        boolean isDetour() {
            return detour;
        }

        URI route() {
            return route;
        }

        private boolean isSent() {
            return exchange != null;
        }

        /** Sends nothing more, and closes the connection unless a {@link SocketPool} can keep it. */
        void cancel() {
            if (exchange != null) {
                exchange.cancel(true);
            }
        }
    }

    /** The wait for one attempt. A renewal must reach the further addresses of its URLs in time too, and they are found during the call. */
    Duration patience() {
        Duration usual = calls.nodes().patience(timeout);
        Duration share = request.isUrgent() ? timeout.dividedBy(calls.nodes().inOrder().size() + 1L) : usual;
        return share.compareTo(usual) < 0 ? share : usual;
    }

    /**
     * The wait before a further attempt. It is longer if the cluster has been slow, if a second attempt is silent too,
     * or for a background request, but only while each route can still have its turn.
     */
    long silenceNanos(long leftNanos) {
        long least = patience().toNanos();
        boolean doubled = open.size() > 1 || request.isBackground();
        long wanted = Math.max(calls.nodes().patience().measuredNanos(), doubled ? 2 * least : least);
        if (wanted <= least) {
            return least;
        }
        return Math.max(least, Math.min(wanted, Math.min(leftNanos / 2, leftNanos - untried() * least)));
    }

    private int untried() {
        return Math.max(calls.nodes().round(), calls.nodes().inOrder().size()) - count;
    }

    /**
     * How long a background request goes on waiting, because a watch shows that the cluster is only busy. When a whole
     * fleet reports a change, further attempts would multiply its writes, and each would cost a handshake. The other
     * routes keep their turns, in case one connection is silent. Behind a single URL, the watch may have another node.
     */
    long busyNanos(Attempt attempt, long leftNanos) {
        if (!request.isBackground() || calls.nodes().size() == 1) {
            return 0;
        }
        Patience watched = calls.nodes().patience();
        long least = patience().toNanos();
        if (open.stream().map(Attempt::route).toList().containsAll(calls.nodes().inOrder())) {
            return watched.isStreaming() ? least : 0;
        }
        return watched.isLive(attempt.route) ? Math.min(least, leftNanos - (Math.max(0, untried()) + 1) * least) : 0;
    }

    /** Ends an attempt if there are too many. The oldest stays, because its node may be slow but working. */
    private void makeRoom() {
        if (open.size() >= Math.max(MAX_OPEN, calls.nodes().size())) {
            Attempt ended = open.remove(1);
            ended.cancel();
            mayBeApplied |= ended.isSent();
        }
    }

    /** The attempt that has received most of a result, and has not stalled. A renewal is small, and cannot wait for a trickle. */
    Optional<Attempt> arriving() {
        return open.isEmpty() || request.isUrgent()
                ? Optional.empty()
                : open.stream()
                        .filter(attempt -> attempt.arrival.hasAdvancedWithin(patience().multipliedBy(2)))
                        .max(Comparator.comparingLong(attempt -> attempt.arrival.bytes()));
    }

    /** Ends the other attempts. */
    void keepOnly(Attempt kept) {
        open.remove(kept);
        mayBeApplied |= isInFlight();
        cancelAll();
        open.add(kept);
    }

    /** The time that the request's body may need on a slow link. */
    long uploadNanos() {
        return patience().toNanos() * (request.body().length / UPLOAD_STEP_BYTES);
    }

    Attempt begin() {
        makeRoom();
        URI usual = nextRoute();
        URI route = count == 0 && suitsLeader() ? calls.nodes().leader().next().orElse(usual) : usual;
        Arrival arrival = calls.nodes().leavesForeignConnections() ? new Arrival() : new Arrival(Arrival.MAX_UNMARKED_BYTES);
        Attempt attempt = new Attempt(route, !route.equals(usual), arrival);
        latest.put(attempt.route, ++count);
        open.add(attempt);
        return attempt;
    }

    /** The route that was tried longest ago. */
    private URI nextRoute() {
        List<URI> all = calls.nodes().inOrder();
        return count == 0
                ? all.get(0)
                : all.stream().min(Comparator.comparing(this::isBusy).thenComparing(route -> latest.getOrDefault(route, 0))).orElseThrow();
    }

    /** Reads, watches and waits stay spread over the nodes. */
    private boolean suitsLeader() {
        return !request.isRead() && request.isAboutKeys();
    }

    private boolean isBusy(URI route) {
        return count - latest.getOrDefault(route, 0) < PASSED_OVER && open.stream().anyMatch(attempt -> attempt.route.equals(route));
    }

    /** @param finished runs on a worker or the caller's thread, with the response or the failure */
    void send(Attempt attempt, String secret, BiConsumer<@Nullable Reply, @Nullable Throwable> finished) {
        Optional<Runnable> suspect = Optional.ofNullable(suspects.remove(attempt.route));
        suspect.ifPresent(Runnable::run);
        attempt.sentNanos = System.nanoTime();
        Calls.Sent sent = calls.attempt(attempt.route, request, secret, attempt.arrival, suspect.isPresent(), finished);
        attempt.distrust = sent.distrust();
        attempt.exchange = sent.response();
    }

    boolean isOpen(Attempt attempt) {
        return open.contains(attempt);
    }

    /** Whether the attempt is open, and no later one is. */
    boolean isLatest(Attempt attempt) {
        return !open.isEmpty() && open.get(open.size() - 1).equals(attempt);
    }

    /** Returns whether the attempt was open. */
    boolean end(Attempt attempt) {
        return open.remove(attempt);
    }

    /** The attempt's connection was silent or broken. If its route is tried again, that must be on a new connection. */
    void suspect(Attempt attempt) {
        if (attempt.isSent()) {
            suspects.put(attempt.route, attempt.distrust);
            calls.nodes().failed(attempt.route);
        }
    }

    void failed(Attempt attempt) {
        failedSincePause.add(attempt.route);
        calls.nodes().failed(attempt.route);
    }

    /** A node that waited for an election was passed over as slow, and the next in line may be the hung leader. */
    void answered(Attempt attempt, Reply reply) {
        if (request.isSmall() && reply.body().length <= DirectSockets.MAX_BODY_BYTES) {
            calls.nodes().patience().took(System.nanoTime() - attempt.sentNanos);
        }
        if (suitsLeader()) {
            reply.headers().firstValue("Kv-Leader").ifPresent(leader ->
                    calls.nodes().leader().answered(attempt.route, reply.headers().firstValue("Kv-Served-By").orElse(""), leader));
        }
        if (latest.size() > 1) {
            calls.nodes().prefer(attempt.route);
        }
    }

    /** The next attempt goes to the same route. */
    void again(Attempt attempt) {
        latest.put(attempt.route, -PASSED_OVER);
    }

    boolean isNextUntriedSincePause() {
        return !failedSincePause.contains(nextRoute());
    }

    void paused() {
        failedSincePause.clear();
    }

    /** Whether an attempt is in flight, or a route has not been tried. */
    boolean mayGetAnotherAnswer() {
        return isInFlight() || count < calls.nodes().round() || !latest.containsKey(nextRoute());
    }

    void endedWithUnknownOutcome() {
        mayBeApplied = true;
    }

    /** Whether an attempt that has ended may have been applied. */
    boolean mayBeApplied() {
        return mayBeApplied;
    }

    boolean isUnused() {
        return count == 0;
    }

    boolean isInFlight() {
        return open.stream().anyMatch(Attempt::isSent);
    }

    boolean awaitsOnlyTokens() {
        return !open.isEmpty() && !isInFlight();
    }

    void cancelAll() {
        open.forEach(Attempt::cancel);
        open.clear();
    }
}
