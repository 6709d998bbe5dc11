package io.canvass.kv.server.fast;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.canvass.kv.server.connection.BoundedEndpoint;
import io.canvass.kv.server.connection.Connection;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SSLHostConfig.CertificateVerification;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;

/** Tomcat's socket endpoint, extended to lend connections to event loops. Tomcat ignores a connection while it is lent. */
public final class LendingEndpoint extends BoundedEndpoint {
    /** A lent connection without buffers costs this many times less than a request on a thread. */
    private static final int LENT_PER_ACTIVE_REQUEST = 4;

    private final Set<SocketWrapperBase<NioChannel>> lent = ConcurrentHashMap.newKeySet();
    private volatile List<EventLoop> loops = List.of();
    private volatile boolean asksForCertificates;

    /** An empty list stops the lending. */
    void lendTo(List<EventLoop> borrowers) {
        asksForCertificates = isSSLEnabled() && findSslHostConfigs()[0].getCertificateVerification() != CertificateVerification.NONE;
        loops = borrowers;
    }

    boolean asksForCertificates() {
        return asksForCertificates;
    }

    /**
     * False if the number of requests per connection is limited, as it is while the node stops. Only Tomcat counts the
     * requests on a connection.
     */
    boolean isLending() {
        return !loops.isEmpty() && getMaxKeepAliveRequests() < 0 && !isPaused();
    }

    /** Whether so many connections are lent that they must not keep their buffers between requests. */
    boolean isCrowded() {
        return lent.size() > limits().activeRequests();
    }

    @Override
    protected boolean isLent(SocketWrapperBase<NioChannel> wrapper) {
        return lent.contains(wrapper);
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
        List<EventLoop> borrowers = loops;
        if (borrowers.isEmpty() || lent.size() / LENT_PER_ACTIVE_REQUEST >= limits().activeRequests() || !isBetweenRequests(wrapper)) {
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
        if (borrowers.get(Math.floorMod(wrapper.hashCode(), borrowers.size())).borrow(socket, input)) {
            return true;
        }
        lent.remove(wrapper);
        return false;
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
        lent.remove(wrapper);
        if (idle) {
            wrapper.registerReadInterest();
        } else if (!processSocket(wrapper, SocketEvent.OPEN_READ, true)) {
            wrapper.close();
        }
    }

    void closeLent(SocketWrapperBase<NioChannel> wrapper) {
        // Closing a TLS connection can wait for the client, which a loop must not do.
        Thread.startVirtualThread(() -> {
            wrapper.close();
            lent.remove(wrapper);
        });
    }
}
