package io.canvass.raft.transport;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A TCP proxy on loopback that can discard, delay or hold data while its connections stay open, or cut them. */
public final class SilentProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listening;
    private volatile int targetPort;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Queue<Consumer<Socket>> nextConnections = new ConcurrentLinkedQueue<>();
    private final AtomicInteger abandoned = new AtomicInteger();
    private final AtomicLong bytesToTarget = new AtomicLong();
    private final AtomicLong bytesFromTarget = new AtomicLong();
    private final long maxBytes;
    private final CompletableFuture<Boolean> unbound = new CompletableFuture<>();
    private boolean plugged = true;
    private volatile boolean holding;
    private volatile boolean silent;
    private volatile Duration delay = Duration.ZERO;

    public SilentProxy(int targetPort) throws IOException {
        this(0, targetPort, Long.MAX_VALUE);
    }

    /** @param maxBytes the proxy stops reading from a client that has sent this much, so that a test needs no timing */
    public SilentProxy(int port, int targetPort, long maxBytes) throws IOException {
        this.targetPort = targetPort;
        this.maxBytes = maxBytes;
        listening = new ServerSocket(port, 50, TestNode.LOOPBACK);
        Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return listening.getLocalPort();
    }

    /** Whether a client has reached the limit of bytes. */
    public boolean isHolding() {
        return holding;
    }

    /** Closes all connections, and each new one until {@link #plug}. */
    public synchronized void unplug() throws IOException {
        plugged = false;
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    public synchronized void plug() {
        plugged = true;
    }

    /** Open connections keep their target. */
    void retarget(int port) {
        targetPort = port;
    }

    void goSilent() {
        silent = true;
    }

    /** Holds back each piece of data for the target, so that both ends see a slow peer. */
    public void delay(Duration time) {
        delay = time;
    }

    /** One more new connection is closed at once. */
    void closeNext() {
        nextConnections.add(socket -> {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** One more new connection stays open, and never gets a byte. */
    public void swallowNext() {
        nextConnections.add(socket -> Thread.ofVirtual().start(() -> {
            try (socket) {
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // A reset ends it too.
            }
            abandoned.incrementAndGet();
        }));
    }

    /** The number of swallowed connections that have ended. */
    int abandoned() {
        return abandoned.get();
    }

    long bytesToTarget() {
        return bytesToTarget.get();
    }

    long bytesFromTarget() {
        return bytesFromTarget.get();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                connect(listening.accept());
            } catch (IOException e) {
                // The proxy or its target is closed.
            }
        }
        unbound.complete(true);
    }

    private synchronized void connect(Socket near) throws IOException {
        if (!plugged) {
            near.close();
            return;
        }
        sockets.add(near);
        Consumer<Socket> fault = nextConnections.poll();
        if (fault != null) {
            fault.accept(near);
            return;
        }
        Socket far = new Socket(TestNode.LOOPBACK, targetPort);
        sockets.add(far);
        Thread.ofVirtual().start(() -> pump(near, far, bytesToTarget, () -> delay, maxBytes));
        Thread.ofVirtual().start(() -> pump(far, near, bytesFromTarget, () -> Duration.ZERO, Long.MAX_VALUE));
    }

    private void pump(Socket from, Socket to, AtomicLong passed, Supplier<Duration> wait, long limit) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (long read = 0; read < limit; ) {
                int count = from.getInputStream().read(buffer);
                if (count < 0) {
                    return;
                }
                read += count;
                Thread.sleep(wait.get());
                if (!silent) {
                    passed.addAndGet(count);
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
            holding = true;
            unbound.join();
        } catch (IOException | InterruptedException e) {
            // One end was closed, so close the other too.
        }
    }

    @Override
    public void close() {
        try {
            listening.close();
            // The port is free only when no thread waits in accept.
            unbound.join();
            unplug();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
