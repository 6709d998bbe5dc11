package io.canvass.client;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * One stream of a {@link WatchGroup}, and the watches that its request names. One thread opens and reads it. The other
 * methods need the monitor of the client's groups.
 */
final class Subscription {
    /**
     * A new stream that sends more characters than this before it has caught up does not replace the running stream.
     */
    private static final int MAX_READ_AHEAD = 1 << 20;

    final URI route;
    private final Calls calls;
    private final List<Watch> watches;
    private final Request request;
    private final int returns;
    /** The watches that another stream served when the request was made. */
    private final Set<Watch> running;
    private final Deque<Event> readAhead = new ArrayDeque<>();
    private Optional<String> cluster = Optional.empty();
    private volatile @Nullable WatchStream stream;
    private volatile boolean closed;
    /** The watches that take this stream's events, and those of them that have had one. */
    private final Set<Watch> served;
    private final Set<Watch> answered = new HashSet<>();
    private boolean caughtUp;

    /** @param length the size in characters */
    record Event(Watch watch, String kind, JsonObject json, int length) {
        boolean isProgress() {
            return kind.equals("progress");
        }

        /** A node ends the stream after it has reported that a watch's revision is compacted. */
        boolean isLast() {
            return kind.equals("compacted");
        }
    }

    /** @param replaced the stream that runs until this one has taken over */
    Subscription(Calls calls, URI route, Collection<Watch> watches, @Nullable Subscription replaced) {
        this.calls = calls;
        this.route = route;
        this.watches = List.copyOf(watches);
        this.served = new HashSet<>(watches);
        this.running = replaced == null ? Set.of() : Set.copyOf(replaced.served);
        this.returns = calls.nodes().spread().returns();
        // Only the request for several watches reports when they have caught up, and lets a full node refuse a single
        // watch.
        this.caughtUp = watches.size() == 1 && replaced == null && !this.watches.get(0).feed().isOptional();
        this.request = withOptions(caughtUp ? this.watches.get(0).feed().request() : requestForAll());
    }

    private Request requestForAll() {
        return Request.of("GET", "/v1/watch").query("watches",
                String.join(" ", watches.stream().map(watch -> watch.feed().request().target()).toList()));
    }

    private static Request withOptions(Request request) {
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
     * Sends the request. Returns false if the stream cannot continue a watch that another stream serves, or has too
     * much to catch up. Until it has caught up, a compaction would end such a watch.
     *
     * @see WatchRoutes#open
     */
    boolean open(WatchRoutes routes) throws IOException, InterruptedException {
        cluster = routes.open(route, request, sent -> {
            stream = sent;
            if (closed) {
                sent.close();
            }
        });
        if (!isReplacement()) {
            return true;
        }
        for (int chars = 0; chars < MAX_READ_AHEAD; ) {
            Event event = read();
            if (event.isLast() || (event.kind().equals("refused") && running.contains(event.watch()))) {
                return false;
            }
            readAhead.add(event);
            if (event.isProgress()) {
                return !event.json().isTrue("behind");
            }
            chars += event.length();
        }
        return false;
    }

    boolean isReplacement() {
        return !running.isEmpty();
    }

    /** @throws IOException when the stream has ended */
    Event next() throws IOException {
        return readAhead.isEmpty() ? read() : readAhead.remove();
    }

    private Event read() throws IOException {
        WatchStream open = stream;
        if (open == null) {
            throw new IllegalStateException("The stream was not opened");
        }
        String line = open.line();
        JsonObject json = WatchStream.parse(line);
        String kind = json.text("event");
        long number = json.number("watch");
        if (kind.equals("goodbye") || number < 0 || number >= watches.size()) {
            throw new IOException(kind);
        }
        calls.nodes().patience().streamed(route);
        return new Event(watches.get((int) number), kind, json, line.length());
    }

    /**
     * Passes the event to its watch. Returns false if nobody wants it.
     *
     * @throws CanvassException if the stream cannot serve that watch
     */
    boolean deliver(Event event) {
        Watch watch = event.watch();
        caughtUp |= event.isProgress();
        if (!served.contains(watch)) {
            return false;
        }
        if (answered.add(watch)) {
            // The cluster is checked first, because a refusal may only mean that this is another cluster.
            watch.feed().accepted(cluster);
            if (event.kind().equals("refused")) {
                JsonObject problem = event.json().object("error").orElse(JsonObject.EMPTY);
                throw CanvassException.of((int) problem.number("status"), problem);
            }
            watch.accepted(cluster);
        }
        watch.take(event.kind(), event.json(), event.length());
        return true;
    }

    Set<Watch> served() {
        return served;
    }

    /** Whether the stream has delivered what was due at its start, so that frequent replacements starve no watch. */
    boolean isSettled() {
        return caughtUp && !answered.isEmpty() && served.stream().noneMatch(watch -> watch.feed().isLoading());
    }

    /** Whether the client now prefers another route. */
    boolean shouldLeave() {
        return calls.nodes().spread().shouldLeave(calls, route, returns);
    }

    /** Any thread may call it, and it does not block. */
    void close() {
        closed = true;
        WatchStream open = stream;
        if (open != null) {
            open.close();
        }
    }
}
