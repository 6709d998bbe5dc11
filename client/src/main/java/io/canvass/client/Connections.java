package io.canvass.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

import javax.net.ssl.SSLContext;

import org.jspecify.annotations.Nullable;

/**
 * The JDK's HTTP client. It has a thread, so it is created at its first use. A load balancer or a firewall can silence
 * all idle connections at once. The JDK's client would try them one by one, and cannot be asked for a new connection,
 * so this class then replaces it. Thread-safe.
 */
final class Connections {
    /** Limits how often the HTTP client is replaced. */
    private static final long MIN_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final HttpClient.Builder builder;
    private final Patience patience;
    private volatile @Nullable SSLContext tls;
    // Guarded by this.
    /** Null after closing too, because Java 17 stops an HTTP client's selector thread only after garbage collection. */
    private @Nullable HttpClient http;
    private Pool pool = new Pool();
    private boolean closed;

    /** Stands for one HTTP client, without keeping it alive. */
    static final class Pool {
        private final long createdNanos = System.nanoTime();
        private volatile boolean mayHaveIdleConnections;
        private volatile boolean connectTimedOut;
    }

    /** @param response cancelling it closes the connection */
    record Exchange<T>(Pool pool, CompletableFuture<T> response) {}

    Connections(HttpClient.Builder builder, Patience patience) {
        this.builder = builder;
        this.patience = patience;
        Optional.ofNullable(ProxySelector.getDefault()).ifPresent(builder::proxy);
    }

    /** What new connections use. */
    SSLContext tls() {
        SSLContext chosen = tls;
        return chosen == null ? http().sslContext() : chosen;
    }

    /** Later requests use new connections with this context. Requests in flight go on. */
    synchronized void use(SSLContext next) {
        builder.sslContext(next);
        tls = next;
        retire();
    }

    /** The JDK fixes its limit on connecting, which covers the handshake. That limit must follow the patience. */
    synchronized HttpClient http() {
        if (closed) {
            throw CanvassException.closed(CanvassException.Outcome.NOT_APPLIED);
        }
        long wantedNanos = Math.max(Nodes.CONNECT_TIMEOUT.toNanos(), 2 * patience.now().toNanos());
        long usedNanos = http == null ? 0 : http.connectTimeout().orElseThrow().toNanos();
        if ((pool.connectTimedOut && wantedNanos > usedNanos) || usedNanos > 2 * wantedNanos) {
            retire();
        }
        if (http == null) {
            http = builder.connectTimeout(Duration.ofNanos(wantedNanos)).build();
            pool = new Pool();
        }
        return http;
    }

    /** Returns when the headers have arrived. */
    HttpResponse<InputStream> stream(HttpRequest request) throws IOException, InterruptedException {
        try {
            return http().send(request, HttpResponse.BodyHandlers.ofInputStream());
        } catch (IllegalArgumentException e) {
            // The JDK reports a malformed Content-Length in this way, after the request was sent.
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The response is complete as soon as the subscriber has a body, which may be a stream. */
    @SuppressWarnings("FutureReturnValueIgnored")
    synchronized <B, T> Exchange<T> send(
            HttpRequest request, HttpResponse.BodyHandler<B> handler, BiFunction<HttpResponse.ResponseInfo, B, T> convert) {
        HttpClient client = http();
        Pool used = pool;
        CompletableFuture<T> response = new CompletableFuture<>();
        // The JDK completes its own future in the common pool. An application that keeps that pool busy would lose its locks.
        CompletableFuture<HttpResponse<Boolean>> sent = client.sendAsync(request,
                info -> HttpResponse.BodySubscribers.mapping(handler.apply(info), body -> {
                    if (mayKeepConnection(info.statusCode(), info.headers())) {
                        used.mayHaveIdleConnections = true;
                    }
                    return response.complete(convert.apply(info, body));
                }));
        sent.whenComplete((done, failure) -> {
            if (failure != null) {
                if (failure.getCause() instanceof HttpConnectTimeoutException) {
                    used.connectTimedOut = true;
                }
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
        boolean old = System.nanoTime() - pool.createdNanos >= Math.max(MIN_AGE_NANOS, patience.measuredNanos());
        if (suspect.equals(pool) && pool.mayHaveIdleConnections && old) {
            retire();
        }
    }

    void close() {
        HttpClient old;
        synchronized (this) {
            closed = true;
            old = http;
            http = null;
        }
        end(old, "shutdownNow");
    }

    private void retire() {
        end(http, "shutdown");
        http = null;
    }

    private static void end(@Nullable HttpClient http, String method) {
        try {
            if (http != null) {
                HttpClient.class.getMethod(method).invoke(http);
            }
        } catch (ReflectiveOperationException e) {
            // These methods do not exist before Java 21.
        }
    }
}
