package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import org.apache.coyote.Processor;
import org.apache.tomcat.util.net.ApplicationBufferHandler;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the node knows about one client connection, beyond Tomcat's own state. */
public final class Connection {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final Logger HANDSHAKES = LoggerFactory.getLogger("org.apache.tomcat.util.net.NioEndpoint.handshake");
    /** Tomcat buffers unsent output in blocks of 64 KiB by default, even if only one byte is left. */
    private static final int UNSENT_BLOCK_BYTES = 1024;
    /** The buffers of the socket and the response. With TLS, they take three times as much. */
    private static final long OUTPUT_BYTES = 16 << 10;

    private final BoundedEndpoint endpoint;
    private final LazyBuffers buffers;
    private final AtomicReference<IdleConnections.@Nullable Place> idlePlace = new AtomicReference<>();
    private @Nullable SocketChannel channel;
    private @Nullable NioSocketWrapper wrapper;
    private volatile @Nullable UnreadBody unread;
    private volatile long requestBytes;
    private volatile long unsentBytes;
    private volatile boolean used;
    private volatile @Nullable AwaitedHeaders headers;

    /** The request's start, in real time, identifies the request. {@code sinceNanos} is a time of the port's clock. */
    private record AwaitedHeaders(long requestStartNanos, long sinceNanos) {}

    Connection(BoundedEndpoint endpoint, LazyBuffers buffers) {
        this.endpoint = endpoint;
        this.buffers = buffers;
    }

    /** Empty if the connection is closed. */
    public static Optional<Connection> of(@Nullable SocketWrapperBase<?> wrapper) {
        return wrapper != null && wrapper.getSocket() instanceof LeanChannel lean ? Optional.of(lean.connection()) : Optional.empty();
    }

    /** Tomcat passes the socket before it uses it, and nulls after it has closed it. */
    void attach(@Nullable SocketChannel opened, @Nullable NioSocketWrapper owner) {
        if (opened == null || owner == null) {
            endpoint.closed(this);
            if (requestBytes + unsentBytes > 0) {
                endpoint.stalls().update(this);
            }
            return;
        }
        channel = opened;
        wrapper = owner;
        if (TomcatFields.USABLE) {
            TomcatFields.UNSENT_BLOCK_SIZE.set(TomcatFields.UNSENT.get(owner), UNSENT_BLOCK_BYTES);
        }
        endpoint.opened(this);
    }

    BoundedEndpoint endpoint() {
        return endpoint;
    }

    LazyBuffers buffers() {
        return buffers;
    }

    AtomicReference<IdleConnections.@Nullable Place> idlePlace() {
        return idlePlace;
    }

    NioSocketWrapper wrapper() {
        return Objects.requireNonNull(wrapper);
    }

    SocketChannel channel() {
        return Objects.requireNonNull(channel);
    }

    @Nullable UnreadBody unread() {
        return unread;
    }

    void unread(@Nullable UnreadBody body) {
        unread = body;
    }

    /**
     * Drops the socket's empty buffers. No other thread may be reading or writing.
     *
     * @return the size of the buffers for input that remain
     */
    public int dropBuffers() {
        buffers.dropWrite();
        return buffers.dropRead() + dropEncrypted();
    }

    /**
     * Gives up the buffers while a request waits. No other thread may be reading or writing.
     *
     * @param unusualBytes the request's memory that no other budget counts
     */
    public void park(long unusualBytes) {
        buffers.park();
        holdsRequest(unusualBytes + dropBuffers());
    }

    /** Tomcat keeps a reference to the processor of the last request, which could then not be collected. */
    void forgetProcessor() {
        wrapper().setAppReadBufHandler(ApplicationBufferHandler.EMPTY);
    }

    /** Prepares for the next request. No other thread may be reading. */
    public void unpark() {
        buffers.unpark();
        holdsRequest(0);
        allSent();
    }

    /** Restores the size of a read buffer that was small while the request waited. No other thread may be reading. */
    public void widenInput() {
        boolean _ = buffers.widen();
    }

    /**
     * Continues the TLS handshake, so that the fast path also sees a request that arrives with its end.
     *
     * @return false if the handshake has failed, and the connection is closed
     */
    boolean shakeHands() {
        NioChannel socket = wrapper().getSocket();
        try {
            if (socket.isHandshakeComplete() || socket.handshake(true, true) >= 0) {
                return true;
            }
        } catch (IOException | RuntimeException e) {
            HANDSHAKES.debug("The TLS handshake with {} failed", wrapper().getRemoteAddr(), e);
        }
        wrapper().close();
        return false;
    }

    /** Records that the headers of the request with this start time are incomplete. */
    void awaitsHeaders(long requestStartNanos) {
        AwaitedHeaders known = headers;
        if (known == null || known.requestStartNanos() != requestStartNanos) {
            headers = new AwaitedHeaders(requestStartNanos, endpoint.clock().nanos());
        }
    }

    /** How long the rest of that request's headers has been awaited, by the port's clock. Thread-safe. */
    public long awaitedHeadersNanos(long requestStartNanos) {
        AwaitedHeaders known = headers;
        return known == null || known.requestStartNanos() != requestStartNanos
                ? 0
                : endpoint.clock().nanos() - known.sinceNanos();
    }

    /** Whether a TLS connection has had no request yet. */
    boolean isNew() {
        return !used;
    }

    void used() {
        used = true;
    }

    /** Whether the last request is over, and the next input begins a new one. */
    boolean isBetweenRequests() {
        return wrapper().getCurrentProcessor() == null && unread == null && buffers.isReadBufferEmpty();
    }

    /** The first bytes of the next request, which stay in the read buffer. Does not block. */
    ByteBuffer peek() {
        if (buffers.isReadBufferEmpty()) {
            buffers.configureReadBufferForWrite();
            try {
                wrapper().getSocket().read(buffers.getReadBuffer());
            } catch (IOException e) {
                LOG.debug("The client has disconnected", e);
            }
        }
        buffers.configureReadBufferForRead();
        return buffers.getReadBuffer();
    }

    /** Drops the empty buffers for output. No other thread may be writing. */
    void dropOutputBuffers() {
        buffers.dropWrite();
        dropEncrypted();
    }

    private int dropEncrypted() {
        return wrapper().getSocket() instanceof LeanChannel lean ? lean.dropEncrypted() : 0;
    }

    /** Reports the memory that a waiting or incomplete request holds and that no other budget counts. */
    void holdsRequest(long bytes) {
        if (bytes != requestBytes) {
            requestBytes = bytes;
            endpoint.stalls().update(this);
        }
    }

    /** Reports that Tomcat keeps a copy of up to this many bytes, because the client has not taken them. */
    public void holdsUnsent(long bytes) {
        unsentBytes = Math.max(unsentBytes, bytes + OUTPUT_BYTES * (endpoint.isSSLEnabled() ? 3 : 1));
        endpoint.stalls().update(this);
    }

    public void allSent() {
        if (unsentBytes != 0) {
            unsentBytes = 0;
            endpoint.stalls().update(this);
        }
    }

    long heldBytes() {
        return wrapper().isClosed() ? 0 : requestBytes + unsentBytes;
    }

    /** Whether the connection has switched to HTTP/2. */
    boolean isUpgraded() {
        return wrapper().getCurrentProcessor() instanceof Processor processor && processor.isUpgrade();
    }

    /** Closes the connection unless a request is in progress. Incomplete headers are not a request yet. */
    boolean closeIfIdle() {
        if (!wrapper().getLock().tryLock()) {
            return false;
        }
        try {
            if (wrapper().getCurrentProcessor() instanceof Processor processor && isServing(processor)) {
                return false;
            }
            // A connection that is no longer in the idle list has had input since it was chosen.
            if (idlePlace.get() == null || endpoint.isLent(wrapper()) || arrivedBytes() > 0) {
                return false;
            }
            wrapper().close();
            return true;
        } finally {
            wrapper().getLock().unlock();
        }
    }

    /** After a pause of the process, requests may have arrived that the poller has not seen yet. */
    int arrivedBytes() {
        try {
            return channel().socket().getInputStream().available();
        } catch (IOException _) {
            return 0;
        }
    }

    private static boolean isServing(Processor processor) {
        if (!processor.isUpgrade()) {
            return processor.isAsync();
        }
        return !TomcatFields.USABLE
                || ((AtomicInteger) TomcatFields.HTTP2_STREAMS.get(processor.getUpgradeToken().httpUpgradeHandler())).get() > 0;
    }

    /** Ends the connection from any thread, without blocking. Unlike closing it, this also wakes a thread that waits for it. */
    void abort() {
        try {
            channel().shutdownInput().shutdownOutput();
        } catch (IOException e) {
            LOG.debug("The client has disconnected", e);
        }
        wrapper().setError(new IOException("The node has no memory left for slow clients"));
        wrapper().processSocket(SocketEvent.ERROR, true);
    }
}
