package io.canvass.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reports every change to the watched keys until the watch is closed. If its node stops, hangs or disconnects, the watch
 * resumes on another node at the same revision: nothing is missed and nothing is reported twice. If the watch cannot resume, it
 * notifies the {@link WatchListener}.
 */
public final class Watch implements AutoCloseable, Open {
    private static final Duration PROGRESS = Duration.ofSeconds(2);
    /** Time without an event after which the connection is considered dead. */
    private static final long SILENCE_NANOS = PROGRESS.multipliedBy(5).dividedBy(2).toNanos();
    private static final long MAX_PAUSE_MILLIS = 1000;
    private static final int MAX_ROUNDS = 5;
    private static final long UNKNOWN = -1;

    private final Calls calls;
    private final String what;
    private final String name;
    private final boolean withInitial;
    private final WatchListener listener;
    private final CompletableFuture<Void> connected = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    /** The last revision that was reported completely. */
    private volatile long revision = UNKNOWN;
    private volatile long lastEventNanos;
    /** Whether the current connection has reported progress. Used only by the watch's thread. */
    private boolean progressed;
    private volatile String lastFailure = "no node answered.";
    /** The response body of the current connection. */
    private volatile InputStream stream = InputStream.nullInputStream();

    /** @param what the parameter that selects the keys: {@code key64} or {@code prefix64} */
    Watch(Calls calls, String what, String name, boolean withInitial, WatchListener listener) {
        this.calls = calls;
        this.what = what;
        this.name = name;
        this.withInitial = withInitial;
        this.listener = listener;
    }

    /** Returns when a node has begun to report changes. */
    Watch start(Duration timeout) {
        calls.opened(this);
        Calls.daemon("canvass-watch " + name, this::run).start();
        try {
            connected.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return this;
        } catch (ExecutionException e) {
            throw Results.reason(e);
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw new CanvassException(
                    "interrupted", "The thread was interrupted before the watch began", CanvassException.Outcome.NOT_APPLIED, e);
        } catch (TimeoutException e) {
            close();
            throw new UnavailableException(
                    "unavailable",
                    "None of the nodes " + calls.nodes() + " started the watch in time. The last failure: " + lastFailure,
                    CanvassException.Outcome.NOT_APPLIED,
                    e);
        }
    }

    /** The revision up to which all changes have been reported, or -1 before the first event. */
    public long revision() {
        return revision;
    }

    /** Ends the watch. The listener may still be called once. */
    @Override
    public void close() {
        closed.complete(null);
        calls.ended(this);
        closeQuietly(stream);
    }

    /** Like {@link #close}, without blocking. */
    @Override
    public CompletableFuture<?> closeAsync() {
        close();
        return closed;
    }

    private void run() {
        int failures = 0;
        List<URI> nodes = calls.nodes().inOrder();
        for (int turn = 0; !closed.isDone(); turn = (turn + 1) % nodes.size()) {
            URI node = nodes.get(turn);
            long before = revision;
            progressed = false;
            try {
                // Each round waits longer, in case all nodes are slow.
                follow(node, calls.nodes().patience(calls.timeout()).multipliedBy(Math.min(MAX_ROUNDS, 1 + failures / nodes.size())));
            } catch (IOException e) {
                lastFailure = Hints.describe(node, e);
                if (!closed.isDone()) {
                    calls.nodes().failed(node);
                }
            } catch (RevisionCompactedException e) {
                if (!withInitial) {
                    end(e);
                    return;
                }
                revision = UNKNOWN;
            } catch (CanvassException e) {
                end(e);
                return;
            } catch (RuntimeException | Error e) {
                // The listener most likely threw this exception.
                end(new CanvassException("client-error", "The watch failed: " + e, CanvassException.Outcome.NOT_APPLIED, e));
                return;
            }
            // A connection to an idle cluster worked too, although the revision has not changed.
            failures = revision != before ? 0 : progressed ? 1 : failures + 1;
            pause(failures);
        }
    }

    private void end(CanvassException reason) {
        calls.ended(this);
        // If the watch has not started yet, the exception goes to the caller.
        boolean begun = !connected.completeExceptionally(reason);
        if (closed.complete(null) && begun) {
            listener.ended(reason);
        }
    }

    /** Pauses each time that all nodes have been tried. */
    private void pause(int failures) {
        if (failures == 0 || failures % calls.nodes().size() != 0) {
            return;
        }
        try {
            closed.get(calls.pauseMillis(Math.min(MAX_PAUSE_MILLIS, 50L * failures)), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            end(new CanvassException("interrupted", "The watch's thread was interrupted", CanvassException.Outcome.NOT_APPLIED, e));
        } catch (ExecutionException | TimeoutException e) {
            // Continue with the next attempt.
        }
    }

    private Request request() {
        Request request = Request.of("GET", "/v1/watch")
                .query(what, Request.base64(name))
                .query("progress", PROGRESS.toSeconds() + "s")
                // Without this, a partitioned node would keep reporting progress while it misses changes.
                .query("require-leader", "true")
                .header("Accept", "application/x-ndjson");
        if (revision != UNKNOWN) {
            return request.header("Last-Event-ID", Long.toString(revision));
        }
        request.query("consistency", "linearizable");
        return withInitial ? request.query("initial", "true") : request;
    }

    /** @throws IOException when the stream should be resumed */
    private void follow(URI node, Duration patience) throws IOException {
        HttpResponse<InputStream> response;
        try {
            response = calls.http().send(calls.to(node, request(), patience), HttpResponse.BodyHandlers.ofInputStream());
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        try (InputStream body = response.body()) {
            if (response.statusCode() != 200) {
                throw refused(response, body);
            }
            lastEventNanos = System.nanoTime();
            ScheduledFuture<?> check = calls.timer().scheduleWithFixedDelay(
                    () -> endSilence(body), SILENCE_NANOS / 5, SILENCE_NANOS / 5, TimeUnit.NANOSECONDS);
            stream = body;
            try {
                new Events().read(new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8)));
            } finally {
                check.cancel(false);
            }
        }
    }

    private static IOException refused(HttpResponse<InputStream> response, InputStream body) throws IOException {
        CanvassException refusal = CanvassException.of(new Reply(response.statusCode(), response.headers(), body.readAllBytes()));
        if (refusal instanceof UnavailableException || response.statusCode() == 429) {
            return new IOException(refusal);
        }
        throw refusal;
    }

    private void endSilence(InputStream body) {
        if (System.nanoTime() - lastEventNanos > SILENCE_NANOS) {
            closeQuietly(body);
        }
    }

    private static void closeQuietly(InputStream body) {
        try {
            body.close();
        } catch (IOException e) {
            // The reading thread handles a broken stream.
        }
    }

    /** The events of one connection. */
    private final class Events {
        private final List<Entry> initial = new ArrayList<>();
        /** Collects the changes of a large revision, which arrive in several events. */
        private final List<Change> parts = new ArrayList<>();

        void read(BufferedReader lines) throws IOException {
            for (String line = lines.readLine(); line != null && !closed.isDone(); line = lines.readLine()) {
                JsonObject event = parse(line);
                take(event.string("event").orElse(""), event);
                // Set after the listener returns, so that a slow listener is not mistaken for a dead connection.
                lastEventNanos = System.nanoTime();
            }
            throw new IOException("The stream ended");
        }

        /** A broken connection can truncate a line. */
        private static JsonObject parse(String line) throws IOException {
            try {
                return JsonObject.of(Json.read(line));
            } catch (IllegalArgumentException e) {
                throw new IOException("The connection was lost in the middle of an event", e);
            }
        }

        private void take(String kind, JsonObject event) throws IOException {
            long at = event.number("revision");
            switch (kind) {
                case "connected" -> connected(event);
                case "item" -> initial.add(Entry.of(event, at));
                case "synced" -> {
                    listener.initial(List.copyOf(initial), at);
                    initial.clear();
                    revision = at;
                    connected.complete(null);
                }
                case "change" -> changed(at, event);
                case "progress" -> {
                    revision = at;
                    progressed = true;
                }
                case "compacted" -> throw new RevisionCompactedException(
                        "revision-compacted",
                        "The changes after revision " + revision + " have been compacted and are no longer available",
                        event.number("compactRevision"));
                case "lagging", "goodbye" -> throw new IOException(kind);
                default -> {
                    // Ignore event types from newer servers.
                }
            }
        }

        private void connected(JsonObject event) {
            if (revision != UNKNOWN || !withInitial) {
                revision = event.has("revision") ? event.number("revision") : revision;
                connected.complete(null);
            }
        }

        private void changed(long at, JsonObject event) {
            event.objects("changes").forEach(change -> parts.add(Change.of(change, at)));
            if (!event.isTrue("more")) {
                listener.changed(at, List.copyOf(parts));
                parts.clear();
                revision = at;
            }
        }
    }
}
