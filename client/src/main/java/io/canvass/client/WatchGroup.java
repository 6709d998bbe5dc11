package io.canvass.client;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The watches that share a stream, and its thread. One request names all of them with their positions, so it needs no
 * session on a node. It is replaced when a watch joins, or when events arrive for one that has left.
 */
final class WatchGroup {
    /** A longer request costs the node more, and a proxy may refuse it. This also keeps the node's limit of watches. */
    private static final int MAX_REQUEST_CHARS = 3000;
    /** For a watch's revision, and for the escaping of its target. */
    private static final int SPARE_CHARS = 40;
    private static final int MAX_DOUBLINGS = 4;
    private static final System.Logger LOG = System.getLogger(Watch.class.getName());

    private final Calls calls;
    private final RouteFailures reasons;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean inTokenSupplier;
    // Changed only under the monitor of the client's groups.
    /** With the characters that each takes in the request. */
    private final Map<Watch, Integer> members = new ConcurrentHashMap<>();
    private boolean reserved;
    /** Whether the stream lacks a member, or has events that nobody wants. */
    private boolean outdated;
    /** Whether the stream has delivered what was due at its start, so that frequent replacements starve no watch. */
    private boolean settled;
    private volatile boolean leaving;
    private volatile Runnable disconnect = () -> {};
    // Used only by the thread.
    private final Denials denials;
    private final Map<URI, Connections.Pool> suspects = new HashMap<>();
    private Optional<Reply> refusal = Optional.empty();
    private int failures;
    /** The number of attempts since a node last accepted the stream, and how many of them it left unanswered. */
    private int unaccepted;
    private int unanswered;
    private boolean inOutage;

    WatchGroup(Calls calls, Watch first) {
        this.calls = calls;
        this.denials = new Denials(calls);
        this.reasons = new RouteFailures(calls.nodes());
        members.put(first, size(first));
    }

    private static int size(Watch watch) {
        return watch.feed().request().target().length() + SPARE_CHARS;
    }

    boolean tryAdd(Watch watch) {
        int size = size(watch);
        if (reserved || size + members.values().stream().mapToInt(Integer::intValue).sum() > MAX_REQUEST_CHARS) {
            return false;
        }
        members.put(watch, size);
        update(true, settled);
        return true;
    }

    boolean removeAndEndIfEmpty(Watch watch) {
        members.remove(watch);
        if (members.isEmpty()) {
            ended.countDown();
            update(true, true);
        }
        return members.isEmpty();
    }

    /** If this is the only member, no other may join from now on. */
    boolean reserveFor(Watch watch) {
        reserved |= members.keySet().equals(Set.of(watch));
        return reserved;
    }

    String lastFailure() {
        return inTokenSupplier ? "the token supplier did not return." + Hints.TOKEN : reasons.describe();
    }

    private void update(boolean isOutdated, boolean isSettled) {
        synchronized (calls.watches()) {
            outdated |= isOutdated;
            settled = isSettled;
            if (outdated && settled) {
                leaving = true;
                disconnect.run();
            }
        }
    }

    /** The members of the next stream. */
    private List<Watch> renew() {
        synchronized (calls.watches()) {
            outdated = false;
            settled = false;
            leaving = false;
            return List.copyOf(members.keySet());
        }
    }

    void run() {
        try {
            followAnyNode();
        } catch (InterruptedException | RuntimeException | Error e) {
            synchronized (calls.watches()) {
                List.copyOf(members.keySet()).forEach(watch -> watch.end(e));
            }
        } finally {
            if (inOutage) {
                calls.watches().inOutage.decrementAndGet();
            }
        }
    }

    private void followAnyNode() throws InterruptedException {
        Deque<URI> tried = new ArrayDeque<>();
        for (List<Watch> watches = renew(); !watches.isEmpty(); watches = renew()) {
            URI route = nextRoute(tried);
            failures++;
            unaccepted++;
            denials.clear();
            try {
                follow(route, watches);
            } catch (IOException e) {
                failed(route, e, watches);
            } catch (CanvassException e) {
                refusedAll(route, e, watches);
            }
            if (leaving) {
                tried.clear();
                failures = 0;
            } else if (failures > 0 && failures % calls.nodes().round() == 0) {
                long millis = calls.pauseMillis(Backoff.millis(failures / calls.nodes().round(), refusal));
                refusal = Optional.empty();
                boolean unused = ended.await(millis, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** The route that was tried longest ago. */
    private URI nextRoute(Deque<URI> tried) {
        List<URI> routes = calls.nodes().inOrder();
        tried.retainAll(routes);
        suspects.keySet().retainAll(routes);
        URI next = routes.stream().filter(route -> !tried.contains(route)).findFirst().orElseGet(tried::remove);
        tried.add(next);
        return next;
    }

    /** A running watch waits if a new token can help. */
    private void refusedAll(URI route, CanvassException failure, List<Watch> watches) {
        boolean waiting = false;
        for (Watch watch : watches) {
            if (watch.feed().hasBegun() && calls.tokens().awaitsRenewal(failure)) {
                waiting = true;
            } else if (members.containsKey(watch) && watch.recover(failure)) {
                unaccepted = 0;
            }
        }
        if (waiting) {
            failed(route, new IOException(failure), watches);
        }
    }

    private void failed(URI route, IOException failure, List<Watch> watches) {
        if (leaving) {
            return;
        }
        if (failure instanceof ForeignResponseException && !calls.nodes().leavesForeignConnections()) {
            suspects.remove(route);
        }
        reasons.add(route, failure);
        calls.nodes().failed(route);
        reasons.permanent(route, CanvassException.Outcome.NOT_APPLIED).ifPresent(permanent ->
                watches.stream().filter(watch -> !watch.feed().hasBegun()).forEach(watch -> watch.end(permanent)));
        Optional<CanvassException> outage = unaccepted < calls.nodes().round()
                || members.keySet().stream().noneMatch(watch -> watch.feed().hasBegun())
                ? Optional.empty()
                : Optional.of(outage(failure));
        members.keySet().forEach(watch -> watch.interrupted(outage));
    }

    private CanvassException outage(IOException failure) {
        String message = "None of the nodes " + calls.nodes() + " serves watches, so changes are delayed. The client"
                + " keeps trying. The last failure: " + reasons.describe();
        if (!inOutage && calls.watches().inOutage.getAndIncrement() == 0) {
            LOG.log(System.Logger.Level.WARNING, message);
        }
        inOutage = true;
        return new UnavailableException("unavailable", message, CanvassException.Outcome.NOT_APPLIED, failure);
    }

    private static Request request(List<Watch> watches) {
        Request request = watches.size() == 1
                ? watches.get(0).feed().request()
                : Request.of("GET", "/v1/watch").query("watches",
                        String.join(" ", watches.stream().map(watch -> watch.feed().request().target()).toList()));
        if (request.path().equals("/v1/watch")) {
            // A node without a majority refuses a linearizable start, so an accepted watch is current.
            request.query("consistency", "linearizable");
        }
        return request.query("progress", WatchStream.PROGRESS.toSeconds() + "s")
                // Without this, a partitioned node would keep reporting progress while it misses changes.
                .query("require-leader", "true")
                .header("Accept", "application/x-ndjson");
    }

    /**
     * @throws IOException when the stream should be resumed
     * @throws CanvassException if the whole request is refused
     */
    private void follow(URI route, List<Watch> watches) throws IOException, InterruptedException {
        Denials.Credentials sent = credentials();
        Optional.ofNullable(suspects.remove(route)).ifPresent(calls.connections()::distrust);
        try (WatchStream stream = new WatchStream(calls, route, request(watches), sent.token())) {
            disconnect = stream::close;
            if (leaving) {
                return;
            }
            // The connection is a suspect until a node has answered on it.
            stream.pool().ifPresent(pool -> suspects.put(route, pool));
            Reply reply = awaitReply(stream);
            suspects.remove(route);
            reply.cluster().ifPresent(calls::answeredBy);
            if (reply.status() == 200) {
                reasons.answered(route);
                calls.tokens().accepted();
                read(stream, route, watches, reply.cluster());
                return;
            }
            CanvassException failure = CanvassException.of(reply);
            if (failure instanceof UnavailableException || Reply.isTemporary(reply.status())) {
                refusal = Optional.of(reply);
                throw new IOException(failure);
            }
            if (!denials.add(sent, failure)) {
                throw failure;
            }
        }
        follow(route, watches);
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

    private void read(WatchStream stream, URI route, List<Watch> watches, Optional<String> cluster)
            throws IOException, InterruptedException {
        int returns = calls.nodes().spread().returns();
        // The watches that take this stream's events, and those of them that have had one.
        Set<Watch> served = new HashSet<>(watches);
        Set<Watch> answered = new HashSet<>();
        boolean caughtUp = watches.size() == 1;
        while (!leaving) {
            String line = stream.line();
            JsonObject event = WatchStream.parse(line);
            String kind = event.text("event");
            long number = event.number("watch");
            if (kind.equals("goodbye") || number < 0 || number >= watches.size()) {
                throw new IOException(kind);
            }
            accepted();
            calls.nodes().patience().streamed(route);
            Watch watch = watches.get((int) number);
            boolean progress = kind.equals("progress");
            boolean needsOther = progress && calls.nodes().spread().shouldLeave(calls, route, returns);
            if (!members.containsKey(watch) || !served.contains(watch)) {
                served.remove(watch);
                needsOther |= !progress;
            } else {
                try {
                    take(watch, event, line.length(), answered.add(watch), cluster);
                } catch (CanvassException e) {
                    served.remove(watch);
                    needsOther |= watch.recover(e) || kind.equals("compacted");
                }
            }
            caughtUp |= progress;
            // A node ends the stream after a compacted watch.
            boolean over = served.isEmpty() || kind.equals("compacted");
            update(needsOther, over || (caughtUp && served.stream().noneMatch(this::isLoading)));
        }
    }

    private boolean isLoading(Watch watch) {
        return members.containsKey(watch) && watch.feed().isLoading();
    }

    private void take(Watch watch, JsonObject event, int length, boolean isFirst, Optional<String> cluster)
            throws InterruptedException {
        String kind = event.text("event");
        if (isFirst) {
            // A refusal may only mean that this is another cluster.
            watch.feed().accepted(cluster);
            if (kind.equals("refused")) {
                JsonObject problem = event.object("error").orElse(JsonObject.EMPTY);
                throw CanvassException.of((int) problem.number("status"), problem);
            }
            watch.accepted(cluster);
        }
        long before = watch.feed().revision();
        watch.take(kind, event, length);
        // A connection to an idle cluster worked too, although the revision has not changed.
        failures = watch.feed().revision() != before ? 0 : kind.equals("progress") ? Math.min(failures, 1) : failures;
        if (watch.isBehind() && calls.watches().isolate(watch, this)) {
            watch.awaitListener();
        }
    }

    private void accepted() {
        unaccepted = 0;
        unanswered = 0;
        refusal = Optional.empty();
        if (inOutage && calls.watches().inOutage.decrementAndGet() == 0) {
            LOG.log(System.Logger.Level.INFO, "The nodes " + calls.nodes() + " serve watches again");
        }
        inOutage = false;
    }
}
