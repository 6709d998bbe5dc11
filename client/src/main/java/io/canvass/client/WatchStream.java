package io.canvass.client;

import java.io.BufferedReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One request for events. It closes itself if a read gets nothing for too long. A slow listener does not count. */
final class WatchStream implements AutoCloseable {
    static final Duration PROGRESS = Duration.ofSeconds(2);
    /** A node that pauses for three seconds keeps its streams. */
    static final long SILENCE_NANOS = PROGRESS.multipliedBy(3).toNanos();

    private final Calls calls;
    private final long sentNanos = System.nanoTime();
    private final CompletableFuture<Response> response;
    private final Optional<Connections.Pool> pool;
    private BufferedReader lines = new BufferedReader(Reader.nullReader());
    private volatile Future<?> check = CompletableFuture.completedFuture(true);
    private volatile boolean reading;
    private volatile long readingSinceNanos;
    private volatile boolean silent;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    record Response(int status, HttpHeaders headers, InputStream body) {}

    /** The request has no timeout of its own, because from Java 26 that would also end the stream. */
    WatchStream(Calls calls, URI route, Request request, String token) throws IOException {
        if (calls.timer().isShutdown()) {
            throw CanvassException.closed(CanvassException.Outcome.NOT_APPLIED);
        }
        this.calls = calls;
        if (calls.sockets().canCarry(route, request)) {
            request.expected().forEach(identity -> request.header(Request.CLUSTER, identity));
            pool = Optional.empty();
            response = sendDirectly(route, DirectSockets.encode(route, request, token));
        } else {
            Connections.Exchange<Response> exchange = calls.connections().send(
                    Calls.request(route, request, token).build(), HttpResponse.BodyHandlers.ofInputStream(),
                    (info, body) -> new Response(info.statusCode(), info.headers(), body));
            pool = Optional.of(exchange.pool());
            response = exchange.response();
        }
    }

    /** A worker connects, because nothing can end the lookup of a name. */
    private CompletableFuture<Response> sendDirectly(URI route, byte[] request) throws IOException {
        DirectSocket socket = new DirectSocket();
        CompletableFuture<?> unused = closed.thenRun(socket::close);
        return CompletableFuture.supplyAsync(() -> {
            try {
                socket.connect(route, calls.connections().tls());
                return socket.stream(request);
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        }, calls::execute);
    }

    /** The JDK's connections, if the request took one of them. */
    Optional<Connections.Pool> pool() {
        return pool;
    }

    /** Returns the start of a node's response. */
    Reply awaitReply(long nanos) throws IOException, InterruptedException, TimeoutException {
        Response begun;
        try {
            begun = response.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | CancellationException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
        checkAfter(SILENCE_NANOS);
        InputStream body = new FilterInputStream(begun.body()) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                readingSinceNanos = System.nanoTime();
                reading = true;
                try {
                    return super.read(buffer, offset, length);
                } catch (IOException e) {
                    throw silent ? new IOException("The connection was silent for too long", e) : e;
                } finally {
                    reading = false;
                }
            }
        };
        Reply reply = Reply.ofStream(begun.status(), begun.headers(), body);
        if (reply.status() == 200) {
            calls.nodes().patience().took(System.nanoTime() - sentNanos);
            lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
        }
        return reply;
    }

    String line() throws IOException {
        String line = lines.readLine();
        if (line == null) {
            throw new IOException("The stream ended");
        }
        return line;
    }

    /** A broken connection can truncate a line. */
    static JsonObject parse(String line) throws IOException {
        try {
            return JsonObject.of(Json.read(line));
        } catch (IllegalArgumentException e) {
            throw new IOException("The connection was lost in the middle of an event", e);
        }
    }

    private void checkAfter(long nanos) {
        if (!closed.isDone()) {
            check = calls.timer().schedule(this::endSilence, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** A slow cluster gets more time, because a new connection would add to its load. */
    private void endSilence() {
        long silence = reading ? System.nanoTime() - readingSinceNanos : 0;
        long left = SILENCE_NANOS + calls.nodes().patience().measuredNanos() - silence;
        if (left > 0) {
            checkAfter(Math.min(left, SILENCE_NANOS));
        } else {
            silent = true;
            close();
        }
    }

    /** Any thread may call it, and it does not block. */
    @Override
    public void close() {
        closed.complete(true);
        check.cancel(false);
        response.cancel(true);
        CompletableFuture<?> unused = response.thenAccept(begun -> {
            try {
                begun.body().close();
            } catch (IOException e) {
                // The reading thread handles a broken stream.
            }
        });
    }
}
