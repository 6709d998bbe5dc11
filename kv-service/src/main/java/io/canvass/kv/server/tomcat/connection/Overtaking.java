package io.canvass.kv.server.tomcat.connection;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.server.tomcat.connection.HandshakeQueue.Outcome;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Looks at the start of a request, and starts it at once if it needs no virtual thread. So handshakes, probes, requests for one key
 * and early refusals do not wait behind a burst. The poller's thread does that for plain HTTP. TLS would take too long there, and
 * has threads of its own. The costly step of a handshake waits apart from the rest, in the {@link HandshakeQueue}.
 */
final class Overtaking {
    private static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    /** The limit on connections bounds its queue. */
    private static final Executor TLS_THREADS =
            Executors.newFixedThreadPool(THREADS, Thread.ofPlatform().name("kv-tls-", 1).daemon(true).factory());

    private final HandshakeQueue handshakes;
    private final BoundedEndpoint endpoint;
    private final ProbeThreads probes;

    Overtaking(BoundedEndpoint endpoint, ProbeThreads probes) {
        this.endpoint = endpoint;
        this.probes = probes;
        // Each port has its own, so that a management port's probes do not wait behind the clients.
        ThreadPoolExecutor threads = new ThreadPoolExecutor(THREADS, THREADS, 1, TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(), Thread.ofPlatform().name("kv-tls-hello-", 1).daemon(true).factory());
        threads.allowCoreThreadTimeOut(true);
        handshakes = new HandshakeQueue(threads, endpoint::hasWaitingRequests, () -> endpoint.clock().nanos());
    }

    HandshakeQueue handshakes() {
        return handshakes;
    }

    /** Returns false if the caller must hand the input to a virtual thread. */
    boolean takes(Connection connection) {
        if (!endpoint.isSSLEnabled()) {
            return overtakes(connection);
        }
        if (!connection.isNew() && (endpoint.hasFreeThread() || !connection.isBetweenRequests())) {
            return false;
        }
        if (connection.wrapper().getSocket() instanceof LeanChannel.Secure socket && !socket.isGreeted()) {
            handshakes.add(() -> greet(connection, socket));
        } else {
            TLS_THREADS.execute(() -> serve(connection));
        }
        return true;
    }

    private Outcome greet(Connection connection, LeanChannel.Secure socket) {
        boolean hasInput = connection.arrivedBytes() > 0;
        if (socket.hasClientLeft()) {
            connection.wrapper().close();
            return hasInput ? Outcome.ABANDONED : Outcome.NO_HANDSHAKE;
        }
        serve(connection);
        return socket.isGreeted() ? Outcome.ANSWERED : Outcome.NO_HANDSHAKE;
    }

    private void serve(Connection connection) {
        boolean taken = false;
        try {
            taken = overtakes(connection) || endpoint.queue(connection);
        } finally {
            if (!taken) {
                connection.wrapper().close();
            }
        }
    }

    private boolean overtakes(Connection connection) {
        SocketWrapperBase<NioChannel> wrapper = connection.wrapper();
        if (endpoint.isSSLEnabled() && connection.isNew()) {
            // Another of these threads may be ending the handshake's last step.
            wrapper.getLock().lock();
        } else if (!wrapper.getLock().tryLock()) {
            return false;
        }
        try {
            if (wrapper.isClosed() || endpoint.isLent(wrapper)) {
                return false;
            }
            if (endpoint.isSSLEnabled()) {
                return connection.isBetweenRequests() && overTls(connection, wrapper);
            }
            UnreadBody body = connection.unread();
            if (body != null && body.isEndless()) {
                endpoint.discardRefused(connection);
                return true;
            }
            return connection.isBetweenRequests()
                    && (starts(connection) || (!ProbeThreads.isProbe(connection.peek()) && endpoint.refuseIfCongested(connection)));
        } finally {
            wrapper.getLock().unlock();
        }
    }

    private boolean overTls(Connection connection, SocketWrapperBase<NioChannel> wrapper) {
        NioChannel socket = wrapper.getSocket();
        boolean wasShaking = !socket.isHandshakeComplete();
        if (!connection.shakeHands()) {
            return true;
        }
        int input = connection.dropBuffers() + connection.arrivedBytes();
        if (socket.getOutboundRemaining() > 0) {
            return false;
        }
        if (!socket.isHandshakeComplete() || (wasShaking && input == 0)) {
            endpoint.rest(connection);
            wrapper.registerReadInterest();
            return true;
        }
        connection.used();
        if ("h2".equals(wrapper.getNegotiatedProtocol())) {
            return !endpoint.hasFreeThread() && onProbeThread(wrapper);
        }
        if (input > LazyBuffers.NARROW_READ_BYTES) {
            return false;
        }
        // The client may have given up while the request waited, and sent it to another node.
        if (socket instanceof LeanChannel.Secure secure && secure.hasClientLeft()) {
            wrapper.close();
            return true;
        }
        connection.holdsRequest(0);
        if (starts(connection)) {
            return true;
        }
        int _ = connection.dropBuffers();
        return false;
    }

    private boolean starts(Connection connection) {
        connection.buffers().narrow();
        return endpoint.lend(connection.wrapper()) || (ProbeThreads.isProbe(connection.peek()) && onProbeThread(connection.wrapper()));
    }

    private boolean onProbeThread(SocketWrapperBase<NioChannel> wrapper) {
        return probes.tryToRun(() -> endpoint.processSocket(wrapper, SocketEvent.OPEN_READ, false));
    }
}
