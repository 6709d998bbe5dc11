package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;

import io.canvass.kv.http.request.ClientConnection;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.support.tasks.ClientClock;
import jakarta.servlet.http.HttpServletRequest;
import org.apache.catalina.connector.Request;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP/1.1 connection of one request. The servlet API neither reports that an idle client has disconnected nor ends a
 * blocked read or write, but Tomcat's socket does both. Thread-safe.
 */
public final class SocketClient extends ClientConnection {
    /** The note of Tomcat's request in which the processor keeps the socket. Tomcat uses the notes below 9. */
    static final int SOCKET_NOTE = 16;

    private static final Logger LOG = LoggerFactory.getLogger(SocketClient.class);

    private final NioEndpoint.NioSocketWrapper socket;
    private final @Nullable LeanProcessor processor;
    /** After the request, the socket belongs to the next one. Guarded by this. */
    private boolean ended;

    /** For a request on the fast path. */
    public SocketClient(NioEndpoint.NioSocketWrapper socket, ClientClock clock) {
        this(socket, clock, null);
    }

    private SocketClient(NioEndpoint.NioSocketWrapper socket, ClientClock clock, @Nullable LeanProcessor processor) {
        super(clock);
        this.socket = socket;
        this.processor = processor;
    }

    @Override
    public void begin(HttpServletRequest request, Admitted admitted) {
        if (processor != null && Parking.isAskedFor(request)) {
            processor.reserveWait(admitted);
        }
    }

    @Override
    public synchronized void end() {
        ended = true;
    }

    /** A half-closed connection counts as disconnected. A pipelined request stays in the socket's buffer. */
    @Override
    public synchronized boolean isGone() {
        // While Tomcat holds the lock, it is serving the request and notices a disconnect itself.
        if (ended || !socket.getLock().tryLock()) {
            return false;
        }
        try {
            if (socket.isClosed() || socket.getError() != null) {
                return true;
            }
            SocketBufferHandler buffers = socket.getSocketBufferHandler();
            if (!buffers.isReadBufferEmpty()) {
                return false;
            }
            // Tomcat's isReadyForRead does not tell the end of the input from a silent client.
            buffers.configureReadBufferForWrite();
            return socket.getSocket().read(buffers.getReadBuffer()) < 0;
        } catch (IOException e) {
            return true;
        } finally {
            socket.getLock().unlock();
        }
    }

    /** During a request, the socket waits for an event only while a read or write is blocked. */
    @Override
    public synchronized void disconnectIfBlocked(Duration silence) {
        SocketChannel channel = socket.getSocket().getIOChannel();
        long silentMillis = System.currentTimeMillis() - Math.max(socket.getLastRead(), socket.getLastWrite());
        if (ended || channel == null || silentMillis < silence.toMillis()) {
            return;
        }
        try {
            if (waitsForClient(channel, SelectionKey.OP_WRITE)) {
                channel.shutdownOutput();
            } else if (waitsForClient(channel, SelectionKey.OP_READ)) {
                markCutOff();
                channel.shutdownInput();
            }
        } catch (IOException e) {
            LOG.debug("The client has disconnected", e);
        }
    }

    /**
     * Asks the socket itself, because Tomcat's times include pauses of the process, and its poller may notice a ready
     * socket late.
     */
    private boolean waitsForClient(SocketChannel channel, int operation) {
        if (!socket.interestOpsHas(operation)) {
            return false;
        }
        try (Selector selector = Selector.open()) {
            channel.register(selector, operation);
            return selector.selectNow() == 0;
        } catch (IOException _) {
            // Probably no descriptor is free, and then it matters most to disconnect stalled clients.
            return true;
        }
    }

    /** Attaches the connection to a request that Tomcat serves, over either protocol. */
    public static void attach(Request request) {
        if (ClientConnection.of(request).isEmpty()) {
            ClientConnection connection = request.getCoyoteRequest().getNote(SOCKET_NOTE) instanceof NioEndpoint.NioSocketWrapper socket
                    ? new SocketClient(socket, BoundedEndpoint.clockOf(request), LeanProcessor.of(request).orElse(null))
                    : new StreamClient(request);
            connection.attachTo(request);
        }
    }
}
