package io.canvass.client;

import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

import javax.net.ssl.SSLContext;

import org.jspecify.annotations.Nullable;

/**
 * The client's connections. A load balancer or a firewall can silence all idle connections at once. The JDK's HTTP client would try
 * them one by one, and cannot be asked for a new connection, so this class then replaces it. Thread-safe.
 */
final class Connections {
    /** Limits how often the HTTP client is replaced. */
    private static final long MIN_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final HttpClient.Builder builder;
    private volatile SSLContext tls;
    // Guarded by this.
    /** Null after closing, because Java 17 stops an HTTP client's selector thread only after garbage collection. */
    private @Nullable HttpClient http;
    private Pool pool = new Pool();

    /** Stands for one HTTP client, without keeping it alive. */
    static final class Pool {
        private final long createdNanos = System.nanoTime();
        private volatile boolean mayHaveIdleConnections;
    }

    /** @param response cancelling it closes the connection */
    record Exchange<T>(Pool pool, CompletableFuture<T> response) {}

    Connections(HttpClient.Builder builder) {
        this.builder = builder;
        this.http = builder.build();
        this.tls = http.sslContext();
    }

    /** What new connections use. */
    SSLContext tls() {
        return tls;
    }

    /** Later requests use new connections with this context. Requests in flight go on. */
    synchronized void use(SSLContext next) {
        if (http != null) {
            builder.sslContext(next);
            replace(http);
            tls = next;
        }
    }

    synchronized HttpClient http() {
        if (http == null) {
            throw CanvassException.closed(CanvassException.Outcome.NOT_APPLIED);
        }
        return http;
    }

    /** The response is complete as soon as the subscriber has a body, which may be a stream. */
    @SuppressWarnings("FutureReturnValueIgnored")
    synchronized <B, T> Exchange<T> send(
            HttpRequest request, HttpResponse.BodyHandler<B> handler, BiFunction<HttpResponse.ResponseInfo, B, T> convert) {
        Pool used = pool;
        CompletableFuture<T> response = new CompletableFuture<>();
        // The JDK completes its own future in the common pool. An application that keeps that pool busy would lose its locks.
        CompletableFuture<HttpResponse<Boolean>> sent = http().sendAsync(request, info -> HttpResponse.BodySubscribers.mapping(handler.apply(info), body -> {
            if (mayKeepConnection(info.statusCode(), info.headers())) {
                used.mayHaveIdleConnections = true;
            }
            return response.complete(convert.apply(info, body));
        }));
        sent.whenComplete((done, failure) -> {
            if (failure != null) {
                response.completeExceptionally(failure);
            } else if (!response.isDone()) {
                // The JDK does not call the handler if a proxy demands credentials for a tunnel.
                response.completeExceptionally(new ForeignResponseException(new Reply(done.statusCode(), done.headers(), new byte[0])));
            }
        });
        response.whenComplete((done, failure) -> {
            if (response.isCancelled()) {
                sent.cancel(true);
            }
        });
        return new Exchange<>(used, response);
    }

    /** The body of a foreign error is not read with a single URL, which closes its connection. An outage then replaces the client only once. */
    private static boolean mayKeepConnection(int status, HttpHeaders headers) {
        return status < 400 || Reply.mayBeFromCanvass(status, headers) || headers.allValues("Content-Length").contains("0");
    }

    /** Later requests use none of the pool's connections. Its requests in flight go on. */
    synchronized void distrust(Pool suspect) {
        HttpClient old = http;
        if (old != null && suspect.equals(pool) && pool.mayHaveIdleConnections && System.nanoTime() - pool.createdNanos >= MIN_AGE_NANOS) {
            replace(old);
        }
    }

    private void replace(HttpClient old) {
        http = builder.build();
        pool = new Pool();
        end(old, "shutdown");
    }

    void close() {
        HttpClient old;
        synchronized (this) {
            old = http;
            http = null;
        }
        if (old != null) {
            end(old, "shutdownNow");
        }
    }

    private static void end(HttpClient http, String method) {
        try {
            HttpClient.class.getMethod(method).invoke(http);
        } catch (ReflectiveOperationException e) {
            // These methods do not exist before Java 21.
        }
    }
}
