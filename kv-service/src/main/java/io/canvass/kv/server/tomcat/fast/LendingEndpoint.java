package io.canvass.kv.server.tomcat.fast;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.canvass.kv.node.security.HostRule;
import io.canvass.kv.server.tomcat.connection.BoundedEndpoint;
import io.canvass.kv.server.tomcat.connection.Connection;
import io.canvass.kv.server.tomcat.connection.SocketCloser;
import jakarta.servlet.ServletContext;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SSLHostConfig.CertificateVerification;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/** Tomcat's socket endpoint, extended to lend connections to the fast path. Tomcat ignores a connection while it is lent. */
public final class LendingEndpoint extends BoundedEndpoint {
    /** A lent connection without buffers costs this many times less than a request on a thread. */
    private static final int LENT_PER_ACTIVE_REQUEST = 4;

    private final Set<SocketWrapperBase<NioChannel>> lent = ConcurrentHashMap.newKeySet();
    /** The connections of {@link WaitingRequest}s. Each future completes when its request is over. */
    private final Map<SocketWrapperBase<NioChannel>, CompletableFuture<Boolean>> waiting = new ConcurrentHashMap<>();

    private volatile @Nullable Borrowers borrowers;
    private volatile boolean asksForCertificates;

    record Borrowers(List<EventLoop> loops, Routes routes, ServletContext context, HostRule hosts) {}

    void lendTo(Borrowers chosen) {
        asksForCertificates = isSSLEnabled() && findSslHostConfigs()[0].getCertificateVerification() != CertificateVerification.NONE;
        borrowers = chosen;
    }

    /** Completes when the waiting requests are over. */
    CompletableFuture<?> stopLending() {
        borrowers = null;
        return CompletableFuture.allOf(waiting.values().toArray(CompletableFuture<?>[]::new));
    }

    /** If not, the request is left to Tomcat, where a valve refuses it. */
    boolean serves(String host) {
        Borrowers now = borrowers;
        return isSSLEnabled() || (now != null && now.hosts().allows(host));
    }

    boolean asksForCertificates() {
        return asksForCertificates;
    }

    /**
     * False if the number of requests per connection is limited, as it is while the node stops. Only Tomcat counts the
     * requests on a connection.
     */
    boolean isLending() {
        return borrowers != null && getMaxKeepAliveRequests() < 0 && !isPaused();
    }

    /** Whether so many connections are lent that they must not keep their buffers between requests. */
    boolean isCrowded() {
        return lent.size() > limits().activeRequests();
    }

    @Override
    protected boolean isLent(SocketWrapperBase<NioChannel> wrapper) {
        return lent.contains(wrapper) || waiting.containsKey(wrapper);
    }

    @Override
    protected boolean lend(SocketWrapperBase<NioChannel> wrapper) {
        try {
            return tryToLend(wrapper);
        } catch (RuntimeException | Error e) {
            closeLent(wrapper);
            throw e;
        }
    }

    private boolean tryToLend(SocketWrapperBase<NioChannel> wrapper) {
        Borrowers now = borrowers;
        if (now == null || lent.size() / LENT_PER_ACTIVE_REQUEST >= limits().activeRequests() || !isBetweenRequests(wrapper)) {
            return false;
        }
        LentSocket socket = new LentSocket(this, wrapper);
        LentSocket.Input input = socket.read();
        if (input == LentSocket.Input.CLOSED) {
            wrapper.close();
            return true;
        }
        if (input != LentSocket.Input.SIMPLE_REQUEST && input != LentSocket.Input.HEAD) {
            return false;
        }
        Connection.of(wrapper).ifPresent(Connection::widenInput);
        lent.add(wrapper);
        if (now.loops().get(Math.floorMod(wrapper.hashCode(), now.loops().size())).borrow(socket, input)) {
            return true;
        }
        lent.remove(wrapper);
        return false;
    }

    @Override
    protected boolean serve(SocketWrapperBase<NioChannel> wrapper) {
        try {
            return tryToServe(wrapper);
        } catch (IOException _) {
            closeLent(wrapper);
            return true;
        } catch (RuntimeException | Error e) {
            closeLent(wrapper);
            throw e;
        }
    }

    private boolean tryToServe(SocketWrapperBase<NioChannel> wrapper) throws IOException {
        LentSocket socket = new LentSocket(this, wrapper);
        if (!isLending() || !isBetweenRequests(wrapper) || socket.peek() != LentSocket.Input.WAITING_REQUEST) {
            return false;
        }
        // In this order, so that stopLending misses no request.
        waiting.put(wrapper, new CompletableFuture<>());
        Borrowers now = borrowers;
        if (now == null) {
            release(wrapper);
            return false;
        }
        new WaitingRequest(wrapper, socket, socket.take(now.context())).start(now.routes());
        return true;
    }

    private void release(SocketWrapperBase<NioChannel> wrapper) {
        CompletableFuture<Boolean> over = waiting.remove(wrapper);
        if (over == null) {
            lent.remove(wrapper);
        } else {
            over.complete(true);
        }
    }

    private static boolean isBetweenRequests(SocketWrapperBase<NioChannel> wrapper) {
        return wrapper.getCurrentProcessor() == null
                && wrapper.getSocket().isHandshakeComplete()
                && !"h2".equals(wrapper.getNegotiatedProtocol());
    }

    void takeBack(SocketWrapperBase<NioChannel> wrapper) {
        boolean idle = isLending() && wrapper.getSocketBufferHandler().isReadBufferEmpty();
        wrapper.setReadTimeout(getKeepAliveTimeout());
        if (idle) {
            Connection.of(wrapper).ifPresent(this::rest);
        }
        release(wrapper);
        if (idle) {
            wrapper.registerReadInterest();
        } else if (!processSocket(wrapper, SocketEvent.OPEN_READ, true)) {
            wrapper.close();
        }
    }

    void closeLent(SocketWrapperBase<NioChannel> wrapper) {
        // Not on a virtual thread: a client may wait for the end of the connection, and would then wait behind a burst.
        SocketCloser.execute(() -> {
            wrapper.close();
            release(wrapper);
        });
    }
}
