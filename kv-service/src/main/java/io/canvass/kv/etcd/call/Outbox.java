package io.canvass.kv.etcd.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.proto.etcd.LeaseGrpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Orders a call's output, and counts it in the {@link Backlog} until the transport has written all of it. Encoding a large
 * response takes long, so no lock is held meanwhile. One thread at a time may send, but any thread may close. Thread-safe.
 */
final class Outbox {
    /** A stream pauses when this much may be unsent. */
    private static final long MAX_UNSENT_BYTES = 64 << 10;

    /** The objects around a queued message. */
    private static final long OVERHEAD_BYTES = 256;

    private final ServerCall<?, ?> transport;
    private final Backlog backlog;
    private final ClientClock clock;
    private final Runnable resume;

    /** Keep-alive answers are tiny, and a client that misses them gives up its locks. */
    private final boolean keepsLeasesAlive;

    private final AtomicBoolean paused = new AtomicBoolean();

    // Guarded by this.
    private volatile long unsent;
    private volatile boolean lastWasSmall = true;
    private long waitingSinceNanos;
    private boolean sending;
    private boolean closed;
    private volatile @Nullable CompletableFuture<Boolean> awaited;
    private @Nullable CompletableFuture<Boolean> draining;
    private Runnable afterSend = () -> {};

    /** @param resume called, without blocking, when the backlog no longer holds the call back */
    Outbox(ServerCall<?, ?> transport, Backlog backlog, ClientClock clock, Runnable resume) {
        this.transport = transport;
        this.backlog = backlog;
        this.clock = clock;
        this.resume = resume;
        keepsLeasesAlive =
                transport.getMethodDescriptor().getFullMethodName().equals(LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName());
    }

    synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            transport.sendHeaders(headers);
        }
    }

    /** Does nothing after the close. */
    void send(Runnable write, long bytes) {
        synchronized (this) {
            if (closed) {
                return;
            }
            sending = true;
            lastWasSmall = bytes <= Admitted.SMALL_BYTES;
            long share = Math.min(unsent + bytes + OVERHEAD_BYTES, backlog.maxShareBytes());
            backlog.addOutput(share - unsent);
            unsent = share;
        }
        try {
            write.run();
        } finally {
            sent();
        }
    }

    /** Waits until output is written. Returns false if the call ends first. */
    boolean await(CompletableFuture<Boolean> written) {
        synchronized (this) {
            if (closed) {
                return false;
            }
            awaited = written;
            waitingSinceNanos = clock.nanos();
        }
        boolean taken = written.join();
        synchronized (this) {
            awaited = null;
            // After a close, the output may still wait for the client.
            waitingSinceNanos = closed && unsent > 0 ? waitingSinceNanos : 0;
        }
        return taken;
    }

    /** Completes when the transport has written everything. */
    synchronized CompletableFuture<Boolean> whenDrained() {
        draining = unsent == 0 ? CompletableFuture.completedFuture(true) : new CompletableFuture<>();
        return draining;
    }

    boolean blocksSender() {
        return awaited != null;
    }

    private void markClosed() {
        closed = true;
        if (awaited != null) {
            awaited.complete(false);
        }
    }

    private void sent() {
        boolean missed;
        synchronized (this) {
            sending = false;
            beginWaiting();
            afterSend.run();
            missed = !closed && !transport.getMethodDescriptor().getType().serverSendsOneMessage() && drained();
        }
        if (missed) {
            // The transport wrote the message before this thread got here.
            resume.run();
        }
    }

    synchronized void close(Status status, Metadata trailers) {
        if (closed) {
            return;
        }
        markClosed();
        if (sending) {
            afterSend = () -> transport.close(status, trailers);
        } else {
            beginWaiting();
            transport.close(status, trailers);
        }
    }

    private void beginWaiting() {
        if (waitingSinceNanos == 0) {
            waitingSinceNanos = clock.nanos();
        }
    }

    /** Returns true, and gives the memory back, if the transport has written everything. */
    synchronized boolean drained() {
        if (sending || closed || !transport.isReady()) {
            return false;
        }
        forget();
        if (draining != null) {
            draining.complete(true);
        }
        return true;
    }

    /** The transport has finished with the call. */
    synchronized void drop() {
        markClosed();
        forget();
    }

    private void forget() {
        backlog.addOutput(-unsent);
        unsent = 0;
        waitingSinceNanos = 0;
    }

    synchronized void tookPiece() {
        if (waitingSinceNanos != 0) {
            waitingSinceNanos = clock.nanos();
        }
    }

    /** How long the next piece of output has waited for the client; 0 if none does. */
    synchronized long waitedNanos(long now) {
        return waitingSinceNanos == 0 ? 0 : Math.max(1, now - waitingSinceNanos);
    }

    boolean isReady() {
        if (unsent >= MAX_UNSENT_BYTES) {
            return false;
        }
        if (backlog.takesOutput() || (unsent == 0 && (keepsLeasesAlive || (lastWasSmall && backlog.takesSmallOutput())))) {
            return true;
        }
        if (paused.compareAndSet(false, true)) {
            backlog.pause(() -> {
                paused.set(false);
                resume.run();
            });
        }
        return false;
    }
}
