package io.canvass.client;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Finds a node for the stream of a {@link WatchGroup}, and tells when none serves it. One thread at a time uses it. */
final class WatchRoutes {
    private static final int MAX_DOUBLINGS = 4;
    private static final System.Logger LOG = System.getLogger(Watch.class.getName());

    private final Calls calls;
    private final RouteFailures reasons;
    private final Denials denials;
    private final Deque<URI> tried = new ArrayDeque<>();
    private final Map<URI, Connections.Pool> suspects = new HashMap<>();
    private volatile boolean inTokenSupplier;
    private Optional<Reply> refusal = Optional.empty();
    private int failures;
    /** The number of attempts since a node last accepted the stream, and how many of them it left unanswered. */
    private int unaccepted;
    private int unanswered;
    /** Guarded by the monitor of the client's groups. */
    private boolean inOutage;

    /** The node or a proxy has answered, but has no room for the stream. */
    static final class FullException extends IOException {
        private static final long serialVersionUID = 1;

        FullException(CanvassException cause) {
            super(cause);
        }
    }

    WatchRoutes(Calls calls) {
        this.calls = calls;
        this.denials = new Denials(calls);
        this.reasons = new RouteFailures(calls.nodes());
    }

    /** Thread-safe. */
    String lastFailure() {
        return inTokenSupplier ? "the token supplier did not return." + Hints.TOKEN : reasons.describe();
    }

    /** The next stream follows no failure, so it begins with the preferred route. */
    void startAgain() {
        tried.clear();
        failures = 0;
    }

    /** The pause before the next attempt. It is zero until each route has failed. */
    long pauseMillis() {
        if (failures == 0 || failures % calls.nodes().round() != 0) {
            return 0;
        }
        long millis = calls.pauseMillis(Backoff.millis(failures / calls.nodes().round(), refusal));
        refusal = Optional.empty();
        return millis;
    }

    /** Begins an attempt, on the route that was tried longest ago. */
    URI next() {
        List<URI> routes = calls.nodes().inOrder();
        tried.retainAll(routes);
        suspects.keySet().retainAll(routes);
        URI next = routes.stream().filter(route -> !tried.contains(route)).findFirst().orElseGet(tried::remove);
        tried.add(next);
        failures++;
        unaccepted++;
        denials.clear();
        return next;
    }

    /**
     * Returns the cluster that has accepted the request.
     *
     * @param sent gets each stream as soon as its request is sent, and must close the last one
     * @throws IOException if the request should be sent again
     * @throws CanvassException if the whole request is refused
     */
    Optional<String> open(URI route, Request request, Consumer<WatchStream> sent)
            throws IOException, InterruptedException {
        Denials.Credentials credentials = credentials();
        Optional.ofNullable(suspects.remove(route)).ifPresent(calls.connections()::distrust);
        WatchStream stream = new WatchStream(calls, route, request, credentials.token());
        sent.accept(stream);
        // If no node answers on this connection, the route's next attempt avoids it.
        stream.pool().ifPresent(pool -> suspects.put(route, pool));
        Reply reply = awaitReply(stream);
        suspects.remove(route);
        reply.cluster().ifPresent(calls::answeredBy);
        if (reply.status() == 200) {
            reasons.answered(route);
            calls.tokens().accepted();
            return reply.cluster();
        }
        stream.close();
        CanvassException failure = CanvassException.of(reply);
        if (failure instanceof UnavailableException || Reply.isTemporary(reply.status())) {
            refusal = Optional.of(reply);
            throw reply.status() == 429 ? new FullException(failure) : new IOException(failure);
        }
        if (!denials.add(credentials, failure)) {
            throw failure;
        }
        return open(route, request, sent);
    }

    private Denials.Credentials credentials() {
        inTokenSupplier = true;
        try {
            return denials.requireUntried(calls.tokens().now());
        } finally {
            inTokenSupplier = false;
        }
    }

    /** Each unanswered attempt doubles the wait, in case all nodes are slow. */
    private Reply awaitReply(WatchStream stream) throws IOException, InterruptedException {
        long doubled = calls.nodes().patience(calls.timeout()).toNanos() << Math.min(unanswered, MAX_DOUBLINGS);
        long nanos = Math.max(doubled, calls.nodes().patience().measuredNanos());
        try {
            return stream.awaitReply(nanos);
        } catch (TimeoutException e) {
            unanswered++;
            throw new IOException("No response within " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms", e);
        }
    }

    /** Returns the error for watches that have not begun, if no further attempt can help them. */
    Optional<CanvassException> failed(URI route, IOException failure) {
        if (failure instanceof ForeignResponseException && !calls.nodes().leavesForeignConnections()) {
            suspects.remove(route);
        }
        reasons.add(route, failure);
        calls.nodes().failed(route);
        return reasons.permanent(route, CanvassException.Outcome.NOT_APPLIED);
    }

    /** Present, and logged once, if no node has accepted the stream. */
    Optional<CanvassException> outage(IOException failure) {
        if (unaccepted < calls.nodes().round()) {
            return Optional.empty();
        }
        String message = "None of the nodes " + calls.nodes() + " serves watches, so changes are delayed. The client"
                + " keeps trying. The last failure: " + reasons.describe();
        if (!inOutage && calls.watches().inOutage.getAndIncrement() == 0) {
            LOG.log(System.Logger.Level.WARNING, message);
        }
        inOutage = true;
        return Optional.of(
                new UnavailableException("unavailable", message, CanvassException.Outcome.NOT_APPLIED, failure));
    }

    /** A node has refused a request that the watch can correct. */
    void answered() {
        unaccepted = 0;
    }

    /**
     * A stream has brought an event.
     *
     * @param advanced whether a watch has reached a new revision
     */
    void worked(boolean advanced, boolean isProgress) {
        // A connection to an idle cluster worked too, although the revision has not changed.
        failures = advanced ? 0 : isProgress ? Math.min(failures, 1) : failures;
        unaccepted = 0;
        unanswered = 0;
        refusal = Optional.empty();
        if (endOutage()) {
            LOG.log(System.Logger.Level.INFO, "The nodes " + calls.nodes() + " serve watches again");
        }
    }

    /** Returns whether this was the client's last group in an outage. */
    boolean endOutage() {
        boolean last = inOutage && calls.watches().inOutage.decrementAndGet() == 0;
        inOutage = false;
        return last;
    }
}
