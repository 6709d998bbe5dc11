package io.canvass.raft.transport;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A proxy that can silently discard all data while its connections stay open. */
public final class SilentProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listening;
    private final int targetPort;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Queue<Consumer<Socket>> nextConnections = new ConcurrentLinkedQueue<>();
    private final AtomicInteger abandoned = new AtomicInteger();
    private final AtomicLong bytesToTarget = new AtomicLong();
    private final AtomicLong bytesFromTarget = new AtomicLong();
    private volatile boolean silent;
    private volatile Duration delay = Duration.ZERO;

    public SilentProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        listening = new ServerSocket(0, 50, TestNode.LOOPBACK);
        Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return listening.getLocalPort();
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
                Socket near = listening.accept();
                sockets.add(near);
                Consumer<Socket> fault = nextConnections.poll();
                if (fault != null) {
                    fault.accept(near);
                    continue;
                }
                Socket far = new Socket(TestNode.LOOPBACK, targetPort);
                sockets.add(far);
                Thread.ofVirtual().start(() -> pump(near, far, bytesToTarget, () -> delay));
                Thread.ofVirtual().start(() -> pump(far, near, bytesFromTarget, () -> Duration.ZERO));
            } catch (IOException e) {
                // The proxy or its target is closed.
            }
        }
    }

    private void pump(Socket from, Socket to, AtomicLong passed, Supplier<Duration> wait) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            for (int count = from.getInputStream().read(buffer); count >= 0; ) {
                Thread.sleep(wait.get());
                if (!silent) {
                    passed.addAndGet(count);
                    to.getOutputStream().write(buffer, 0, count);
                }
                count = from.getInputStream().read(buffer);
            }
        } catch (IOException | InterruptedException e) {
            // One end was closed, so close the other too.
        }
    }

    @Override
    public void close() {
        try {
            listening.close();
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
