package io.canvass.client;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * Sends small reads and writes on blocking sockets. The JDK's HTTP client needs several times the CPU time for
 * them, and this client must not depend on a library. Thread-safe.
 */
final class DirectSockets {
    /** A node can refuse a request without reading its body. A body of this size is written without waiting for the node. */
    static final int MAX_BODY_BYTES = 16 << 10;

    /** A connection is closed after one to two of these without a request. A node would close it after a minute. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Calls calls;
    private final Set<URI> routes;
    private final @Nullable ProxySelector proxies = ProxySelector.getDefault();
    private volatile boolean off;

    // Guarded by this.
    /** For each route, the most recently used first. */
    private final Map<URI, Deque<DirectSocket>> idle = new HashMap<>();

    private boolean sweepScheduled;
    private boolean closed;

    DirectSockets(Calls calls, Nodes nodes) {
        this.calls = calls;
        this.routes = nodes.urls().stream().filter(DirectSockets::needsNoSettingOfTheJdk).collect(Collectors.toUnmodifiableSet());
    }

    private static boolean needsNoSettingOfTheJdk(URI url) {
        return System.getProperty("jdk.internal.httpclient.disableHostnameVerification") == null
                && url.toString().equals(url.toASCIIString());
    }

    /** Asked for each request, as the JDK's client does, because an application can set its proxy later. */
    private boolean hasProxy(URI route) {
        return proxies != null && proxies.select(route).stream().anyMatch(proxy -> proxy.type() != Proxy.Type.DIRECT);
    }

    /** Leaves all requests to the JDK's client. */
    void turnOff() {
        off = true;
    }

    /** Everything else goes through the JDK's client, which also rejects invalid headers. */
    boolean takes(URI route, Request request) {
        return request.isAboutKeys() && request.body().length <= MAX_BODY_BYTES && canCarry(route, request);
    }

    /** Whether the route and the headers allow a direct socket. */
    boolean canCarry(URI route, Request request) {
        if (off || !routes.contains(route) || hasProxy(route)) {
            return false;
        }
        for (Map.Entry<String, String> header : request.headers().entrySet()) {
            if (!isPlainName(header.getKey()) || !isPrintable(header.getValue())) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlainName(String name) {
        return !name.isEmpty() && isPrintable(name) && name.indexOf(':') < 0 && name.indexOf(' ') < 0
                && !name.equalsIgnoreCase("Host") && !name.equalsIgnoreCase("Content-Length");
    }

    private static boolean isPrintable(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /** @param response completes on a worker or on the {@link CallerThread}. Cancelling it closes the connection */
    void send(URI route, Request request, String secret, Arrival arrival, CompletableFuture<Reply> response) {
        request.beginAttempt();
        byte[] bytes = encode(route, request, secret);
        if (!request.caller().accept(() -> sendOnCaller(route, bytes, arrival, response))) {
            sendOnWorker(route, bytes, arrival, response);
        }
    }

    private void sendOnWorker(URI route, byte[] request, Arrival arrival, CompletableFuture<Reply> response) {
        calls.execute(() -> {
            try {
                DirectSocket socket = take(route);
                response.complete(exchange(socket == null ? new DirectSocket() : socket, route, request, arrival, response));
            } catch (IOException | RuntimeException | Error e) {
                response.completeExceptionally(e);
            }
        });
    }

    /** A caller never connects, because neither a timeout nor an interrupt can end the lookup of a name. */
    private void sendOnCaller(URI route, byte[] request, Arrival arrival, CompletableFuture<Reply> response) {
        try {
            DirectSocket socket = take(route);
            if (socket == null) {
                sendOnWorker(route, request, arrival, response);
            } else {
                response.complete(exchange(socket, route, request, arrival, response));
            }
        } catch (IOException | RuntimeException | Error e) {
            // An interrupted caller cancels the call next. A failure would start another attempt first.
            if (!Thread.currentThread().isInterrupted()) {
                response.completeExceptionally(e);
            }
        }
    }

    static byte[] encode(URI route, Request request, String secret) {
        StringBuilder text = new StringBuilder(512).append(request.method()).append(' ').append(route.getRawPath()).append(request.target());
        boolean usualPort = route.getPort() == (route.getScheme().equals("https") ? 443 : 80);
        text.append(" HTTP/1.1\r\nHost: ").append(usualPort ? route.getHost() : route.getRawAuthority());
        text.append("\r\nUser-Agent: " + Request.USER_AGENT);
        request.headers().forEach((name, value) -> text.append("\r\n").append(name).append(": ").append(value));
        if (!secret.isEmpty()) {
            text.append("\r\nAuthorization: Bearer ").append(secret);
        }
        if (!request.isRead()) {
            text.append("\r\nContent-Length: ").append(request.body().length);
        }
        byte[] headers = text.append("\r\n\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
        return ByteBuffer.allocate(headers.length + request.body().length).put(headers).put(request.body()).array();
    }

    private Reply exchange(DirectSocket socket, URI route, byte[] request, Arrival arrival, CompletableFuture<Reply> response) throws IOException {
        // A late cancellation must not close a connection that another call has taken.
        AtomicBoolean inUse = new AtomicBoolean(true);
        CompletableFuture<?> unused = response.whenComplete((reply, failure) -> {
            if (inUse.getAndSet(false)) {
                socket.close();
            }
        });
        if (socket.isNew()) {
            socket.connect(route, calls.connections().tls());
        }
        Reply reply = socket.exchange(request, arrival);
        if (socket.isReusable() && inUse.getAndSet(false)) {
            keep(route, socket);
        }
        return reply;
    }

    private @Nullable DirectSocket take(URI route) {
        for (DirectSocket socket = poll(route); socket != null; socket = poll(route)) {
            if (socket.uses(calls.connections().tls()) && socket.isQuiet()) {
                return socket;
            }
            socket.close();
        }
        return null;
    }

    private synchronized @Nullable DirectSocket poll(URI route) {
        Deque<DirectSocket> sockets = idle.get(route);
        return sockets == null ? null : sockets.pollFirst();
    }

    private synchronized void keep(URI route, DirectSocket socket) {
        if (closed) {
            socket.close();
        } else {
            idle.computeIfAbsent(route, key -> new ArrayDeque<>()).addFirst(socket);
            scheduleSweep();
        }
    }

    private void scheduleSweep() {
        if (!sweepScheduled && !idle.isEmpty()) {
            sweepScheduled = true;
            try {
                Future<?> unused = calls.timer().schedule(this::sweep, IDLE_NANOS, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // The client is closing, which closes the connections.
            }
        }
    }

    private synchronized void sweep() {
        for (Deque<DirectSocket> sockets : idle.values()) {
            while (!sockets.isEmpty() && sockets.getLast().idleNanos() >= IDLE_NANOS) {
                sockets.removeLast().close();
            }
        }
        idle.values().removeIf(Deque::isEmpty);
        sweepScheduled = false;
        scheduleSweep();
    }

    /** Closes the route's idle connections, because a load balancer or a firewall may have silenced them all. */
    synchronized void distrust(URI route) {
        Deque<DirectSocket> sockets = idle.remove(route);
        if (sockets != null) {
            sockets.forEach(DirectSocket::close);
        }
    }

    /** Each call closes the connections that it is using. */
    synchronized void close() {
        closed = true;
        routes.forEach(this::distrust);
    }
}
