package io.canvass.client;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/** The attempts of one {@link Call}: which are open, and where the next one goes. The call's lock guards it. */
final class Attempts {
    /** The most open attempts, unless there are more routes than this. */
    private static final int MAX_OPEN = 4;
    /** A route with an open attempt is tried again after this many others. Only that one connection may be silent. */
    private static final int PASSED_OVER = 5;

    private final Calls calls;
    private final List<Attempt> open = new ArrayList<>();
    /** The number of each route's latest attempt. */
    private final Map<URI, Integer> latest = new HashMap<>();
    private final Map<URI, Connections.Pool> suspects = new HashMap<>();
    private final Set<URI> failedSincePause = new HashSet<>();
    private int count;

    Attempts(Calls calls) {
        this.calls = calls;
    }

    /** An attempt is open from the request for its token until its response or failure. */
    static final class Attempt {
        private final URI route;
        private Connections.@Nullable Pool pool;
        private @Nullable CompletableFuture<Reply> exchange;

        private Attempt(URI route) {
            this.route = route;
        }

        URI route() {
            return route;
        }

        private boolean isSent() {
            return exchange != null;
        }

        /** Closes the connection. */
        void cancel() {
            if (exchange != null) {
                exchange.cancel(true);
            }
        }
    }

    /**
     * Ends an attempt if there are too many. The oldest stays, because its node may be slow but working.
     *
     * @return whether the ended attempt was sent
     */
    boolean makeRoom() {
        if (open.size() < Math.max(MAX_OPEN, calls.nodes().size())) {
            return false;
        }
        Attempt ended = open.remove(1);
        ended.cancel();
        return ended.isSent();
    }

    Attempt begin() {
        Attempt attempt = new Attempt(nextRoute());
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

    private boolean isBusy(URI route) {
        return count - latest.getOrDefault(route, 0) < PASSED_OVER && open.stream().anyMatch(attempt -> attempt.route.equals(route));
    }

    CompletableFuture<Reply> send(Attempt attempt, HttpRequest request) {
        Connections.Pool suspect = suspects.remove(attempt.route);
        if (suspect != null) {
            calls.connections().distrust(suspect);
        }
        Connections.Exchange<Reply> exchange = calls.connections().send(request, HttpResponse.BodySubscribers::ofByteArray,
                (response, body) -> new Reply(response.statusCode(), response.headers(), body));
        attempt.pool = exchange.pool();
        attempt.exchange = exchange.response();
        return exchange.response();
    }

    boolean isOpen(Attempt attempt) {
        return open.contains(attempt);
    }

    /** Returns whether the attempt was open. */
    boolean end(Attempt attempt) {
        return open.remove(attempt);
    }

    /** The attempt's connection was silent or broken. If its route is tried again, that must be on a new connection. */
    void suspect(Attempt attempt) {
        if (attempt.pool != null) {
            suspects.put(attempt.route, attempt.pool);
            calls.nodes().failed(attempt.route);
        }
    }

    void failed(Attempt attempt) {
        failedSincePause.add(attempt.route);
        calls.nodes().failed(attempt.route);
    }

    /** A node that waited for an election was passed over as slow, and the next in line may be the hung leader. */
    void answered(Attempt attempt) {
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
