package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.canvass.kv.http.request.OpenStreams;
import org.apache.catalina.startup.Tomcat;
import org.apache.coyote.Adapter;
import org.apache.coyote.ProtocolException;
import org.apache.coyote.Request;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.coyote.http11.upgrade.InternalHttpUpgradeHandler;
import org.apache.coyote.http2.Http2Protocol;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/**
 * Tomcat's HTTP/2, within a budget of streams. Tomcat allocates a stream's buffers before the application can refuse it, so each
 * connection reserves all the streams that it may open. A client for which they do not suffice gets HTTP/1.1. Thread-safe.
 *
 * <p>Some things differ from HTTP/1.1. Malformed or oversized headers get a reset instead of a problem document, and a
 * host name with an underscore gets 400. A client that stops reading keeps the memory of its response until
 * {@code server.tomcat.connection-timeout}. Rarely, Tomcat ends a connection when a frame crosses the end of its
 * stream.
 */
public final class BoundedHttp2 extends Http2Protocol {
    static final String LIMIT = "capacity.http2_streams";
    /** Clients open this many before they have read the server's limit, and a proxy cannot repeat a refused write. */
    static final int STREAMS = 100;
    /** For further clients that cannot use HTTP/1.1. The budget divided by {@link #KEPT_SHARE} is kept for them. */
    static final int FEW_STREAMS = 4;

    private static final String ADVICE = "Nothing was done. Use HTTP/1.1 or another node, or give the node a larger heap.";
    private static final int KEPT_SHARE = 5;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MOST_PAUSES = 500;
    private static final ScopedValue<Integer> GRANTED = ScopedValue.newInstance();
    private static final ScopedValue<Boolean> IN_TASK = ScopedValue.newInstance();
    private static final byte SETTINGS = 4;
    private static final byte GOAWAY = 7;
    private static final int REFUSED_STREAM = 7;

    private final BoundedEndpoint endpoint;
    private final Map<SocketWrapperBase<?>, Integer> reserved = new HashMap<>();
    /** Work for streams that is queued or running. It outlasts a stream that the client resets. */
    private final AtomicInteger tasks = new AtomicInteger();

    public BoundedHttp2(BoundedEndpoint endpoint) {
        this.endpoint = endpoint;
        endpoint.offer(this);
        // The unread body of a queued stream would use up the connection's window.
        setMaxConcurrentStreamExecution(STREAMS);
        // A pooled request would keep the buffers of its stream and its connection.
        setDiscardRequestsAndResponses(true);
        // Tomcat ends a connection with many pings or small frames. Both are usual when a proxy's callers wait or send lines.
        setOverheadCountFactor(0);
        setOverheadDataThreshold(0);
        setOverheadWindowUpdateThreshold(0);
        // A proxy that ends TLS passes on its client's scheme. Http2Requests replaces it with the connection's.
        setAllowSchemeMismatch(true);
    }

    /** Tomcat calls this when the port is configured. */
    @Override
    public void setHttp11Protocol(AbstractHttp11Protocol<?> http) {
        super.setHttp11Protocol(http);
        setReadTimeout(http.getConnectionTimeout());
        setWriteTimeout(http.getConnectionTimeout());
        setStreamReadTimeout(http.getConnectionTimeout());
        setStreamWriteTimeout(http.getConnectionTimeout());
        Executor threads = Objects.requireNonNullElse(http.getExecutor(), Thread::startVirtualThread);
        http.setExecutor(task -> threads.execute(isForStream(task) ? counted(task) : task));
    }

    private static boolean isForStream(Runnable task) {
        return task.getClass().getPackageName().equals(Http2Protocol.class.getPackageName());
    }

    private Runnable counted(Runnable task) {
        tasks.incrementAndGet();
        return () -> {
            try {
                ScopedValue.where(IN_TASK, true).run(task);
            } finally {
                tasks.decrementAndGet();
            }
        };
    }

    /**
     * Tomcat asks this at each reset. It is free, because each caller that leaves a proxy causes one. While reset streams pile up
     * (CVE-2023-44487), the connection is not read, and if that lasts, it is ended. Such a stream has two tasks.
     * A task that sends a reset never pauses, because it is part of the pile.
     */
    @Override
    public int getOverheadResetFactor() {
        for (int pauses = 0; !IN_TASK.isBound() && tasks.get() > 2 * budget(); pauses++) {
            if (pauses == MOST_PAUSES) {
                return Integer.MAX_VALUE;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return 0;
    }

    /** Chooses among a TLS client's protocols. The empty name leaves it with HTTP/1.1. */
    String choose(SocketWrapperBase<?> socket, List<String> offered) {
        return offered.contains(getAlpnName()) && (!offered.contains(OpenStreams.HTTP_1_1) || reserveAll(socket)) ? getAlpnName() : "";
    }

    /** Decides on {@code Upgrade: h2c}. Tomcat would read a body before admission, and refuse one above 4 KiB. */
    @Override
    public boolean accept(Request request) {
        return super.accept(request)
                && request.getHeader("Transfer-Encoding") == null
                && Objects.requireNonNullElse(request.getHeader("Content-Length"), "0").equals("0")
                && reserveAll((SocketWrapperBase<?>) request.getNote(SocketClient.SOCKET_NOTE));
    }

    @Override
    public InternalHttpUpgradeHandler getInternalUpgradeHandler(SocketWrapperBase<?> socket, Adapter adapter, @Nullable Request request) {
        int streams = reserveAll(socket) ? STREAMS : FEW_STREAMS;
        if (!reserve(socket, streams, budget())) {
            throw refuse(socket);
        }
        return ScopedValue.where(GRANTED, streams).call(() -> super.getInternalUpgradeHandler(socket, adapter, request));
    }

    @Override
    public long getMaxConcurrentStreams() {
        return Math.min(super.getMaxConcurrentStreams(), GRANTED.orElse(STREAMS));
    }

    private int budget() {
        return endpoint.limits().http2Streams();
    }

    private boolean reserveAll(SocketWrapperBase<?> socket) {
        return reserve(socket, STREAMS, budget() - budget() / KEPT_SHARE);
    }

    /** The connection itself costs as much as a stream. Does nothing if it has its streams already. */
    private synchronized boolean reserve(SocketWrapperBase<?> socket, int streams, int most) {
        if (used() + streams + 1 <= most) {
            reserved.putIfAbsent(socket, streams + 1);
        }
        return reserved.containsKey(socket);
    }

    /** The part of the budget that a new connection cannot get. */
    synchronized int used() {
        reserved.keySet().removeIf(SocketWrapperBase::isClosed);
        return Math.max(reserved.values().stream().mapToInt(Integer::intValue).sum(), tasks.get());
    }

    /** Sends empty SETTINGS, and a GOAWAY which says that no stream was processed. The exception closes the connection. */
    private ProtocolException refuse(SocketWrapperBase<?> socket) {
        endpoint.exceeded(LIMIT);
        String reason = "Other connections have reserved the " + budget() + " HTTP/2 streams of this node (" + LIMIT + "). " + ADVICE;
        ByteBuffer frames = ByteBuffer.allocate(512)
                .putInt(SETTINGS).put((byte) 0).putInt(0)
                .putInt(((2 * Integer.BYTES + reason.length()) << Byte.SIZE) | GOAWAY).put((byte) 0).putInt(0)
                .putInt(0).putInt(REFUSED_STREAM).put(reason.getBytes(StandardCharsets.US_ASCII));
        try {
            socket.write(false, frames.flip());
            socket.flush(false);
            return new ProtocolException(reason);
        } catch (IOException e) {
            return new ProtocolException(reason, e);
        }
    }
}
