package io.canvass.client;

import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * Sends small requests on blocking sockets. The JDK's HTTP client needs several times the CPU time for them, and closes
 * the connection of each attempt that loses. This client must not depend on a library. Thread-safe.
 */
final class DirectSockets {
    /** A node can refuse a request without reading its body. A body of this size is written without waiting for the node. */
    static final int MAX_BODY_BYTES = 16 << 10;

    private final Calls calls;
    private final Set<URI> routes;
    private final @Nullable ProxySelector proxies = ProxySelector.getDefault();
    private final SocketPool pool;
    private volatile boolean off;

    DirectSockets(Calls calls, Nodes nodes) {
        this.calls = calls;
        this.pool = new SocketPool(calls);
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
        return request.isSmall() && canCarry(route, request);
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

    /**
     * The response completes on a worker or on the {@link CallerThread}.
     *
     * @param fresh whether an earlier attempt on this route was silent
     */
    void send(URI route, Request request, String secret, Arrival arrival, boolean fresh,
            CompletableFuture<Reply> response) {
        request.beginAttempt();
        ByteBuffer bytes = ByteBuffer.wrap(encode(route, request, secret));
        SocketPool.Job job = new SocketPool.Job(target(route), bytes, arrival, response, request.isBackground());
        if (request.isBackground() && !fresh) {
            pool.sendInTurn(job);
            return;
        }
        // A caller cannot leave its connection to a later call, which matters while the cluster is slow.
        if (calls.nodes().patience().isRaised() || !request.caller().accept(() -> pool.sendOnCaller(job))) {
            pool.sendOnWorker(job, fresh);
        }
    }

    private SocketPool.Target target(URI route) {
        return new SocketPool.Target(route, calls.connections().tls());
    }

    static ByteBuffer probe(URI route) {
        return ByteBuffer.wrap(encode(route, Request.of("GET", Probes.LIVE), ""));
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

    /** Closes the route's idle connections that have not answered since then. */
    void distrust(URI route, long sinceNanos) {
        pool.distrust(target(route), sinceNanos);
    }

    void close() {
        pool.close();
    }
}
