package io.canvass.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * Sends any request to one named server, and repeats it only with a renewed token. Unlike a {@link Call}, it returns every
 * response, also a refusal or that of another service. It is public only for kvctl and the starter, and can change in any
 * release. Thread-safe.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag")
public final class InternalCalls implements AutoCloseable {
    private final Connections connections;
    private final TokenSource tokens;
    private final Duration timeout;

    /** A request without its server. Its own {@code Authorization} header replaces the token. */
    public static final class Message {
        private final Request request;

        /** @param target the escaped path and query */
        public Message(String method, String target) {
            request = Request.of(method, target);
        }

        public static Message get(String target) {
            return new Message("GET", target);
        }

        public Message header(String name, String value) {
            request.header(name, value);
            return this;
        }

        public Message body(String type, byte[] bytes) {
            request.body(bytes);
            return header("Content-Type", type);
        }

        public boolean isRead() {
            return request.isRead();
        }

        public String target() {
            return request.target();
        }
    }

    public record Response<T>(int status, HttpHeaders headers, T body) {}

    /** @param tls empty for the JVM's default */
    public InternalCalls(Optional<SSLContext> tls, TokenSource tokens, Duration timeout) {
        this.tokens = tokens;
        this.timeout = timeout;
        // Connecting may take twice the patience. It includes the TLS handshake, which takes seconds in a new JVM on a busy machine.
        Duration patience = Duration.ofMillis(Math.max(2_500, Math.min(timeout.toSeconds(), 120) * 250));
        connections = new Connections(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslParameters(new SSLParameters()), new Patience(patience, System::nanoTime));
        connections.use(tls.orElseGet(DeferredTls::unused));
    }

    /** The name of this machine, as in the default owner of a lock. */
    public static String hostName() {
        return CanvassLock.HOST;
    }

    /** @throws UnavailableException if no whole response arrives in time */
    public Response<byte[]> send(URI server, Message message) throws InterruptedException {
        Response<Body> response = stream(server, message);
        try (Body body = response.body()) {
            return new Response<>(response.status(), response.headers(), body.inTime(InputStream::readAllBytes));
        } catch (IOException e) {
            throw failure(server, message, e);
        }
    }

    /**
     * Returns when the headers have arrived. The caller closes the body.
     *
     * @throws UnavailableException if they do not arrive in time
     */
    public Response<Body> stream(URI server, Message message) throws InterruptedException {
        String token = message.request.headers().containsKey("Authorization") ? "" : tokens.get();
        Response<Body> response = attempt(server, message, token);
        if (response.status() != 401 || token.isEmpty()) {
            return response;
        }
        // A provider can withdraw a token's key at any time.
        tokens.rejected(token);
        String next = tokens.get();
        if (next.equals(token)) {
            return response;
        }
        response.body().close();
        return attempt(server, message, next);
    }

    private Response<Body> attempt(URI server, Message message, String token) throws InterruptedException {
        long sentNanos = System.nanoTime();
        HttpRequest request = Calls.request(server, message.request, token).timeout(timeout).build();
        try {
            HttpResponse<InputStream> response = connections.stream(request);
            // There is no body if a proxy demands credentials for a tunnel.
            InputStream body = Objects.requireNonNullElse(response.body(), InputStream.nullInputStream());
            return new Response<>(response.statusCode(), response.headers(), new Body(body, sentNanos));
        } catch (IOException e) {
            throw failure(server, message, e);
        }
    }

    private static UnavailableException failure(URI server, Message message, IOException cause) {
        return new UnavailableException("unavailable", "No response from " + Hints.describe(server, cause).replace(Hints.NODES, ""),
                message.isRead() || Hints.isUnsent(cause) ? CanvassException.Outcome.NOT_APPLIED : CanvassException.Outcome.UNKNOWN, cause);
    }

    private interface Reading<T> {
        T from(InputStream in) throws IOException;
    }

    /** A body whose reads fail a second after the request's timeout. Not thread-safe. */
    public final class Body implements Closeable {
        private final InputStream in;
        private long startNanos;

        private Body(InputStream in, long startNanos) {
            this.in = in;
            this.startNanos = startNanos;
        }

        public void restartTimeout() {
            startNanos = System.nanoTime();
        }

        /** Like {@link InputStream#readNBytes(byte[], int, int)}. */
        public int read(byte[] buffer, int offset, int length) throws IOException {
            return inTime(stream -> stream.readNBytes(buffer, offset, length));
        }

        /** The request's own timeout ends with the headers. Only closing the body ends a read from a silent server. */
        private <T> T inTime(Reading<T> reading) throws IOException {
            long leftMillis = timeout.plusSeconds(1).minusNanos(System.nanoTime() - startNanos).toMillis();
            CompletableFuture<Boolean> late = new CompletableFuture<Boolean>().completeOnTimeout(true, leftMillis, TimeUnit.MILLISECONDS);
            CompletableFuture<?> unused = late.thenRun(this::close);
            try {
                return reading.from(in);
            } catch (IOException e) {
                if (late.isDone()) {
                    throw new HttpTimeoutException("the response took longer than " + timeout.toSeconds() + " s");
                }
                // The JDK's own message is only "closed".
                throw e.getCause() == null ? e : new IOException(e.getCause().getMessage(), e);
            } finally {
                late.cancel(false);
            }
        }

        @Override
        public void close() {
            try {
                in.close();
            } catch (IOException e) {
                // Nothing more is read from it.
            }
        }
    }

    @Override
    public void close() {
        connections.close();
    }
}
